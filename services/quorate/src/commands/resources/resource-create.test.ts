/** Tests creating resources in pcs syntax, using a CIB file and agents in a temporary directory. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { emptyCib, parseCib, serializeCib } from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { HAS_SANDBOX } from "@quorate/fixtures/sandbox";
import { schedule, simulateGraph } from "@quorate/scheduler";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../../run-cli.ts";

const SHELF = `<resource-agent name="Shelf"><parameters>
  <parameter name="board" required="1"><content type="string"/></parameter>
  <parameter name="height"><content type="integer"/></parameter></parameters>
  <actions><action name="start" timeout="30s"/><action name="stop" timeout="30s"/>
  <action name="monitor" timeout="20s" interval="10s"/><action name="validate-all"/></actions></resource-agent>`;

let directory: string;
let [out, errors] = ["", ""];
const file = (): string => join(directory, "cib.xml");

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-create-"));
  writeFileSync(file(), serializeCib(emptyCib()));
  mkdirSync(join(directory, "agents/heartbeat"), { recursive: true });
  const text = `#!/bin/sh
[ "$1" = meta-data ] && { cat <<'END'\n${SHELF}\nEND\nexit 0; }
say() { echo "ocf-exit-reason:$1" >&2; exit $2; }
case $OCF_RESKEY_board in
teak) say "Setup problem: couldn't find command: teak-saw" 5 ;;
glass) echo "Dec 21 18:14:18 ERROR: glass breaks" >&2; say failed 6 ;;
/*) say "$OCF_RESKEY_board does not exist" 6 ;;
wet) say "it must dry" 1 ;;
esac\n`;
  writeFileSync(join(directory, "agents/heartbeat/Shelf"), text, { mode: 0o755 });
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Runs a `quorate` command. `words` is an argument list, or a string to split at spaces. */
function quorate(words: string | readonly string[], client?: QuorateClient): Promise<number> {
  [out, errors] = ["", ""];
  const environment = fakeCliEnvironment({
    agentDirectories: [join(directory, "agents")],
    env: client === undefined ? { CIB_file: file() } : {},
    cwd: directory,
    etcDirectory: join(directory, "etc"),
    write: (text: string) => void (out += text),
    writeError: (text: string) => void (errors += text),
    connect: async () => client ?? Promise.reject(new Error("a cluster was asked")),
  });
  return runCli(typeof words === "string" ? words.split(" ") : words, environment, "1");
}

async function done(...lines: readonly (string | readonly string[])[]): Promise<void> {
  for (const line of lines) expect(await quorate(line), `${String(line)}: ${errors}`).toBe(0);
}

async function shown(...ids: readonly string[]): Promise<string> {
  await done(["configure", "show", ...ids]);
  return out;
}

test("creates a group, clones, constraints and properties without XML", async () => {
  await done(
    "property set stonith-enabled=false",
    "resource create a Shelf board=oak --group wall",
    "resource create b Shelf board=oak height=3 op monitor interval=5s --group wall --before a",
    "resource create c Shelf board=oak meta priority=2 --disabled",
    "resource create d ocf:heartbeat:Shelf board=oak clone interleave=true",
    "resource create e Shelf board=oak",
    "clone e",
    "constraint order wall then c",
    "constraint colocation c with wall -INFINITY",
    "constraint location wall avoids node9 --force",
  );
  expect(await shown()).toBe(`primitive b ocf:heartbeat:Shelf \\
    params board=oak height=3 \\
    op monitor interval=5s timeout=20s \\
    op start timeout=30s \\
    op stop timeout=30s
primitive a ocf:heartbeat:Shelf \\
    params board=oak \\
    op start timeout=30s \\
    op stop timeout=30s \\
    op monitor interval=10s timeout=20s
group wall b a
primitive c ocf:heartbeat:Shelf \\
    params board=oak \\
    meta priority=2 target-role=Stopped \\
    op start timeout=30s \\
    op stop timeout=30s \\
    op monitor interval=10s timeout=20s
primitive d ocf:heartbeat:Shelf \\
    params board=oak \\
    op start timeout=30s \\
    op stop timeout=30s \\
    op monitor interval=10s timeout=20s
clone d-clone d \\
    meta interleave=true
primitive e ocf:heartbeat:Shelf \\
    params board=oak \\
    op start timeout=30s \\
    op stop timeout=30s \\
    op monitor interval=10s timeout=20s
clone e-clone e
order order-wall-c-mandatory Mandatory: wall c
colocation colocation-c-wall--INFINITY -inf: c wall
location location-wall-node9--INFINITY wall -inf: node9
property cib-bootstrap-options: \\
    stonith-enabled=false
`);
});

