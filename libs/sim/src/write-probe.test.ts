/** A disk that stalls only writes, while the cluster rests. */
import { expect, test } from "vitest";
import { awaitIdleMode } from "./checks/idle-mode.ts";
import { Stage } from "./directed/stage.ts";
import { QUICK_TIMING } from "./world/timing.ts";

test.each([
  { name: "the DC", isDc: true, options: { nodes: 3 } },
  { name: "the follower of two nodes", isDc: false, options: { nodes: 2, twoNodes: true } },
])("$name raises an alarm, and is not fenced", ({ isDc, options }) => {
  const timing = { ...QUICK_TIMING, deviceCheckIntervalMs: 0 };
  const stage = new Stage({ ...options, timing, idleMode: true, backgroundTasks: true });
  const { world, dc } = stage;
  stage.run(60_000);
  awaitIdleMode(world);
  const victim = isDc ? dc : stage.followers[0]!;
  const alarms = () =>
    world.recipients.received
      .filter(({ sink, event }) => sink === "everything" && event.data["cause"] === "disk")
      .map(({ event }) => event.message);
  const { applied } = dc.engine!.replica;
  const endStall = victim.disk.stall();
  stage.await("no alarm was raised", 210_000, () => alarms().length > 0);
  expect(alarms()[0]).toContain(`The data disk of ${victim.name} does not complete writes`);
  stage.run(150_000);
  expect(stage.nodes.map(({ engine }) => engine?.replica.applied)).toEqual(
    stage.nodes.map(() => applied),
  );
  expect(stage.dc.name).toBe(dc.name);
  const { length } = world.recipients.received;
  endStall();
  stage.run(30_000);
  const later = world.recipients.received.slice(length).map(({ event }) => event.type);
  expect(later).toContain("cluster.problem-ended");
});
