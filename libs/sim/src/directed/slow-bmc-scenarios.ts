/** Reboots through slow BMCs, with the default `stonith-timeout`. */
import { Prng } from "@quorate/core";
import { fenceRequest } from "@quorate/policy-engine";
import { groupsOn } from "../faults/two-node-script.ts";
import type { SimNode } from "../sim-node.ts";
import type { WorldOptions } from "../world.ts";
import { type Layout, devicePlan } from "../world/fence-device-wiring.ts";
import { type BmcHabit, SlowBmc } from "../world/slow-bmc.ts";
import { Stage } from "./stage.ts";

type Options = Partial<WorldOptions> & { readonly layout?: Layout };

const LAG_MS = 15_000;

export class BmcStage extends Stage {
  readonly victim: SimNode = this.node("n1");

  constructor(habit: BmcHabit, lastsMs: number, { layout = "one", ...options }: Options = {}) {
    super({
      plan: devicePlan({ layout, action: "reboot", initialNodes: [], prng: new Prng(1) }),
      edit: (cib) => cib.replace('"stonith-timeout" value="5s"', '"stonith-timeout" value="60s"'),
      ...options,
    });
    this.world.power.slowDown(new SlowBmc(habit, lastsMs));
  }

  get condition(): string | undefined {
    return this.node("n2").engine?.replica.nodes.get("n1")?.condition;
  }

  /** Crashes n1, whose outlets stay on, and waits for the failover. */
  failOver(): void {
    this.victim.powerOff();
    const hasMoved = (): boolean => this.nodes.some((node) => groupsOn(node) > 0);
    this.await("g0 has not moved", 90_000, hasMoved);
  }

  awaitReturn(withinMs: number): void {
    const isBack = (): boolean => this.condition === "member" && groupsOn(this.victim) > 0;
    this.await("n1 is not back", withinMs, isBack);
  }

  /** Only the log then knows of the last `on`. */
  restartGateways(): void {
    for (const { services } of this.nodes) {
      services.kill("gateway");
      services.start("gateway");
    }
  }
}

/** The rebooted node hangs while its device still shows the "off" of that reboot. */
export function hangAfterReboot(options: Options = {}): void {
  const stage = rebootedStage(options);
  const { victim } = stage;
  const { bootId } = victim;
  victim.pause({ lastsMs: 200_000, stopsClock: false, buffered: 0, readsFirst: true });
  stage.await("n1 is not rebooted again", 150_000, () => victim.bootId !== bootId);
}

/** The rebooted node pauses for less than the tolerance, while its device still shows "off". */
export function pauseAfterReboot(options: Options = {}): void {
  const stage = rebootedStage({ ...options, pauseToleranceMs: 6_000 });
  const offs = (): number =>
    stage.world.power.commands.filter((one) => one.action === "off").length;
  const before = offs();
  stage.victim.pause({ lastsMs: 4_000, stopsClock: false, buffered: 2_000, readsFirst: true });
  stage.forbid("a stale status ends the wait for n1", 6_000, () => offs() > before);
}

/** An administrator confirms that the node is off while its device still refuses the `on`. */
export function confirmDuringRetries(options: Options = {}): void {
  const stage = new BmcStage("refuses-on", 10_000, options);
  stage.failOver();
  stage.run(4_000);
  stage.send(stage.dc, (about) => ({ kind: "fenceConfirmed", target: "n1", by: "root", ...about }));
  stage.forbid("a late on starts n1", 20_000, () => stage.victim.powered);
}

/** The node is started by hand, and fenced with `off` while its device still refuses the `on`. */
export function fenceDuringRetries(options: Options = {}): void {
  const stage = new BmcStage("refuses-on", 12_000, options);
  stage.failOver();
  stage.run(8_000);
  stage.victim.powerOn();
  stage.awaitReturn(10_000);
  const order = { action: "off", by: "root" } as const;
  stage.send(stage.dc, (about) => fenceRequest(order, { ...about, node: "n1" }));
  stage.await("n1 is not switched off", 5_000, () => !stage.victim.powered);
  stage.forbid("a late on starts n1", 25_000, () => stage.victim.powered);
}

/** The device still shows "off" after a power-on by hand. The `off` must be sent all the same. */
export function hangAfterStartByHand(): void {
  const plan = devicePlan({ layout: "one", action: "off", initialNodes: [], prng: new Prng(1) });
  const stage = new BmcStage("lags", 0, { plan });
  const { victim, world } = stage;
  stage.failOver();
  stage.run(LAG_MS);
  world.power.fail("pdu", "stale", LAG_MS);
  world.power.plugIn("n1");
  victim.powerOn();
  stage.awaitReturn(10_000);
  victim.pause({ lastsMs: 200_000, stopsClock: false, buffered: 0, readsFirst: true });
  stage.await("n1 is not switched off", 10_000, () => !victim.powered);
  stage.await("n1 is not fenced", 3 * LAG_MS, () => stage.condition === "fenced");
}

function rebootedStage(options: Options): BmcStage {
  const stage = new BmcStage("lags", LAG_MS, options);
  stage.failOver();
  stage.awaitReturn(10_000);
  stage.restartGateways();
  stage.run(1_500);
  return stage;
}