test.each([
  { words: "promote a-clone then b", want: ["promote", "start"] },
  { words: "stop a-clone then b", want: ["stop", "start"] },
  { words: "demote a-clone then stop b", want: ["demote", "stop"] },
  { words: "b then promote a-clone", want: [undefined, "promote"] },
])("an action that is left out means start: constraint order $words", async ({ words, want }) => {
  await done(
    "resource create a Shelf board=oak promotable --force",
    "resource create b Shelf board=oak",
    `constraint order ${words}`,
  );
  const text = readFileSync(file(), "utf8");
  const actionOf = (side: string): string | undefined =>
    new RegExp(` ${side}-action="(\\w+)"`).exec(text)?.[1];
  expect([actionOf("first"), actionOf("then")]).toEqual(want);
});

test("updates, regroups and deletes resources", async () => {
  await done(
    "resource create a Shelf board=oak height=3 meta priority=2",
    "resource create b Shelf board=oak",
    "group add wall a b",
    "resource update a board=pine height= meta priority= migration-threshold=3",
    "resource group remove wall b",
    "resource delete b",
  );
  expect(await shown("a")).toContain("params board=pine \\\n    meta migration-threshold=3 \\\n");
  expect(await shown()).not.toContain("primitive b");
  expect(await quorate("resource update a board=")).toBe(65);
  expect(await quorate("resource update aa board=x")).toBe(105);
});

test("preserves special characters in values", async () => {
  const value = `a "b" 'c' \\ $d <e> & ü\nnext # = line`;
  await done(["resource", "create", "a", "Shelf", `board=${value}`]);
  const read = parseCib(readFileSync(file(), "utf8"));
  expect(JSON.stringify(read)).toContain(JSON.stringify(value));
});

describe("rejects mistakes unless --force is given", () => {
  test.each([
    ["resource create a Shelf", "a: ocf:heartbeat:Shelf needs the parameter board"],
    ["resource create a Shelf bord=oak", "has no parameter bord; did you mean board?"],
    [
      "resource create a Shelf board=oak height=tall",
      `does not accept height="tall": expected an integer`,
    ],
    ["resource create a Shelf board=oak meta priorty=1", "did you mean priority?"],
    ["resource create a Shelf board=oak op monitor interval=soon", "expected a time such as 10s"],
    ["property set stonith-enabel=true", "did you mean stonith-enabled?"],
    ["constraint location gone prefers node1", `rsc="gone" is not a resource`],
  ])("%s", async (words, message) => {
    const before = readFileSync(file(), "utf8");
    expect(await quorate(words)).toBe(65);
    expect(errors).toMatch(/^error: /m);
    expect(errors).toContain(message);
    expect(errors).toContain("quorate: nothing was changed. Fix the errors, or use --force");
    expect(readFileSync(file(), "utf8")).toBe(before);
    expect(await quorate(`${words} --dry-run`)).toBe(65);
    await done(`${words} --force`);
    expect(errors).toContain(message);
    expect(readFileSync(file(), "utf8")).not.toBe(before);
    // Like pcs, `quorate pcs` checks neither the types of parameters nor meta attributes
    const exit = /tall|priorty/.test(words) ? 0 : 1;
    expect(await quorate(`pcs ${words.replace(" a ", " b ")}`)).toBe(exit);
  });

  test("an agent that is not installed", async () => {
    expect(await quorate("resource create a Shelv board=oak")).toBe(105);
    expect(errors).toContain("has no agent Shelv; did you mean ocf:heartbeat:Shelf?");
    await done("resource create a ocf:heartbeat:Shelv board=oak --force");
  });
});

test("rejects a duplicate resource, and removes constraints and properties", async () => {
  await done(
    "resource create a Shelf board=oak",
    "constraint location a prefers node1 --force",
    "property set stonith-enabled=false stonith-timeout=9s",
    "property set stonith-timeout= batch-limit=5",
    "constraint delete location-a-node1-INFINITY",
  );
  expect((await shown()).split("\n").slice(5)).toEqual([
    "property cib-bootstrap-options: \\",
    "    stonith-enabled=false \\",
    "    batch-limit=5",
    "",
  ]);
  expect(await quorate("resource create a Shelf board=oak")).toBe(108);
  expect(errors).toMatch(/^quorate: a already exists\n/);
});

