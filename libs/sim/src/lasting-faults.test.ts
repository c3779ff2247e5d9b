/** Faults that nobody repairs, and that once ended in neither a failover nor the right fencing. */
import { noticeOf } from "@quorate/cib";
import { expect, test } from "vitest";
import { Stage } from "./directed/stage.ts";
import { cellTrial } from "./matrix/cell-trial.ts";
import { runTrial } from "./matrix/trial.ts";
import { PRODUCTION_TIMING } from "./world/timing.ts";

const TOLERANCE_MS = 3_000;
const pair = (options = {}) =>
  new Stage({ nodes: 2, twoNodes: true, pauseToleranceMs: TOLERANCE_MS, ...options });
const powered = ({ nodes }) => nodes.filter((node) => node.powered).map(({ name }) => name);

test.each([
  { fault: "bus-blocked", withinMs: TOLERANCE_MS + 30_000 },
  { fault: "disk-hung", withinMs: 150_000 },
])("an active node with the fault $fault is lost once, and fenced", ({ fault, withinMs }) => {
  const trial = cellTrial({ fault, shape: "three", victim: "active" });
  const { violation, outages, switchedOff, notes } = runTrial(
    { ...trial, withinMs },
    { keepsNotes: true },
  );
  expect([violation, switchedOff.length]).toEqual([null, 1]);
  expect(outages[0].lastedMs).toBeLessThan(withinMs);
  expect(notes.filter((note) => /event node\.lost/.test(note))).toHaveLength(1);
});

test("a power loss is recovered while another node is cut off from the bus", () => {
  const trial = cellTrial({ fault: "bus-blocked", shape: "five", victim: "standby" });
  const faults = [...trial.faults, { fault: "power-loss", role: "active", afterMs: 60_000 }];
  expect(runTrial({ ...trial, faults }).violation).toBe(null);
});

test.each(["n1", "n2"])("neither of two nodes fences during the announced pause of %s", (name) => {
  const stage = pair();
  stage.setAttribute(stage.node(name), "#private:quorate-expected-pause", "40000ms/x");
  stage.run(1_000);
  stage.cutOff(stage.node(name));
  stage.run(38_000);
  expect(powered(stage)).toEqual(["n1", "n2"]);
  stage.run(15_000);
  expect(powered(stage)).toEqual(["n1"]);
});

const SINCE_2020 =
  '<rule id="r" score="0"><date_expression id="d" operation="gt" start="2020-01-01"/></rule>';

test.each([
  {
    name: "no resource is managed",
    section: "rsc_defaults",
    parentId: "d1",
    xml: '<nvpair id="m" name="is-managed" value="false"/>',
  },
  {
    name: "a date rule sets maintenance-mode",
    section: "crm_config",
    parentId: null,
    xml: `<cluster_property_set id="window">${SINCE_2020}<nvpair id="m" name="maintenance-mode" value="true"/></cluster_property_set>`,
  },
])("one of two nodes does not fence its peer if $name", ({ section, parentId, xml }) => {
  const stage = pair();
  const operation = { kind: "create", section, parentId, xml };
  stage.send(stage.dc, (about) => ({ kind: "cib", by: "root", operation, ...about }));
  stage.run(1_000);
  stage.node("n1").crash();
  stage.run(30_000);
  const { phase } = stage.node("n2").engine.twoNodes;
  expect([powered(stage), phase]).toEqual([["n1", "n2"], "cannot-fence"]);
});

test("a peer without a policy-engine is fenced although its heartbeats have gaps", () => {
  const stage = pair({ timing: PRODUCTION_TIMING });
  const peer = stage.node("n2");
  peer.services.kill("policy-engine");
  stage.run(89_000);
  stage.cutOff(peer);
  stage.run(1_000);
  stage.world.network.heal();
  stage.run(29_000);
  expect(powered(stage)).toEqual(["n1", "n2"]);
  // The gap was an outage, whose hold is granted once
  stage.await("the peer is not fenced", 35_000, () => !peer.powered);
});

test("one of two nodes continues alone if SBD resets its peer, which boots with the same fault", () => {
  const trial = cellTrial({ fault: "disk-hung", shape: "two-sbd", victim: "active-dc" });
  expect(runTrial(trial).violation).toBe(null);
});

test("one of two nodes does not fence a peer that it still hears while that peer fences it", () => {
  const stage = pair({ pauseToleranceMs: 0 });
  stage.world.bus.modelServers();
  stage.run(5_000);
  stage.world.power.fail("pdu", "login");
  stage.world.network.breakLink("n1", "mute");
  stage.run(60_000);
  expect(new Set(stage.world.power.commands.map(({ gateway }) => gateway))).not.toContain("n1");
  expect(stage.node("n2").engine.twoNodes.phase).toBe("fence-failed");
});

test("an SBD message for a boot that has ended does not delay the fencing of the next boot", () => {
  const watchdogModel = { timeoutMs: 30_000, canResetAtOnce: true, feedsOnClose: true };
  const stage = pair({ sbd: true, watchdogModel });
  const [n1, n2] = stage.nodes;
  const isIn = (phase) => () => n2.engine.twoNodes.phase === phase;
  for (let round = 0; round < 2; round += 1) {
    n1.powerOff();
    stage.await("n2 does not fence", 15_000, isIn("fencing"));
    stage.run(1_000);
    n1.powerOn();
    stage.await("n1 does not rejoin", 15_000, isIn("ready"));
    stage.run(3_000);
  }
  expect(powered(stage)).toEqual(["n1", "n2"]);
});

test("a node that only SBD can fence gets its vote after it has announced its devices", () => {
  const stage = pair({ sbd: true });
  const [n1, n2] = stage.nodes;
  n2.powerOff();
  stage.await("n1 does not continue", 30_000, () => n1.engine.twoNodes.phase === "sole-voter");
  n2.powerOn();
  stage.await("n2 gets no vote", 9_000, () => n1.engine.electorate.voters.length === 2);
  expect(noticeOf(n1.engine.replica.cib.root, "n2")).toMatchObject({ bootId: n2.bootId, sbd: {} });
});

test("a leader whose heartbeats nobody has ever received is replaced", () => {
  const stage = new Stage({ nodes: 5 });
  const [n1, ...others] = stage.nodes;
  n1.services.broken.add("membership");
  n1.services.kill("membership");
  const { bootId } = n1;
  stage.await("n1 is not fenced", 30_000, () => n1.bootId !== bootId || !n1.powered);
  stage.run(5_000);
  // The followers then get their membership reports at different moments
  for (const node of others) {
    node.reboot();
    stage.run(230);
  }
  n1.powerOn();
  stage.run(20_000);
  for (const node of others) node.onInput({ kind: "resign" });
  stage.await("n1 does not lead", 2_000, () => n1.engine.raftStatus.role === "leader");
  stage.await("n1 keeps leading", 5_000, () => n1.engine.raftStatus.role === "follower");
});
