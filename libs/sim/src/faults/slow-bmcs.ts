/** Makes the fence devices slow BMCs while a run's faults last. */
import { Prng } from "@quorate/core";
import type { World } from "../world.ts";
import { BMC_HABITS, SlowBmc } from "../world/slow-bmc.ts";

/** Mostly short, so that a node can be fenced twice before the faults end. */
const DURATIONS_MS = [1_000, 3_000, 3_000, 5_000, 5_000, 12_000, 30_000];

export function injectSlowBmcs(world: World, seed: number): void {
  const prng = new Prng(seed ^ 0xb3c_510);
  const habit = BMC_HABITS[prng.below(BMC_HABITS.length)]!;
  const lastsMs = DURATIONS_MS[prng.below(DURATIONS_MS.length)]!;
  world.note(`slow BMCs: ${habit}, ${lastsMs} ms`);
  world.power.slowDown(new SlowBmc(habit, lastsMs));
}
