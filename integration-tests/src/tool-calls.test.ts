/**
 * Runs every call that Debian's programs make to Pacemaker's tools, on a running cluster and in an
 * agent's environment. `npm run compare -- tool-calls` generates the list of calls, which is
 * published in scripts/tool-calls/calls.md.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type RunResult, runProcess } from "@quorate/runtime";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { readCallList } from "../../scripts/tool-calls/pacemaker-tool-call-list.ts";
import { insteadOf } from "../../scripts/tool-calls/is-pacemaker-call-supported.ts";
import { installation } from "@quorate/fixtures/installation";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
  testAgents,
} from "./testbed/test-cluster.ts";
import { attributeSteps, isAttributeCall } from "./tool-calls/crm-attribute-test-steps.ts";
import { answerTo } from "./tool-calls/expected-pacemaker-tool-output.ts";
import { expandCall } from "./tool-calls/fill-command-placeholders.ts";

const AGENT = `#!/bin/sh
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE
case $1 in
  start | demote) echo unpromoted > $state; crm_master -v 5;;
  meta-data) echo '<resource-agent name="Thing"><actions><action name="validate-all"/></actions></resource-agent>';;
  promote) echo promoted > $state;;
  stop) rm -f $state;;
  monitor) [ -e $state ] || exit 7; grep -q unpromoted $state || exit 8;;
esac
exit 0
`;
const pair = (id: string, name: string, value: string): string =>
  `<nvpair id="${id}" name="${name}" value="${value}"/>`;
const RESOURCES = [
  `<primitive id="thing" class="ocf" provider="test" type="Thing">
    <operations><op id="thing-o" name="monitor" interval="10s"/></operations></primitive>`,
  `<clone id="db-clone"><meta_attributes id="db-m">${pair("db-m1", "promotable", "true")}</meta_attributes>
    <primitive id="db" class="ocf" provider="test" type="Thing"/></clone>`,
];

const calls = Object.keys(readCallList());
const works = calls.filter((call) => insteadOf(call) === null);
const isRemoval = (call: string): boolean => /^crm_node .*NODE/.test(call);
const DAEMON = "crm_mon -p FILE -d -i TIMESPEC -h FILE";
const FAIL = "crm_resource --fail --resource ID";
const others = works.filter((call) => !isAttributeCall(call) && ![DAEMON, FAIL].includes(call));

let cluster: TestCluster;
let folder: string;
beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 3, groups: 1, deadTimeMs: 30_000 });
  const provider = join(testAgents(cluster.layout.dir), "test");
  folder = join(cluster.layout.dir, "files");
  for (const path of [provider, folder]) mkdirSync(path, { recursive: true });
  writeFileSync(join(provider, "Thing"), AGENT, { mode: 0o755 });
  for (const xml of RESOURCES) {
    const create = ["cib", "create", "--section", "resources", "--xml-text", xml];
    expect(await cluster.cli("node1", ...create)).toMatchObject({ code: 0 });
  }
  await cluster.until("an instance to be promoted", async () => {
    const { resources } = await cluster.status();
    const instances = resources.find(({ id }) => id === "db-clone")?.children ?? [];
    return instances.some(({ role }) => role === "Promoted");
  });
}, 8 * STEP_TIMEOUT_MS);
afterAll(() => cluster?.close());

/** Runs a tool in the environment that the executor gives an agent on node1. */
async function run(words: readonly string[], stdin = "", own = {}): Promise<RunResult> {
  const [tool = "", ...args] = words;
  const place = join(cluster.machine("node1").place.dir, "run");
  const tools = join(installation.root, "deploy", "ocf", "tools");
  const env = {
    PATH: `${tools}:/usr/sbin:/usr/bin:/sbin:/bin`,
    HOME: folder,
    OCF_RESOURCE_INSTANCE: "db",
    QUORATE_ATTRIBUTES: join(place, "attributes.sock"),
    QUORATE_SOCKET: `unix:${join(place, "policy-engine.sock")}`,
    QUORATE_CONFIG: join(cluster.machine("node1").place.dir, "quorate.yaml"),
    QUORATE_NODE: process.execPath,
    QUORATE_CLI: installation.program("quorate"),
    ...own,
  };
  const command = tool === "bash" ? "/bin/bash" : join(tools, tool);
  return runProcess({ command, args, cwd: folder, env, stdin, timeoutMs: STEP_TIMEOUT_MS }).result;
}

describe("attributes can be read after they are set, and are gone after they are deleted", () => {
  // Do not use the resource `db`: deleting its promotion score would demote `db`, and the agent
  // would then set a new score
  const env = { OCF_RESOURCE_INSTANCE: "thing" };
  test.each(works.filter(isAttributeCall))("%s", async (call) => {
    for (const { words, code, output } of attributeSteps(call)) {
      const done = await run(words, "", env);
      expect(done, `${words.join(" ")}: ${done.stderr}`).toMatchObject({ code });
      expect(done.stdout).toMatch(output);
    }
  });
});

/**
 * If the call moves a resource, returns a target node that does not run the resource yet. If it
 * lists a resource's operations, returns the node that runs the resource.
 */
async function placeFor(call: string): Promise<Readonly<Record<string, string>>> {
  const listsOperations = /^crm_resource (?:--list-operations|-O)/.test(call);
  if (!call.includes("--move") && !listsOperations) return {};
  const id = call.includes("--master") ? "db-clone" : "thing";
  const resource = (await cluster.status()).resources.find((one) => one.id === id);
  const active = resource?.children.find(({ role }) => role === "Promoted") ?? resource;
  if (listsOperations) return { NODE: active!.nodes[0]! };
  return { NODE: active?.nodes.includes("node1") === true ? "node2" : "node1" };
}

