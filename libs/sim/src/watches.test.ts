/** Tests that watch events speed up a recovery, and that false events are harmless. */
import { expect, test } from "vitest";
import { awaitIdleMode } from "./checks/idle-mode.ts";
import { Stage } from "./directed/stage.ts";
import { runScenario } from "./scenario.ts";
import { QUICK_TIMING } from "./world/timing.ts";

const RESOURCE = "g0-fs";

function watchedCluster(): { stage: Stage; tasks: string[] } {
  const timing = { ...QUICK_TIMING, monitorIntervalMs: 600_000 };
  const stage = new Stage({ watches: true, idleMode: true, timing });
  const tasks: string[] = [];
  stage.world.agentFault = ({ task }) => {
    tasks.push(task);
    return null;
  };
  awaitIdleMode(stage.world);
  return { stage, tasks };
}

test("an idle cluster restarts a crashed resource within a second", () => {
  const { stage } = watchedCluster();
  const node = stage.node("n1");
  node.kill(RESOURCE);
  stage.await("it is still down", 1_000, () => node.agents.active.has(RESOURCE));
  expect(JSON.stringify(stage.dc.engine!.replica.cib)).toMatch(/process \d+ exited/);
});

test("false events run monitors, and nothing else", () => {
  const { stage, tasks } = watchedCluster();
  stage.run(60_000);
  expect(new Set(tasks)).toEqual(new Set(["monitor"]));
});

test.each([1, 2, 3])("the invariants hold with watches and slow agents, seed %i", (seed) => {
  expect(runScenario({ seed, profile: "slow", watches: true }).violation).toBeNull();
});

test("a monitor that waits for its watch during a claim runs under the new authority", () => {
  expect(runScenario({ seed: 86_004, profile: "mixed", watches: true }).violation).toBeNull();
});
