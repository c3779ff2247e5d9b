/**
 * The disturbances of the endurance test that simulates a year of operation: faults that occur
 * without any administrator's action.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Prng } from "@quorate/core";
import { blockPortsFor, hogCpuDuring, losePacketsDuring } from "../disturbances/disturb.ts";
import { beginTrial, harmlessChange } from "../disturbances/trial.ts";
import {
  installAdjustableClock,
  removeAdjustableClock,
  setClockOffset,
} from "../disturbances/wall-clock-jump.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { type ActionContext, RESTART, waitForPower } from "./actions.ts";
import type { Disturbance } from "./plan.ts";

/** The `pause-tolerance` of the cluster in the simulated year. */
export const TOLERANCE_MS = 10_000;
const SHORT_MS = { min: 500, max: 8_000 };
const LONG_MS = { min: 12_000, max: 30_000 };
/** After a long outage, the switch ports come back up at different times within this range. */
const STAGGER_MS = { min: 0, max: 5_000 };
/**
 * The extra client outage that is allowed for TCP retransmissions. A lost SYN costs the client a
 * second, and several SYNs may be lost in a row.
 */
const RETRANSMISSIONS_MS = 3_000;
const HOUR_S = 3_600;

export interface Impact {
  /** The client outage that the disturbance itself causes. */
  readonly outageMs: number;
  /** True if the resource group is allowed to restart as a result of the disturbance. */
  readonly mayRestart: boolean;
  /** The running machine that may be fenced once. Default: none. */
  readonly mayFence?: string;
  /** Fencings, restarts and other reactions that should not have happened. */
  readonly harm: readonly string[];
}

export interface DisturbanceContext extends ActionContext {
  /** True if `machine` runs the group. */
  readonly isServing: boolean;
}

export const DISTURBANCES: Readonly<
  Record<Disturbance, (context: DisturbanceContext) => Promise<Impact>>
> = {
  pause({ cluster, machine, prng, isServing }) {
    const ms = draw(prng, SHORT_MS);
    return rideOut(cluster, isServing ? ms : 0, () => machine.pauseDuring(() => sleep(ms)));
  },

  async "switch outage"({ cluster, machine, other, prng, isServing }) {
    const nodes = [...cluster.machines.keys()];
    const isLong = prng.below(3) === 0;
    const ms = draw(prng, isLong ? LONG_MS : SHORT_MS);
    const ports = Object.fromEntries(
      nodes.map((node) => [node, ms + (isLong ? draw(prng, STAGGER_MS) : 0)]),
    );
    if (!isLong) return rideOut(cluster, ms, () => blockPortsFor(ports));
    await blockPortsFor(ports);
    const impact = { outageMs: Math.max(...Object.values(ports)), mayRestart: true, harm: [] };
    // One of two nodes cannot tell a port that is still down from a dead peer. The node that runs
    // the group must win
    const idle = isServing ? other : machine;
    return nodes.length === 2 ? { ...impact, mayFence: idle.name } : impact;
  },

  "disk stall": ({ cluster, machine, other, prng }) =>
    rideOut(cluster, 0, async () => {
      let change: Promise<unknown> = Promise.resolve();
      await machine.stallDiskDuring(async () => {
        // Change the CIB to force a disk write. The command may fail if the DC steps down.
        change = other.run(harmlessChange());
        await sleep(draw(prng, LONG_MS));
      });
      await change;
    }),

  "CPU hog": ({ cluster, machine, prng }) =>
    rideOut(cluster, 0, () => hogCpuDuring(machine, () => sleep(draw(prng, LONG_MS)))),

  "packet loss": ({ cluster, prng }) =>
    rideOut(cluster, RETRANSMISSIONS_MS, () =>
      losePacketsDuring([...cluster.machines.keys()], 5, () => sleep(draw(prng, LONG_MS))),
    ),

  async "clock jump"({ cluster, machine, prng }) {
    await installAdjustableClock(machine);
    await machine.must(RESTART);
    await cluster.settled();
    const impact = await rideOut(cluster, 0, async () => {
      for (const offsetS of [prng.below(2) === 0 ? HOUR_S : -HOUR_S, 0]) {
        await setClockOffset(machine, offsetS);
        await sleep(LONG_MS.min);
      }
    });
    await removeAdjustableClock(machine);
    await machine.must(RESTART);
    return impact;
  },

  /** A machine loses power while the fence device is failing. */
  async "failing fence device"({ cluster, machine, prng, isServing }) {
    const ms = draw(prng, LONG_MS);
    await cluster.power.failDuring(async () => {
      await machine.powerCut();
      await sleep(ms);
    });
    await waitForPower(machine);
    return { outageMs: isServing ? ms : 0, mayRestart: isServing, harm: [] };
  },
};

/** Runs a disturbance that must not cause any process to restart. */
async function rideOut(
  cluster: ObservedCluster,
  outageMs: number,
  disturb: () => Promise<void>,
): Promise<Impact> {
  const trial = await beginTrial(cluster);
  await disturb();
  return { outageMs, mayRestart: false, harm: await trial.harm() };
}

function draw(prng: Prng, { min, max }: { readonly min: number; readonly max: number }): number {
  return min + prng.below(max - min + 1);
}