/** Boots all nodes, because a fenced node is not fenced again until it has rejoined. */
async function allAreOn(): Promise<void> {
  const off = [...cluster.machines].filter(([, machine]) => !machine.isOn());
  await cluster.powerOn(...off.map(([name]) => name));
  await cluster.settled();
}

/** Writes the input files of a call, and returns its standard input. */
async function prepareFiles(call: string): Promise<string> {
  if (!/ (?:FILE|-|-p|--xml-pipe)(?: |$)/.test(call)) return "";
  const cib = (await run(["cibadmin", "-Q"])).stdout;
  writeFileSync(join(folder, "cib.xml"), cib);
  if (!/ (?:-P|--patch)(?: |$)/.test(call)) return cib;
  const changed = cib.replace(
    /<primitive id="thing"[^>]*>/,
    `<primitive id="thing" class="ocf" provider="test" type="Thing" description="${call}">`,
  );
  writeFileSync(join(folder, "new.xml"), changed);
  const patch = await run(["crm_diff", "-u", "-o", "cib.xml", "-n", "new.xml"]);
  expect(patch, patch.stderr).toMatchObject({ code: 1 });
  return patch.stdout;
}

test(DAEMON, async () => {
  const words = ["crm_mon", "-p", "mon.pid", "-d", "-i", "1", "-h", "status.html"];
  const page = join(folder, "status.html");
  expect(await run(words)).toMatchObject({ code: 0, stderr: "" });
  const pid = Number(readFileSync(join(folder, "mon.pid"), "utf8"));
  onTestFinished(() => void process.kill(pid, "SIGKILL"));
  rmSync(page);
  await cluster.until("the page to be written again", () => Promise.resolve(existsSync(page)));
  expect(readFileSync(page, "utf8")).toContain("thing");
  expect((await run(words)).stderr).toContain(`already running as process ${pid}`);
});

test(FAIL, async () => {
  const lastOperations = (): Promise<string> =>
    run(["cibadmin", "-Q", "--xpath", "//lrm_rsc_op[@id='db_last_0']"]).then(
      ({ stdout }) => stdout,
    );
  const callIds = async (): Promise<string> =>
    String((await lastOperations()).match(/call-id="\d+"/g));
  await run(["crm_resource", "--wait"]);
  const before = await callIds();
  expect(await run(["crm_resource", "--fail", "--resource", "db"])).toMatchObject({ code: 0 });
  expect(await run(["crm_resource", "--wait"])).toMatchObject({ code: 0 });
  expect(await callIds()).not.toBe(before);
  const { stdout } = await run(["crm_mon", "-1rf"]);
  expect(stdout).toMatch(/db: migration-threshold=\d+ fail-count=1 /);
  expect(stdout).toContain("Simulated failure");
  expect(stdout).not.toContain("FAILED");
  await run(["crm_resource", "--cleanup"]);
  await run(["crm_resource", "--wait"]);
});

describe("all other calls", () => {
  test.each([...others.filter((call) => !isRemoval(call)), ...others.filter(isRemoval)])(
    "%s",
    async (call) => {
      const { before, code, output, env } = answerTo(call);
      for (const line of before) {
        const done = await run(expandCall(line));
        expect(done, `${line}: ${done.stderr}`).toMatchObject({ code: 0 });
      }
      if (call.includes("HOST")) await allAreOn();
      const stdin = await prepareFiles(call);
      const words = expandCall(call, isRemoval(call) ? { NODE: "node3" } : await placeFor(call));
      const done = await run(words, stdin, env);
      if (code !== null) expect(done, done.stderr).toMatchObject({ code });
      expect(done.stdout).toMatch(output);
    },
  );
});

test("crm_mon reads a CIB piped from cibadmin, as the galera and redis agents do", async () => {
  const script = `CIB_file=<(cibadmin -Q | sed 's/validate-with="[^"]*"/validate-with="none"/') crm_mon -1X`;
  const done = await run(["bash", "-c", script]);
  expect(done, done.stderr).toMatchObject({ code: 0 });
  expect(done.stdout).toMatch(/<node name="node1" [^]*<resource id="thing"/);
});

test("the id from crm_node selects the node's state, as drbd-attr expects", async () => {
  await run(["attrd_updater", "-n", "tried", "-U", "5"]);
  const id = (await run(["crm_node", "-i"])).stdout.trim();
  const pairs = "transient_attributes/instance_attributes/nvpair[starts-with(@name,'tri')]";
  const path = `/cib/status/node_state[@id='${id}']/${pairs}`;
  const found = await run(["cibadmin", "-Q", "--xpath", path]);
  expect(found.stdout, found.stderr).toContain('name="tried" value="5"');
});

test("each refused call names an alternative", async () => {
  const refused = calls.filter((call) => insteadOf(call) !== null);
  for (const call of refused) {
    const done = await run(["quorate-tool", ...expandCall(call)]);
    expect(done, call).toMatchObject({
      code: /-C HOST|--confirm/.test(call) ? 107 : 64,
      stdout: "",
    });
    const [first = ""] = insteadOf(call)!.split("; ");
    expect(done.stderr).toContain(first);
  }
});
