/**
 * The failures that a cluster of two must survive, injected one at a time into a healthy cluster.
 * Each has an expected outcome (invariant 12), which random faults could not have.
 */
import type { Prng } from "@quorate/core";
import { RACE_DELAY_MS } from "@quorate/policy-engine";
import { Violation } from "../checks/violation.ts";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import { FAILOVER_MS, RECOVERY_MS, SETTLE_MS, TwoNodeScript, groupsOn } from "./two-node-script.ts";

type Failure = (victim: SimNode, survivor: SimNode) => void;

export function injectTwoNodeFailures(world: World, prng: Prng): void {
  const script = new TwoNodeFailures(world, prng);
  for (let left = 1 + prng.below(2); left > 0; left--) script.injectOne();
}

class TwoNodeFailures {
  readonly #world: World;
  readonly #prng: Prng;
  readonly #script: TwoNodeScript;
  readonly #nodes: readonly SimNode[];

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
    this.#script = new TwoNodeScript(world);
    this.#nodes = [...world.nodes.values()];
  }

  injectOne(): void {
    const failures: readonly Failure[] = [
      (victim, survivor) => this.#cutPower(victim, survivor),
      (victim, survivor) => this.#pauseBriefly(victim, survivor),
      (victim, survivor) => this.#rebootCleanly(victim, survivor),
      (victim, survivor) => this.#bootStaleNodeFirst(victim, survivor),
      (victim, survivor) => this.#failDevices(victim, survivor),
      (victim, survivor) => this.#fenceOnRequest(victim, survivor),
      (victim, survivor) => this.#restoreSoleVoter(victim, survivor),
      () => this.#split(),
    ];
    this.#script.awaitReady();
    const first = this.#prng.below(2);
    failures[this.#prng.below(failures.length)]!(this.#nodes[first]!, this.#nodes[1 - first]!);
    this.#world.network.heal();
    for (const node of this.#nodes) node.powerOn();
  }

  /** The device shows that the victim is off, so the survivor does not wait. */
  #cutPower(victim: SimNode, survivor: SimNode): void {
    const world = this.#world;
    world.note(`${victim.name} loses power at its outlets`);
    const keeps = this.#script.keepsRunning(survivor);
    // Status queries are rate-limited, and a failing device has used them up
    const isImmediate = !world.hasSbd && !world.power.hasEverFailed;
    world.power.unplug(victim.name);
    victim.unplugged = true;
    victim.powerOff();
    this.#script.awaitAllOn(
      survivor,
      isImmediate ? FAILOVER_MS : this.#script.longestWaitMs,
      keeps,
    );
    victim.unplugged = false;
  }

  #pauseBriefly(victim: SimNode, survivor: SimNode): void {
    const lastsMs = Math.max(this.#world.pauseToleranceMs - 600, 200);
    const checks = [this.#script.keepsRunning(victim), this.#script.keepsRunning(survivor)];
    // A watchdog would reset the paused machine
    if (this.#world.watchdogs) return;
    victim.pause({ lastsMs, stopsClock: false, buffered: 2_000, readsFirst: true });
    this.#script.run(lastsMs + SETTLE_MS, () => checks.forEach((check) => check()));
  }

  /** The node with more resources survives, and the loser does not fence back after its boot. */
  #split(): void {
    const world = this.#world;
    const [winner, loser] = this.#script.byStake;
    world.note("the link is cut");
    const keeps = this.#script.keepsRunning(winner);
    world.network.part(new Set([winner.name]), world.names);
    this.#script.awaitAllOn(winner, this.#script.longestWaitMs - RACE_DELAY_MS, keeps);
    loser.powerOn();
    this.#script.run(this.#script.longestWaitMs, keeps);
  }

  #rebootCleanly(victim: SimNode, survivor: SimNode): void {
    const keeps = this.#script.keepsRunning(survivor);
    const fences = survivor.engine!.replica.fences.length;
    this.#script.leave(victim);
    victim.powerOff();
    this.#script.awaitAllOn(survivor, FAILOVER_MS, keeps);
    this.#script.run(SETTLE_MS, keeps);
    const isFenced = survivor.engine!.replica.fences.length > fences;
    if (isFenced) throw new Violation(`invariant 12: ${victim.name} left cleanly, and was fenced`);
  }

  /** The stale node waits, and the survivor of the failover continues alone after a reboot. */
  #bootStaleNodeFirst(victim: SimNode, survivor: SimNode): void {
    const world = this.#world;
    this.#cutPower(victim, survivor);
    world.note(`${survivor.name} loses power too, and ${victim.name} boots first`);
    survivor.powerOff();
    victim.powerOn();
    this.#script.run(RECOVERY_MS, () => this.#script.runsNothing(victim));
    victim.powerOff();
    survivor.powerOn();
    this.#script.awaitAllOn(survivor, RECOVERY_MS);
  }

  /** Nothing moves until a device works again, or an administrator confirms the fencing. */
  #failDevices(victim: SimNode, survivor: SimNode): void {
    const world = this.#world;
    if (world.hasSbd) return;
    world.note(`all fence devices refuse logins, and ${victim.name} dies`);
    const keeps = this.#script.keepsRunning(survivor);
    const before = groupsOn(survivor);
    for (const { id } of world.power.plan.devices) world.power.fail(id, "login");
    victim.unplugged = true;
    victim.powerOff();
    this.#script.run(this.#script.longestWaitMs, keeps);
    if (groupsOn(survivor) > before)
      throw new Violation(`invariant 3: resources moved although ${victim.name} was not fenced`);
    const isConfirmed = this.#prng.below(2) === 0;
    if (isConfirmed)
      this.#script.send(survivor, { kind: "fenceConfirmed", target: victim.name, by: "root" });
    else world.power.healAll();
    this.#script.awaitAllOn(survivor, isConfirmed ? FAILOVER_MS : 2 * RECOVERY_MS, keeps);
    world.power.healAll();
    victim.unplugged = false;
  }

  /** `quorate fence NODE` takes no longer than a failover, even if the node is the DC. */
  #fenceOnRequest(victim: SimNode, survivor: SimNode): void {
    const keeps = this.#script.keepsRunning(survivor);
    const { bootId } = victim;
    const isFenced = (): boolean => {
      const record = survivor.engine!.replica.nodes.get(victim.name)!;
      return record.condition === "fenced" || record.bootId !== bootId;
    };
    this.#world.note(`an administrator fences ${victim.name}`);
    // A machine that reboots has power again long before it sends heartbeats
    const { statusFaults, plan } = this.#world.power;
    if (plan.layout === "one") statusFaults.set("pdu", "false-on");
    // The DC hands over, and is then cut off before its successor can take its vote
    const { network, names, power } = this.#world;
    const { onCommand } = power;
    if (plan.layout === "one" && victim.engine!.raftStatus.role === "leader")
      power.onCommand = (command) => {
        onCommand(command);
        network.part(new Set([victim.name]), names);
      };
    this.#world.expectFencing(victim.name);
    this.#script.send(survivor, {
      kind: "attribute",
      node: victim.name,
      name: "terminate",
      value: "true",
    });
    this.#script.await(
      `${victim.name} is not fenced`,
      this.#world.hasSbd ? 2 * (RECOVERY_MS + this.#world.extraWaitMs) : FAILOVER_MS,
      isFenced,
      keeps,
    );
    power.onCommand = onCommand;
    network.heal();
    statusFaults.clear();
  }

  /**
   * Restores a copy of a node's disk from a time when it was the sole voter, while its peer is the
   * sole voter. A backup is restored behind a cut link. A machine snapshot can be detected only
   * through the peer, so the link stays up.
   */
  #restoreSoleVoter(victim: SimNode, survivor: SimNode): void {
    const world = this.#world;
    const isBackup = this.#prng.below(2) === 0;
    this.#rebootCleanly(survivor, victim);
    const copy = victim.disk.copy(isBackup);
    survivor.powerOn();
    this.#script.awaitReady();
    this.#rebootCleanly(victim, survivor);
    world.note(`${victim.name} is restored from a ${isBackup ? "backup" : "snapshot"}`);
    victim.swapDisk(copy);
    world.network.part(new Set([victim.name]), world.names);
    victim.powerOn();
    this.#script.run(isBackup ? 15_000 : 3_000, () => this.#script.runsNothing(victim));
  }
}
