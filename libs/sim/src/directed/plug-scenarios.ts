/** Plugs that show "off" for a running node. */
import { Prng } from "@quorate/core";
import { groupsOn } from "../faults/two-node-script.ts";
import type { WorldOptions } from "../world.ts";
import { type Layout, devicePlan } from "../world/fence-device-wiring.ts";
import { SlowBmc } from "../world/slow-bmc.ts";
import type { SimNode } from "../sim-node.ts";
import { Stage } from "./stage.ts";

export type PlugOptions = Partial<WorldOptions> & { readonly layout?: Layout };

/** Longer than the lag that the cluster allows for. */
export const AFTER_LAG_MS = 90_000;
export const HANG: Parameters<SimNode["pause"]>[0] = {
  lastsMs: 500_000,
  stopsClock: false,
  buffered: 0,
  readsFirst: true,
};

export class PlugStage extends Stage {
  /** The outlets of n1 on the `unused` devices are off, and feed nothing. */
  constructor(unused: readonly string[], { layout = "one", ...options }: PlugOptions = {}) {
    const plan = devicePlan({ layout, action: "off", initialNodes: [], prng: new Prng(1) });
    super({ plan, ...options }, ({ power }) => {
      for (const id of unused) power.spoil(id, "n1", { isUnused: true, isLocked: false });
    });
  }

  get hasMoved(): boolean {
    return this.nodes.some((node) => node.name !== "n1" && groupsOn(node) > 0);
  }

  hang(): void {
    this.node("n1").pause(HANG);
  }
}

/** One supply of the first level is unused, and later switched on. Only the board can fence n1. */
export function hangBehindUnusedOutlet(options: PlugOptions = {}): void {
  const stage = new PlugStage(["left"], { layout: "levels", ...options });
  stage.run(AFTER_LAG_MS);
  stage.world.power.switchByHand("left", "n1");
  // The board would otherwise be tried first, and hide the use of the other level
  stage.world.power.fail("board", "login");
  stage.hang();
  stage.forbid("g0 moves without a fencing", 10_000, () => stage.hasMoved);
  stage.world.power.heal("board");
  stage.await("the board does not fence n1", 45_000, () => stage.hasMoved);
}

/** The node's only outlet is unused, and the node hangs within a slow device's lag. */
export function hangBehindOnlyOutlet(options: PlugOptions = {}): void {
  const stage = new PlugStage(["pdu"], options);
  stage.run(3_000);
  stage.hang();
  stage.forbid("g0 moves without a fencing", AFTER_LAG_MS, () => stage.hasMoved);
}

/** The same, but the outlet has shown "on" before the cable was moved during a reboot. */
export function hangAfterMovedCable(): void {
  const stage = new PlugStage([]);
  const victim = stage.node("n1");
  stage.run(3_000);
  victim.powerOff();
  stage.world.power.spoil("pdu", "n1", { isUnused: true, isLocked: false });
  victim.powerOn();
  stage.await("n1 is not back", 10_000, () => groupsOn(victim) > 0);
  stage.run(3_000);
  stage.hang();
  stage.forbid("g0 moves without a fencing", AFTER_LAG_MS, () => stage.hasMoved);
}

/** The node's only outlet is unused, and the device refuses every reading until the node hangs. */
export function hangBehindUnreadOutlet(): void {
  const stage = new Stage({}, ({ power }) => {
    power.spoil("pdu", "n1", { isUnused: true, isLocked: false });
    power.fail("pdu", "login");
  });
  const hasMoved = (): boolean => stage.nodes.slice(1).some((node) => groupsOn(node) > 0);
  stage.node("n1").pause(HANG);
  stage.world.power.heal("pdu");
  stage.forbid("g0 moves without a fencing", AFTER_LAG_MS, hasMoved);
}

/** The node hangs after a power cycle by hand, and its device shows that cycle only afterwards. */
export function hangAfterCycleByHand(options: PlugOptions = {}): void {
  const stage = new PlugStage([], options);
  const { world } = stage;
  const victim = stage.node("n1");
  const lagMs = 20_000;
  world.power.slowDown(new SlowBmc("lags", lagMs));
  world.power.fail("pdu", "login");
  const offAtMs = world.queue.nowMs;
  world.power.unplug("n1");
  victim.powerOff();
  stage.run(8_000);
  victim.powerOn();
  stage.await("n1 is not back", 5_000, () => groupsOn(victim) > 0);
  world.power.heal("pdu");
  world.run(offAtMs + lagMs);
  stage.hang();
  stage.await("n1 is not fenced", 60_000, () => stage.hasMoved);
}