test.each([
  ["resource create a Shelf board=oak --before b", "--before requires --group"],
  ["resource create a Shelf board=oak clone --group wall", "a group member cannot be a clone"],
  ["resource create a Shelf board=oak board=pine", "board is given twice, with different values"],
  ["resource create a Shelf oak", `expected PARAMETER=VALUE, found "oak"; usage: quorate resource`],
  ["constraint order a b", "usage: quorate constraint order [ACTION] FIRST then"],
  ["property set x", "usage: quorate property set NAME=VALUE"],
])("%s prints a usage error", async (words, message) => {
  expect(await quorate(words)).toBe(64);
  expect(errors).toContain(message);
  expect(errors).not.toContain("pcs");
});

describe("a running cluster", () => {
  /** Returns a fake two-node cluster in which all configured resources are running. */
  function running(): QuorateClient {
    const loaded = parseCib(readFileSync(file(), "utf8"));
    if (!loaded.ok) throw new Error("invalid");
    const state = (name: string): string =>
      `<node_state id="${name}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member"/>`;
    const text = serializeCib(loaded.value.cib)
      .replace(/<status\/>/, `<status>${state("n1")}${state("n2")}</status>`)
      .replace(/<nodes\/>/, `<nodes><node id="n1" uname="n1"/><node id="n2" uname="n2"/></nodes>`)
      .replace("<cib ", `<cib have-quorum="1" `);
    const started = parseCib(text);
    if (!started.ok) throw new Error(JSON.stringify(started.error));
    let { cib } = started.value;
    for (let turn = 0; turn < 3; turn += 1) {
      cib = simulateGraph(cib, schedule(cib, Date.now(), "acted"), Date.now()).after;
    }
    return {
      cibQuery: async () => ({ xml: serializeCib(cib), version: cib.version }),
      status: async () => ({ nodes: [{ name: "n1" }, { name: "n2" }] }),
      cibCheck: async () => {},
      cibApply: () => Promise.reject(new Error("it was changed")),
      close: () => {},
    } as unknown as QuorateClient;
  }

  test("--dry-run says what starts, stops, moves and restarts, and where", async () => {
    await done(
      "property set stonith-enabled=false",
      "resource create a Shelf board=oak --group wall",
      "resource create b Shelf board=oak --group wall",
    );
    const client = running();
    const plannedActions = async (words: string): Promise<readonly string[]> => {
      expect(await quorate(`${words} --dry-run`, client), errors).toBe(0);
      return out.split("\n").filter((line) => line.startsWith("  * would "));
    };
    expect(await plannedActions("resource create c Shelf board=oak")).toEqual([
      "  * would start c on n2",
    ]);
    expect(await plannedActions("resource update a board=pine")).toEqual([
      "  * would restart wall on n1",
    ]);
    expect(await plannedActions("constraint location wall avoids n1")).toEqual([
      "  * would stop wall on n1, start it on n2",
    ]);
    writeFileSync(join(directory, "u.crm"), "primitive a Shelf params board=pine\n");
    expect(await plannedActions("configure load update u.crm")).toEqual([
      "  * would restart wall on n1",
    ]);
    await quorate("resource create c Shelf board=oak --dry-run --output-as json", client);
    expect(JSON.parse(out)).toMatchObject({
      configuration: ["primitive c: added"],
      changes: ["would start c on n2"],
      actions: [{ task: "Start", resource: "c", to: "n2" }],
    });
  });

  test.runIf(HAS_SANDBOX)(
    "rejects parameters that the agent refuses, and only warns about host-specific problems",
    async () => {
      const client = running();
      const create = (board: string): Promise<number> =>
        quorate(`resource create a Shelf board=${board} --dry-run`, client);
      expect(await create("glass")).toBe(65);
      expect(errors).toContain(
        "error: a: ocf:heartbeat:Shelf refuses these parameters: glass breaks\n",
      );
      expect(await create("/mnt/board")).toBe(0);
      expect(errors).toContain(
        "warning: a: ocf:heartbeat:Shelf says on this machine: /mnt/board does",
      );
      expect(await create("wet")).toBe(0);
      expect(errors).toContain(
        "warning: a: ocf:heartbeat:Shelf says on this machine: it must dry\n",
      );
      expect(await create("oak")).toBe(0);
      expect(errors).not.toContain("Shelf");
      expect(await quorate("configure --dry-run primitive a Shelf board=glass", client)).toBe(0);
      expect(errors).not.toContain("glass");
    },
  );

  test.runIf(HAS_SANDBOX)("rejects a resource whose agent needs a missing program", async () => {
    const client = running();
    expect(await quorate("resource create a Shelf board=teak --dry-run", client)).toBe(65);
    expect(errors).toContain("error: a: ocf:heartbeat:Shelf needs the program teak-saw");
  });
});
