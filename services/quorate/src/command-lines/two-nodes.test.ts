/** Tests what the commands do and print in a cluster of two nodes. */
import type { QuorateClient } from "@quorate/client";
import type { ClusterStatus, NodeStatus } from "@quorate/wire";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { BUSY_NODE } from "@quorate/fixtures/busy-node";
import { fakeClusterStatus, withConditions } from "@quorate/fixtures/cluster-status";
import { twoNodesAdvice } from "../commands/bootstrap/two-nodes-advice.ts";
import { runCli } from "../run-cli.ts";

const CIB = `<cib admin_epoch="0" epoch="4" num_updates="2" validate-with="pacemaker-3.9">
  <configuration><crm_config/>
  <nodes><node id="node1" uname="node1"/><node id="node2" uname="node2"/></nodes>
  <resources/><constraints/></configuration><status/></cib>`;
const VERSION = { adminEpoch: 0, epoch: 4, numUpdates: 2 };
const LEFT = { online: false, shutdown: true, state: "OFFLINE (stopped)" };
const GAP = { kind: "no-device", text: "no device fences node2", remedy: "Add one" };

/** The answers to successive status calls. The last one repeats. */
let answers: ClusterStatus[];
let calls: string[];
let out: string;
let errors: string;
beforeEach(() => {
  [answers, calls, out, errors] = [[], [], "", ""];
});

