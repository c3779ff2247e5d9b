/** Tests what `cluster stop|start` and `node stop|start` request and print. */
import { WATCHDOG_ATTRIBUTE, disarmingText } from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { QuorateError } from "@quorate/core";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { type ClusterStatus, WITNESS_STATES } from "@quorate/wire";
import { beforeEach, expect, test } from "vitest";
import { runCli } from "../run-cli.ts";

const NAMES = ["node1", "node2", "node3"];
const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
  <resources/><constraints/></configuration><status/></cib>`;
const OUT = { online: false, state: "OFFLINE" };
const OFF = { ...OUT, links: [] };

/** The status of node1. `nodes` has the differences from an online node, in the order of NAMES. */
function status(nodes: readonly object[] = [], more: object = {}): ClusterStatus {
  const links = [{ name: "udp:lan", up: true, silentMs: 1 }];
  const online = { online: true, state: "online", shutdown: false, unclean: false, pending: false };
  const usual = { ...online, bootId: "b", attributes: {}, resourceCount: 0, links };
  return fakeClusterStatus({
    votes: { present: 3, expected: 3, needed: 2 },
    view: { id: 5, members: NAMES },
    nodes: NAMES.map((name, at) => ({ ...usual, name, ...nodes[at] })),
    ...more,
  } as Partial<ClusterStatus>);
}
const stopped = (nodes: readonly object[] = [OUT, OUT, OUT], more: object = {}): ClusterStatus =>
  status(nodes, { view: { id: 6, members: [] }, ...more });
const withDb = (flags: object, more: object = {}): ClusterStatus => {
  const db = { id: "db", kind: "primitive", agent: { class: "ocf" }, nodes: ["node2"], ...flags };
  return status([], { resources: [db], ...more });
};
const FAILED_STOP = withDb(
  { blocked: true, unmanaged: true },
  { failedOperations: [{ resource: "db", node: "node2", task: "stop", exitReason: "busy" }] },
);

/** The answers to successive status calls. The last one repeats. */
let answers: ClusterStatus[];
let document: string;
let isRaced: boolean;
let requests: string[];
let out: string;
let errors: string;
let lastRun: object | null;
let xml: string;
beforeEach(() => {
  xml = CIB;
  lastRun = { kind: "reboot", state: "completed" };
  [answers, document, isRaced, requests, out, errors] = [[], "", false, [], "", ""];
});

const client = {
  status: async () => (answers.length > 1 ? answers.shift()! : answers[0]!),
  getDocument: async () => ({ version: 1, text: document }),
  async putDocument({ text }: { text: string }) {
    requests.push(text === "" ? "start" : text);
    document = text;
    if (isRaced) throw new QuorateError("QUORATE_CIB_STALE", "changed concurrently");
  },
  getRun: async () => lastRun,
  setAttribute: async () => void requests.push("attribute"),
  cibQuery: async () => ({ xml, dc: "node1", haveQuorum: true }),
  close() {},
} as object as QuorateClient;

function run(line: string): Promise<number> {
  const environment = fakeCliEnvironment({
    write: (text: string) => void (out += text),
    writeError: (text: string) => void (errors += text),
    connect: async () => client,
  });
  return runCli(line.split(" "), environment, "1.2.3");
}

test.each(["cluster stop", "pcs cluster stop --all", "crm cluster stop --all"])(
  "%s returns when all nodes have left and no watchdog is armed",
  async (line) => {
    const armed = stopped([
      OUT,
      { ...OUT, attributes: { [WATCHDOG_ATTRIBUTE]: disarmingText("b") } },
      OUT,
    ]);
    answers = [status(), status(), status(), armed, armed, stopped()];
    expect([await run(line), requests, answers.length]).toEqual([0, ["stop"], 1]);
    expect(out).toMatch(/waiting for node2 to disarm[^]*You can power off the nodes/);
  },
);

test("pcs does not stop the cluster for the name of one node", async () => {
  answers = [status()];
  expect([await run("pcs cluster stop node2"), requests]).toEqual([1, []]);
  expect(errors).toContain("only with --all");
});

test("cluster stop succeeds if another node made the request at the same moment", async () => {
  [answers, isRaced] = [[status(), status(), stopped()], true];
  expect(await run("cluster stop")).toBe(0);
});

test.each([
  { now: withDb({ unmanaged: true }), says: "may not stop db: unmanaged" },
  { now: status([{}, OFF, OFF], { haveQuorum: false, dc: null }), says: "Power on node2, node3" },
])("cluster stop changes nothing: $says", async ({ now, says }) => {
  answers = [now];
  expect(await run("cluster stop --wait 0.1")).not.toBe(0);
  expect([requests, errors]).toEqual([[], expect.stringContaining(says)]);
});

test("cluster stop refuses while a node may be patched or drilled", async () => {
  [answers, lastRun] = [[status()], { kind: "drill", state: "running" }];
  expect([await run("cluster stop"), requests]).toEqual([1, []]);
  expect(errors).toContain("quorate drill abort");
});

test("a failed stop halts cluster stop with its reason, and cluster start needs --force", async () => {
  answers = [status(), status(), FAILED_STOP];
  expect(await run("cluster stop")).toBe(1);
  expect(errors).toMatch(/stop of db failed on node2 \(busy\).*quorate resource cleanup db/);
  expect(out).not.toContain("power off");
  expect([await run("cluster start"), requests]).toEqual([1, ["stop"]]);
  expect([await run("cluster start --force"), requests]).toEqual([0, ["stop", "start"]]);
});

test("cluster start waits for the reachable nodes, and names the others", async () => {
  document = "stop";
  answers = [stopped(), stopped(), status([{}, OUT, OFF]), status([{}, {}, OFF])];
  expect([await run("pcs cluster start --all"), requests, answers.length]).toEqual([
    0,
    ["start"],
    1,
  ]);
  expect(out).toContain(
    "node3 is unreachable: power it on, or run `systemctl start quorate.target`",
  );
});

test("in a stopped cluster, node stop needs no quorum, and node start starts nothing", async () => {
  answers = [stopped([OUT, OFF, OFF], { haveQuorum: false, dc: null })];
  expect([await run("node stop"), requests]).toEqual([0, []]);
  [answers, document] = [[stopped()], "stop"];
  expect([await run("node start"), document]).toEqual([0, "stop"]);
  expect(out).toContain("To start it: quorate cluster start");
});

test.each([
  { name: "a node that is off", third: OFF, warns: true },
  { name: "a stopped node whose services run", third: { ...OUT, shutdown: true }, warns: true },
  { name: "a witness", third: { online: false, state: WITNESS_STATES.voting }, warns: false },
  { name: "an online node", third: {}, warns: false },
])("node stop beside $name warns about quorum: $warns", async ({ third, warns }) => {
  answers = [status([{}, {}, third])];
  expect([await run("node stop node2 --wait 0"), requests]).toEqual([0, ["attribute"]]);
  expect(errors.includes("LOSES QUORUM while node2 and node3 are off")).toBe(warns);
});

test("node stop and node start say how to start a node whose services are stopped", async () => {
  answers = [status(), status([{}, { ...OUT, shutdown: true }])];
  expect(await run("node stop node2")).toBe(0);
  expect(out).toContain("`systemctl start quorate.target` if its services were stopped");
  answers = [status([{}, { ...OFF, shutdown: true }])];
  expect(await run("node start node2 --wait 0.1")).toBe(124);
  expect(errors).toContain(
    "node2 is unreachable: power it on, or run `systemctl start quorate.target`",
  );
});

test("node start on a node without services names the command that starts them", async () => {
  const environment = fakeCliEnvironment({
    writeError: (text: string) => void (errors += text),
    connect: () => Promise.reject(new QuorateError("QUORATE_DISCONNECTED", "no connection")),
  });
  expect(await runCli(["node", "start"], environment, "1.2.3")).toBe(102);
  expect(errors).toContain("run `systemctl start quorate.target` there");
});

test("cluster stop repeats its request, which ends the countdown after a power-on", async () => {
  [answers, document] = [[stopped()], "stop"];
  expect([await run("cluster stop"), requests]).toEqual([0, ["stop"]]);
});

test("node stop keeps a node out of a stopped cluster that starts later", async () => {
  [answers, document] = [[stopped()], "stop"];
  expect([await run("node stop node3"), requests]).toEqual([0, ["attribute"]]);
});

test("node stop waits for a node that the starting cluster has just admitted", async () => {
  const leaving = { shutdown: true };
  const later = [status([{}, {}, leaving]), status([{}, {}, { ...OUT, ...leaving }])];
  answers = [stopped(), stopped(), stopped(), ...later];
  expect(await run("node stop node3")).toBe(0);
  expect(out).toContain("node3 has left the cluster");
});

test("cluster start names the way out if every node was stopped", async () => {
  [answers, document] = [[stopped(NAMES.map(() => ({ ...OUT, shutdown: true })))], "stop"];
  expect(await run("cluster start --wait 1")).toBe(1);
  expect(out).toContain("node1 stays out until you run: quorate node start node1");
});

const KEPT = { id: "db", kind: "primitive", nodes: ["node2"], unmanaged: true, children: [] };
const LEFT = { ...OUT, shutdown: true };
test.each([
  { line: "node stop node2", statuses: [status(), status([{}, LEFT])] },
  { line: "node stop node2", statuses: [status([{}, LEFT])] },
  {
    line: "node stop node2",
    statuses: [{ ...status([LEFT, { resourceCount: 1 }, LEFT]), resources: [KEPT] }],
  },
  { line: "cluster stop", statuses: [status([{}, LEFT]), status([{}, LEFT]), stopped()] },
])("$line names the resources that keep running (%#)", async ({ line, statuses }) => {
  const history = (id: string, task: string): string =>
    `<lrm_resource id="${id}" class="ocf" provider="t" type="Svc"><lrm_rsc_op id="${id}_last_0"
      operation="${task}" call-id="1" rc-code="0" op-status="0" interval="0"/></lrm_resource>`;
  xml = CIB.replace(
    "<status/>",
    `<status><node_state id="node2" uname="node2"><lrm id="node2"><lrm_resources>
    ${history("db", "start")}${history("web", "stop")}</lrm_resources></lrm></node_state></status>`,
  );
  answers = statuses;
  expect(await run(line)).toBe(0);
  expect(out + errors).toContain("Left running on node2: db.");
  expect(out).not.toContain("runs no resources");
});
