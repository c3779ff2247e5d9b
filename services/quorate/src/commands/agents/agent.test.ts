/** Tests `quorate agent` with real agent scripts in a temporary directory. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../../run-cli.ts";

const SHELF = `<resource-agent name="Shelf"><shortdesc>Holds
  boards</shortdesc><longdesc>
A shelf is put up, and taken down again, without any of the books on it being touched.
It needs a wall.

Kinds:
- oak
- pine
</longdesc><parameters>
  <parameter name="board" required="1"><shortdesc>Of wood</shortdesc><content type="string"/></parameter>
  <parameter name="kind" unique="1"><longdesc>What it is made of.</longdesc>
    <content type="select" default="oak"><option value="oak"/><option value="pine"/></content></parameter>
  <parameter name="plank" deprecated="1"><content type="string"/></parameter></parameters>
  <actions><action name="start" timeout="20s"/><action name="monitor" timeout="20s" interval="10s"/>
  <action name="meta-data" timeout="5s"/></actions></resource-agent>`;

let directory = "";
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-agents-"));
  const agents = [
    ["shop", "Shelf", SHELF],
    ["shop", "Till", `<resource-agent name="Till"><shortdesc>Rings</shortdesc></resource-agent>`],
    ["heartbeat", "Till", `<resource-agent name="Till"/>`],
    ["market", "Stall", "no XML"],
    ["shop", "Stall", `<resource-agent name="Stall"/>`],
  ] as const;
  for (const [provider, type, xml] of agents) {
    mkdirSync(join(directory, provider), { recursive: true });
    const text = `#!/bin/sh\ncat <<'END'\n${xml}\nEND\n`;
    writeFileSync(join(directory, provider, type), text, { mode: 0o755 });
  }
  writeFileSync(join(directory, "shop/notes"), "not a program");
  mkdirSync(join(directory, "shop/lib"));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

async function agent(...args: readonly string[]) {
  let [out, errors] = ["", ""];
  const environment = fakeCliEnvironment({
    agentDirectories: [directory],
    write: (text: string) => void (out += text),
    writeError: (text: string) => void (errors += text),
  });
  const exit = await runCli(["agent", ...args], environment, "1.2.3");
  return { exit, out, errors };
}

test("list prints agents with their descriptions, optionally for one provider", async () => {
  const all = await agent("list");
  expect(all.out.split("\n")).toEqual([
    "ocf:heartbeat:Till",
    "ocf:market:Stall",
    "ocf:shop:Shelf      Holds boards",
    "ocf:shop:Stall",
    "ocf:shop:Till       Rings",
    "",
  ]);
  const { out } = await agent("list", "ocf:shop", "--output-as", "json");
  expect(JSON.parse(out)).toContainEqual({ name: "ocf:shop:Till", description: "Rings" });
  expect(JSON.parse(out)).toHaveLength(3);
  expect(await agent("list", "ocf:shp")).toMatchObject({ exit: 105, out: "" });
  expect(await agent("list", "ocff")).toMatchObject({ exit: 64, out: "" });
});

test("describe wraps at 80 columns, puts required parameters first and gives an example", async () => {
  const { exit, out } = await agent("describe", "ocf:shop:Shelf");
  expect(exit).toBe(0);
  expect(out).toBe(`ocf:shop:Shelf - Holds boards

A shelf is put up, and taken down again, without any of the books on it being
touched. It needs a wall.

Kinds:
- oak
- pine

Required parameters:
  board (string)
      Of wood

Other parameters:
  kind (oak|pine, default: oak, unique)
      What it is made of.

Recommended operations:
  start timeout=20s
  monitor interval=10s timeout=20s

To use it:
  quorate resource create ID ocf:shop:Shelf board=VALUE
`);
});

test.each([
  ["Shelf", "ocf:shop:Shelf"],
  ["ocf:shelf", "ocf:shop:Shelf"],
  ["shop:Till", "ocf:shop:Till"],
  ["Till", "ocf:heartbeat:Till"], // the heartbeat provider is the default, as in Pacemaker
])("describe resolves %s to %s", async (given, name) => {
  const { out } = await agent("describe", given, "--output-as", "json");
  expect(JSON.parse(out)).toMatchObject({ agent: name });
});

test.each([
  ["Shelv", 105, "has no agent Shelv; did you mean ocf:shop:Shelf?"],
  ["../shop/Shelf", 105, "has no agent ../shop/Shelf"],
  ["Stall", 109, "several agents are called Stall: ocf:market:Stall, ocf:shop:Stall"],
  ["market:Stall", 65, "cannot read the metadata of ocf:market:Stall"],
  ["", 105, "has no agent"],
])("describe %j fails with an explanation", async (given, exit, text) => {
  const said = await agent("describe", given);
  expect(said).toMatchObject({ exit, out: "" });
  expect(said.errors).toContain(text);
});