const client = {
  ...BUSY_NODE,
  async status() {
    const answer = answers.length > 1 ? answers.shift()! : answers[0]!;
    calls.push(answer.twoNodes?.phase ?? "none");
    return answer;
  },
  changeNode: async () => {},
  getDocument: async () => null,
  setAttribute: async () => void calls.push("request"),
  cibQuery: async () => ({ xml: CIB, version: VERSION, dc: "node1", haveQuorum: true }),
  cibApply: async () => ({ version: VERSION }),
  followEvents: () => ({ ended: Promise.resolve(), close() {} }),
  planRecovery: async () => {
    return { cluster: "c", node: "node1", refused: null, cutOff: ["node2"], newestMs: 1 };
  },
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

interface Given extends Partial<ClusterStatus> {
  readonly own?: Partial<NodeStatus>;
  readonly peer?: Partial<NodeStatus>;
  readonly gaps?: readonly (typeof GAP)[];
}

/** Returns the status of node1. */
function statusIn(phase: string, { own, peer, gaps = [], ...rest }: Given = {}): ClusterStatus {
  const flags = { standby: false, standbyOnFail: false, maintenance: false, pending: false };
  const calm = { ...flags, online: true, unclean: false, shutdown: false, state: "online" };
  const node = { ...calm, bootId: "b", attributes: {}, resourceCount: 0 };
  const links = [{ name: "udp:lan", up: true, silentMs: 1 }];
  const voters = phase === "learner" || phase === "sole-voter" ? 1 : 2;
  const message = `the message of ${phase}`;
  return fakeClusterStatus({
    timers: { deadTimeMs: 600, beatIntervalMs: 100, electionMs: 2_000 },
    votes: { present: voters, expected: voters, needed: voters },
    nodes: [
      { ...node, name: "node1", links: [], ...own },
      { ...node, name: "node2", links, ...peer },
    ],
    twoNodes: { peer: "node2", phase, message, leftMs: null, failoverReady: false, gaps },
    ...rest,
  });
}

test("node stop returns only when the node has given up its vote", async () => {
  const left = statusIn("joining", { own: LEFT });
  answers = [statusIn("ready"), left, left, statusIn("learner", { own: LEFT })];
  expect(await run("node stop")).toBe(0);
  expect(calls).toEqual(["ready", "request", "joining", "joining", "learner"]);
  expect(out).toMatch(/^node1 has left the cluster/);
});

test("node stop exits with 124 if the node keeps its vote", async () => {
  answers = [statusIn("ready"), statusIn("joining", { own: LEFT })];
  expect(await run("node stop --wait 0.1")).toBe(124);
  expect(errors).toContain("still has its vote");
  expect(out).not.toContain("You can power it off");
});

test("node stop does not wait for a vote while the mode is off", async () => {
  answers = [statusIn("off"), statusIn("off", { own: LEFT })];
  expect(await run("node stop")).toBe(0);
  expect(calls).toEqual(["off", "request", "off"]);
});

test("the sole voter stops at once", async () => {
  answers = [statusIn("sole-voter", { peer: LEFT })];
  expect(await run("node stop")).toBe(0);
  expect(calls).toEqual(["sole-voter", "request", "sole-voter"]);
  expect(out).toMatch(/^node1 is the last node/);
});

test("if both nodes stop, each waits for the handover, but succeeds without it", async () => {
  const stopping = statusIn("ready", { own: { shutdown: true }, peer: { shutdown: true } });
  answers = [stopping, stopping, stopping, statusIn("sole-voter", { peer: LEFT })];
  expect(await run("node stop")).toBe(0);
  expect(calls.at(-1)).toBe("sole-voter");
  answers = [stopping];
  expect(await run("node stop --wait 0.1")).toBe(0);
});

test("node stop lets a peer failover finish before it requests the shutdown", async () => {
  const alone = { haveQuorum: false, peer: { online: false } };
  answers = [
    statusIn("suspecting", alone),
    statusIn("fencing", alone),
    statusIn("sole-voter", { ...alone, haveQuorum: true }),
  ];
  expect(await run("node stop")).toBe(0);
  expect(calls.slice(0, 4)).toEqual(["suspecting", "fencing", "sole-voter", "request"]);
});

test("node stop waits for a peer failover as long as --wait allows", async () => {
  const waiting = statusIn("suspecting", { haveQuorum: false });
  answers = [waiting, waiting, waiting, statusIn("sole-voter", { peer: LEFT })];
  // Every status call takes 100 s
  const clock = vi.spyOn(performance, "now").mockImplementation(() => calls.length * 100_000);
  onTestFinished(() => clock.mockRestore());
  expect(await run("node stop")).toBe(0);
  expect(calls.slice(2, 5)).toEqual(["suspecting", "sole-voter", "request"]);
  [answers, calls] = [[waiting], []];
  expect(await run("node stop --wait 50")).toBe(124);
  expect([calls.includes("request"), errors]).toEqual([false, expect.stringMatching(/no quorum/)]);
});

test("wait healthy waits for the phase ready, unless the mode is off", async () => {
  answers = [statusIn("sole-voter"), statusIn("joining"), statusIn("ready")];
  expect(await run("wait healthy")).toBe(0);
  expect(calls.at(-1)).toBe("ready");
  answers = [statusIn("off")];
  expect(await run("wait healthy")).toBe(0);
});

test("status shows the phase, and its message only once", async () => {
  answers = [statusIn("ready")];
  await run("status -1");
  expect(out).toContain("  * Two-node mode: ready - the message of ready\n");
  answers = [statusIn("waiting", { warnings: ["the message of waiting"] })];
  await run("status -1");
  expect(out).toMatch(/ {2}\* Two-node mode: waiting\n.*\*\*\* the message of waiting/s);
});

test("check gives the reason why a node has no quorum", async () => {
  answers = [withConditions(statusIn("waiting", { haveQuorum: false, dc: null }))];
  expect(await run("check")).toBe(2);
  expect(out).toContain("node1 has no quorum: the message of waiting");
});

test("recover says what a waiting node may lose, and when it is not needed", async () => {
  answers = [statusIn("waiting")];
  await run("recover");
  expect(out).toContain("DATA MAY BE LOST: node2 may have continued alone");
  [answers, out] = [[statusIn("fence-failed")], ""];
  await run("recover");
  expect(out).toMatch(/NOT NEEDED: .*quorate fence confirm node2/);
  expect(out).not.toContain("DATA MAY BE LOST");
});

test.each([
  { status: statusIn("ready"), want: /^(?!.*two-node|.*node2)/s },
  { status: statusIn("ready", { gaps: [GAP] }), want: /warning: no device fences node2\. Add one/ },
  { status: fakeClusterStatus(), want: /only while the cluster has two nodes/ },
])("property set two-node=true warns if that is not enough: $want", async ({ status, want }) => {
  answers = [status];
  expect(await run("property set two-node=true")).toBe(0);
  expect(errors).toMatch(want);
});

test("budget shows the race delay and the gaps", async () => {
  answers = [statusIn("ready", { gaps: [GAP] })];
  expect(await run("budget")).toBe(0);
  expect(out).toMatch(/Until the other node fences it +20s/);
  expect(out).toContain("*** NO FAILOVER: no device fences node2. Add one");
});

test("the second join offers a third node first, and then lists what two nodes lack", () => {
  const adviceIn = (phase: string, gaps = [GAP]): readonly string[] =>
    twoNodesAdvice(statusIn(phase, { gaps }).twoNodes!);
  const mode = expect.stringMatching(/^Two-node mode is on/);
  const rest = [
    "Next, join a third node. To fail over with only two, fix this first:",
    "- no device fences node2. Add one",
  ];
  expect(adviceIn("joining")).toEqual([mode, ...rest]);
  expect(adviceIn("off")).toEqual(rest);
  expect(adviceIn("joining", [])).toEqual([mode]);
});

test.each([
  { phase: "ready", gaps: [], want: /Two nodes are left.\sTwo-node mode is on.*two-node=false/s },
  { phase: "off", gaps: [GAP], want: /Two nodes are left.\sNO FAILOVER: no device/ },
])("node remove says how the last two nodes fail over: $phase", async ({ phase, gaps, want }) => {
  answers = [statusIn(phase, { gaps })];
  expect(await run("node remove node3")).toBe(0);
  expect(out).toMatch(want);
});
