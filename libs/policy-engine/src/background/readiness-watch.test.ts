import { emptyCib } from "@quorate/cib";
import { applyCommand, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import type { Obstacle, Readiness } from "../explain/readiness-report.ts";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { NODE_CHECK_ATTRIBUTE, ReadinessWatch } from "./readiness-watch.ts";

function bench(node = "n1") {
  const replica = createReplica(["n1", "n2"], emptyCib());
  const members = [{ node: "n1", bootId: "b" }];
  applyCommand(replica, 1, { kind: "view", atMs: 1, dc: "n1", members, gone: [] });
  const clock = { nowMs: 0 };
  const state = {
    evaluations: 0,
    kind: null as Obstacle["kind"] | null,
    source: "configuration",
    fails: false,
  };
  const context = fakeTaskContext({ node, replica, clock });
  const watch = new ReadinessWatch(context, (onDone) => {
    state.evaluations += 1;
    const obstacles =
      state.kind === null
        ? []
        : [
            {
              kind: state.kind,
              source: state.source,
              resources: ["web"],
              cause: "a ban",
              remedy: "",
            },
          ];
    onDone(
      state.fails
        ? null
        : ({ nodes: [{ node: "n1", obstacles }], domains: [] } as unknown as Readiness),
    );
  });
  const change = (): void => void (replica.cib = { ...replica.cib });
  const run = (seconds: number, each = (): void => {}): void => {
    for (let second = 0; second < seconds; second += 1) {
      clock.nowMs += 1_000;
      each();
      watch.tick();
    }
  };
  return { context, watch, replica, state, change, run };
}

test("the DC evaluates once after a change, and never while nothing changes", () => {
  const { state, change, run } = bench();
  run(3_600);
  expect(state.evaluations).toBe(1);
  run(5, change);
  run(3_600);
  expect(state.evaluations).toBe(2);
});

test("a node that a rolling run has drained raises no problem, unless the run halts", () => {
  const { watch, replica, state, run } = bench();
  state.kind = "placement";
  replica.run = { state: "running", turn: { node: "n2", phase: "step", isDrained: true } };
  run(3_600);
  expect(watch.findings).toBeNull();
  replica.run = { ...replica.run, state: "halted" };
  run(60);
  expect(watch.findings).toHaveLength(1);
});

test("another node never evaluates", () => {
  const { state, run } = bench("n2");
  run(600);
  expect(state.evaluations).toBe(0);
});

test("a cluster that never settles is evaluated every two minutes", () => {
  const { state, change, run } = bench();
  run(250, change);
  expect(state.evaluations).toBe(2);
});

test("a failed evaluation is repeated, and leaves the readiness unknown", () => {
  const { watch, state, run } = bench();
  state.fails = true;
  run(200);
  expect([state.evaluations, watch.findings]).toEqual([2, null]);
});

test("a placement obstacle is a problem, which ends soon after the fix", () => {
  const { watch, state, change, run } = bench();
  state.kind = "placement";
  run(40);
  expect(watch.findings).toMatchObject([
    {
      kind: "no-failover",
      node: "n1",
      text: expect.stringContaining("web would stay down: a ban"),
    },
  ]);
  state.kind = "quorum";
  change();
  run(3);
  expect(watch.findings).toEqual([]);
});

test("a drift that a node reports is evaluated within seconds, and is a fault", () => {
  const { watch, replica, state, run } = bench();
  run(600);
  Object.assign(state, { kind: "placement", source: "machine" });
  const digest = { node: "n1", name: NODE_CHECK_ATTRIBUTE, value: "1f" };
  applyCommand(replica, 2, { kind: "attribute", requestId: "r", atMs: 2, ...digest });
  run(3);
  expect(watch.findings?.map(({ kind }) => kind)).toEqual(["failover-fault", "no-failover"]);
  expect(JSON.stringify(watch.findings?.map(({ text }) => text)).match(/a ban/g)).toHaveLength(1);
});

test("a transition that keeps producing results delays the evaluation for ten minutes", () => {
  const { context, state, change, run } = bench();
  Object.assign(context.engine, { isInTransition: true });
  run(590, change);
  expect(state.evaluations).toBe(0);
  run(20, change);
  expect(state.evaluations).toBe(1);
});

test("a fix of the configuration is evaluated at once, although the status keeps changing", () => {
  const { watch, replica, state, change, run } = bench();
  state.kind = "placement";
  run(40);
  state.kind = null;
  replica.cib = { ...replica.cib, version: { ...replica.cib.version, epoch: 99 } };
  run(4, change);
  expect(watch.findings).toEqual([]);
});

test("a deposed DC forgets its due evaluation", () => {
  const { replica, state, run } = bench();
  run(5);
  replica.view = { ...replica.view, dc: "n2" };
  run(3_600);
  replica.view = { ...replica.view, dc: "n1" };
  run(5);
  expect(state.evaluations).toBe(0);
});

test("an evaluation waits for a transition without progress, but only for five minutes", () => {
  const { context, state, run } = bench();
  Object.assign(context.engine, { isInTransition: true });
  run(299);
  expect(state.evaluations).toBe(0);
  run(2);
  expect(state.evaluations).toBe(1);
});
