/** Idle mode in whole clusters (ADR 0033). Single links are tested in @quorate/membership. */
import { PolicyLoop } from "@quorate/policy-engine";
import { expect, onTestFinished, test, vi } from "vitest";
import { awaitIdleMode, isInIdleMode } from "./checks/idle-mode.ts";
import { Stage } from "./directed/stage.ts";
import { runScenario } from "./scenario.ts";
import type { WorldOptions } from "./world.ts";

function idleCluster(options: Partial<WorldOptions> = {}) {
  const stage = new Stage({ nodes: 5, idleMode: true, backgroundTasks: true, ...options });
  awaitIdleMode(stage.world);
  return stage;
}

const termOf = (stage: Stage) => stage.dc.engine!.raftStatus.term;

test("an idle cluster sends no Raft packets, and keeps its leader", () => {
  const stage = idleCluster({ backgroundTasks: false });
  const term = termOf(stage);
  stage.run(20_000);
  const packets = vi.spyOn(stage.world, "sendPacket");
  onTestFinished(() => packets.mockRestore());
  stage.forbid("the cluster wakes", 60_000, () => !isInIdleMode(stage.world));
  expect(packets.mock.calls.length).toBe(0);
  expect(termOf(stage)).toBe(term);
});

test.each([
  { name: "two nodes", options: { nodes: 2, twoNodes: true } },
  { name: "two nodes and a witness", options: { nodes: 3, witnesses: ["n3"] } },
])("$name enter idle mode", ({ options }) => {
  expect(isInIdleMode(idleCluster(options).world)).toBe(true);
});

test.each([
  { name: "watchdogs", options: { nodes: 3, watchdogs: true } },
  { name: "SBD", options: { nodes: 3, sbd: true } },
  { name: "SBD and two nodes", options: { nodes: 2, twoNodes: true, sbd: true } },
])("a cluster with $name stays idle, and its leases are renewed", ({ options }) => {
  const stage = idleCluster({ ...options, backgroundTasks: false });
  const bootIds = () => stage.nodes.map(({ bootId }) => bootId);
  const before = bootIds();
  stage.run(20_000);
  stage.forbid("the cluster wakes", 60_000, () => !isInIdleMode(stage.world));
  expect(bootIds()).toEqual(before);
});

test("a cluster with a lost node stays awake", () => {
  const stage = idleCluster();
  const [lost] = stage.followers;
  lost!.unplugged = true;
  lost!.powerOff();
  stage.run(15_000);
  expect(stage.dc.engine!.idleMode.isIdle).toBe(false);
});

test("a change from a follower commits at once, without an election", () => {
  const stage = idleCluster();
  const term = termOf(stage);
  const node = stage.followers[0]!;
  const { applied } = node.engine!.replica;
  stage.send(node, (about) => ({ kind: "attribute", node: "n1", name: "a", value: "1", ...about }));
  stage.await("the change is not applied", 50, () => node.engine!.replica.applied > applied);
  awaitIdleMode(stage.world);
  expect(termOf(stage)).toBe(term);
});

test("a failed monitor is recovered", () => {
  const stage = idleCluster();
  stage.node("n1").kill("g0-fs");
  stage.run(6_000);
  expect(stage.nodes.filter(({ active }) => active.has("g0-fs"))).toHaveLength(1);
});

test("the DC resumes its Raft heartbeats when its membership service exits", () => {
  const stage = idleCluster();
  const { dc } = stage;
  dc.services.kill("membership");
  stage.run(10);
  expect(dc.engine!.idleMode.isActive).toBe(false);
});

test("an engine in idle mode ticks only when membership reports", () => {
  const stage = idleCluster({ backgroundTasks: false });
  const step = vi.spyOn(stage.followers[0]!.engine!, "step");
  stage.run(9_000);
  const kinds = step.mock.calls.flatMap(([inputs]) => inputs.map(({ kind }) => kind));
  const count = (kind: string) => kinds.filter((one) => one === kind).length;
  expect(count("tick")).toBeGreaterThan(8);
  expect(count("tick")).toBeLessThanOrEqual(count("membership") + 1);
});

test("an engine that gets no more input leaves idle mode at its deadline", () => {
  const stage = idleCluster({ backgroundTasks: false });
  const engine = stage.followers[0]!.engine!;
  const post = Reflect.get(PolicyLoop.prototype, "post");
  const spy = vi.spyOn(PolicyLoop.prototype, "post").mockImplementation(function (input) {
    if (this.engine !== engine || input.kind === "tick") post.call(this, input);
  });
  onTestFinished(() => spy.mockRestore());
  stage.run(1_600);
  expect(engine.idleMode.isActive).toBe(false);
});

test("housekeeping runs once per report at rest, and by its timer if membership hangs", () => {
  const stage = idleCluster();
  stage.run(20_000);
  awaitIdleMode(stage.world);
  const { engine, membership } = stage.followers[0]!.services;
  const task = vi.fn<() => void>();
  engine!.loop!.housekeeping.add(task);
  stage.run(3_000);
  expect([3, 4]).toContain(task.mock.calls.length);
  membership!.process.suspend();
  stage.await("the engine rests", 300, () => !engine!.engine!.idleMode.isActive);
  task.mockClear();
  stage.run(510);
  expect(task.mock.calls.length).toBeGreaterThanOrEqual(2);
});

const LAYOUTS = [
  { name: "three nodes", options: { nodes: 3 } },
  { name: "watchdogs", options: { nodes: 3, watchdogs: true } },
  { name: "two nodes", options: { nodes: 2, twoNodes: true } },
];

test.each(LAYOUTS)("each hung service ends idle mode in time, with $name", ({ options }) => {
  const stage = idleCluster(options);
  const [node] = stage.followers;
  const { bootId } = node!;
  // The simulator passes the executor's signal on up to 500 ms late
  const limitsMs = { membership: 260, "policy-engine": 1_120, executor: 2_120 };
  for (const [service, limitMs] of Object.entries(limitsMs)) {
    const process = node!.services.processOf(service)!;
    const observer = service === "membership" ? node! : stage.dc;
    process.suspend();
    stage.run(limitMs);
    expect(observer.engine!.idleMode.isActive, `after a hang of ${service}`).toBe(false);
    process.resume();
    awaitIdleMode(stage.world);
  }
  expect(node!.bootId).toBe(bootId);
});

test("a DC whose policy-engine hangs is replaced", () => {
  const stage = idleCluster();
  const { dc, followers } = stage;
  dc.services.engine!.process.suspend();
  stage.run(3_500);
  expect(followers.map(({ engine }) => engine!.raftStatus.role)).toContain("leader");
});

test("an executor that does not answer the DC ends idle mode", () => {
  const stage = idleCluster({ backgroundTasks: false });
  stage.world.network.faults.command = { drop: 1_000, duplicate: 0, slow: 0, slowMs: 0 };
  stage.run(8_000);
  expect(isInIdleMode(stage.world)).toBe(false);
});

test.each(Array.from({ length: 12 }, (_, seed) => seed))("random faults, seed %i", (seed) => {
  expect(runScenario({ seed, idleMode: true, twoNodes: seed % 3 === 0 }).violation).toBeNull();
});
