/** Tests the completion candidates, and runs the completion script in a real bash. */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { QuorateClient } from "@quorate/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { SCRIPTS } from "./scripts.ts";
import { runCli } from "../../run-cli.ts";

const SHELF = `<resource-agent name="Shelf"><parameters>
  <parameter name="board" required="1"><shortdesc>Of wood</shortdesc><content type="string"/></parameter>
  <parameter name="kind"><content type="select"><option value="oak"/><option value="pine"/></content></parameter>
  <parameter name="flat"><content type="boolean"/></parameter></parameters></resource-agent>`;
const shelf = { class: "ocf", provider: "shop", type: "Shelf" };
const member = (id: string): object => ({ id, kind: "primitive", agent: shelf, children: [] });
const STATUS = {
  nodes: [
    { name: "node1", state: "online" },
    { name: "node2", state: "OFFLINE" },
  ],
  resources: [
    { id: "wall", kind: "group", agent: null, children: [member("a"), member("b")] },
    { id: "all", kind: "clone", agent: null, children: [member("c:0"), member("c:1")] },
  ],
};
const BREAKS = ` \t\n"'><=;|&(:`;

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-completion-"));
  mkdirSync(join(directory, "agents/shop"), { recursive: true });
  const text = `#!/bin/sh\ncat <<'END'\n${SHELF}\nEND\n`;
  writeFileSync(join(directory, "agents/shop/Shelf"), text, { mode: 0o755 });
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

interface Asked {
  readonly shell?: "bash" | "zsh";
  readonly status?: () => Promise<unknown>;
}

async function complete(line: string, { shell = "bash", status }: Asked = {}) {
  let [out, errors] = ["", ""];
  const environment = fakeCliEnvironment({
    agentDirectories: [join(directory, "agents")],
    write: (text: string) => void (out += text),
    writeError: (text: string) => void (errors += text),
    connect: async () =>
      ({
        status: status ?? (async () => STATUS),
        listRecipients: async () => [{ name: "tickets", kind: "webhook" }],
        close: () => {},
      }) as unknown as QuorateClient,
  });
  const exit = await runCli(["__complete", shell, line, BREAKS], environment, "1");
  expect([exit, errors]).toEqual([0, ""]);
  return out.split("\n").slice(0, -1);
}

test.each([
  ["quorate stat", ["status"]],
  ["quorate gr", []],
  [
    "quorate fence ",
    ["list", "rehearse", "history", "plan", "node", "confirm", "create", "accept-key"],
  ],
  ["quorate fence node ", ["node1", "node2"]],
  ["quorate fence node node1 --of", ["--off"]],
  ["quorate resource cl", ["clone", "cleanup", "clear"]],
  ["quorate resource cleanup ", ["wall", "a", "b", "all", "c"]],
  ["quorate resource cleanup a --node ", ["node1", "node2"]],
  ["quorate resource cleanup a --node=", ["node1", "node2"]],
  ["quorate resource move a ", ["node1", "node2"]],
  ["quorate notify test ", ["tickets"]],
  ["quorate notify silence --end t", ["tickets"]],
  ["quorate notify retry --recipient ", ["tickets"]],
  ["quorate group add ", ["wall"]],
  ["quorate group add wall a ", ["wall", "a", "b", "all", "c"]],
  ["quorate resource create s Sh", ["Shelf"]],
  ["quorate resource create s ocf:sh", ["shop:Shelf"]],
  [
    "quorate resource create s Shelf ",
    ["board=", "kind=", "flat=", "op", "meta", "clone", "promotable"],
  ],
  ["quorate resource create s ocf:shop:Shelf kind=", ["oak", "pine"]],
  ["quorate resource create s Shelf flat=t", ["true"]],
  ["quorate resource create s Shelf --gr", ["--group"]],
  ["quorate resource create s Shelf --group ", ["wall"]],
  ["quorate resource create s Shelf op mon", ["monitor"]],
  ["quorate resource create s Shelf op monitor in", ["interval="]],
  ["quorate resource create s Shelf meta target-role=St", ["Stopped", "Started"]],
  ["quorate resource update b bo", ["board="]],
  ["quorate constraint order a ", ["then"]],
  ["quorate constraint colocation a with w", ["wall"]],
  ["quorate constraint location a prefers ", ["node1", "node2"]],
  ["quorate property set stonith-enabled=", ["true", "false"]],
  ["quorate cib query --section op", ["op_defaults"]],
  ["quorate cib verify ", [":files"]],
  ["/usr/bin/quorate --connect 'a b' node stand", ["standby"]],
  ["quorate nosuch ", []],
  ["quorate resource create s NoSuch bo", []],
  ["quorate 'resource' \"cr", ["create"]],
])("%j", async (line, expected) => {
  expect((await complete(line)).toSorted()).toEqual(expected.toSorted());
});

test("zsh gets whole words with descriptions", async () => {
  const asked = { shell: "zsh" } as const;
  expect(await complete("quorate resource create s ocf:shop:Sh", asked)).toEqual([
    "ocf:shop:Shelf",
  ]);
  expect(await complete("quorate resource create s Shelf bo", asked)).toEqual([
    "board=\t(required) Of wood",
  ]);
  expect(await complete("quorate node standby ", asked)).toContain("node2\tOFFLINE");
});

test("offers no names if the cluster times out or returns an error", async () => {
  const status = (): Promise<never> => new Promise(() => {});
  expect(await complete("quorate node standby ", { status })).toEqual([]);
  const refusing = (): Promise<never> => Promise.reject(new Error("no"));
  expect(await complete("quorate node standby ", { status: refusing })).toEqual([]);
});

test("the bash script fills COMPREPLY and stays silent if the command fails", async () => {
  const program = join(directory, "quorate");
  const run = (answer: string, line: string): Promise<string> => {
    writeFileSync(program, `#!/bin/sh\n${answer}\n`, { mode: 0o755 });
    const script = `${SCRIPTS.bash}
compopt() { echo "compopt $*"; }
COMP_LINE=$1 COMP_POINT=\${#1} COMP_WORDS=("${program}" x) COMP_CWORD=1
_quorate; printf '<%s>' "\${COMPREPLY[@]}"`;
    return new Promise((resolve) => {
      execFile("bash", ["-c", script, "bash", line], (error, out, errors) => {
        resolve(`${error === null ? "" : "failed "}${out}${errors}`);
      });
    });
  };
  const output = `[ "$1 $2" = "__complete bash" ] && printf 'a b\\n%s\\n' "$3"`;
  expect(await run(output, "quorate x y")).toBe("<a b><quorate x y>");
  expect(await run("echo ip=", "quorate x")).toBe("compopt -o nospace\n<ip=>");
  expect(await run("echo :files", "quorate x")).toBe("compopt -o default\n<>");
  expect(await run("echo an error >&2; exit 1", "quorate x")).toBe("<>");
});
