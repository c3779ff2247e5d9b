/**
 * Failures of a cluster of two that coincide, or that need exact timing, so that random faults
 * would hardly ever produce them. Each has an expected outcome (invariant 12).
 */
import type { Prng } from "@quorate/core";
import { RACE_DELAY_MS } from "@quorate/policy-engine";
import { hasFenceIntent } from "@quorate/replica";
import { Violation } from "../checks/violation.ts";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import { RECOVERY_MS, SETTLE_MS, TwoNodeScript } from "./two-node-script.ts";

const OUTAGE_MS = { least: 2_000, more: 80_000 };
const OUTAGE_STEP_MS = 250;
/** A shorter outage can fall between two status queries. Either node may then win the race. */
const NOTICED_OUTAGE_MS = 9_000;
/** The ports of a switch return up to this long after the fence devices. */
const STAGGER_MS = 5_000;
/** A node needs this long to notice that a device has wrongly reported its peer as off. */
const CONTRADICTION_MS = 3_000;
const WRITE_MS = 100;

/** Lets a call to an unreachable device outlast the race delay, as the default timeout does. */
export function withLongFenceTimeout(cib: string): string {
  return cib.replace(/(name="stonith-timeout" value=)"\w+"/, '$1"20s"');
}

export function injectTwoNodeRace(world: World, prng: Prng): void {
  const races = new TwoNodeRaces(world, prng);
  const all = [
    () => races.failSwitch(),
    () => races.failSwitch(),
    () => races.failSwitch(),
    () => races.miswire(),
    () => races.cutBeforeCommit(),
    () => races.cutBeforeMark(),
  ];
  new TwoNodeScript(world).awaitReady();
  all[prng.below(all.length)]!();
  world.network.heal();
  for (const node of world.nodes.values()) node.powerOn();
}

class TwoNodeRaces {
  readonly #world: World;
  readonly #prng: Prng;
  readonly #script: TwoNodeScript;

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
    this.#script = new TwoNodeScript(world);
  }

  /**
   * The nodes lose each other, and then the fence devices. When the devices return, the node with
   * more at stake survives: alone if the link stays cut, and otherwise with or without its peer.
   */
  failSwitch(): void {
    const [world, prng, script] = [this.#world, this.#prng, this.#script];
    const [winner, loser] = script.byStake;
    const keeps = script.keepsRunning(winner);
    this.#cutLink();
    // The devices may still answer the first status queries
    const workingMs = prng.below(2) * prng.below(world.pauseToleranceMs + 1);
    script.run(workingMs, keeps);
    const fault = (["stall", "unreachable", "login"] as const)[prng.below(3)]!;
    world.note(`the fence devices fail: ${fault}`);
    if (fault === "stall") world.power.stall();
    else for (const { id } of world.power.plan.devices) world.power.fail(id, fault);
    const drawnMs = OUTAGE_MS.least + prng.below(OUTAGE_MS.more);
    const endMs = world.queue.nowMs + Math.max(drawnMs, workingMs > 0 ? NOTICED_OUTAGE_MS : 0);
    // The worst moment for their return is while the wrong node is fencing
    while (world.queue.nowMs < endMs && loser.engine?.twoNodes?.phase !== "fencing")
      script.run(OUTAGE_STEP_MS, keeps);
    world.note("the fence devices work again");
    world.power.healAll();
    if (prng.below(2) === 0) return this.#expectSoleSurvivor(winner, loser, keeps);
    script.run(prng.below(2) * prng.below(STAGGER_MS), keeps);
    world.note("the link works again");
    world.network.heal();
    const isOver = (): boolean =>
      ["ready", "sole-voter"].includes(winner.engine?.twoNodes?.phase ?? "");
    script.await(`${winner.name} does not continue`, 2 * RECOVERY_MS, isOver, keeps);
    script.run(SETTLE_MS, keeps);
  }

  /**
   * The devices report a running node as off, which its heartbeats disprove. The other node's
   * policy-engine then restarts, and the link is cut again: that report must not count.
   */
  miswire(): void {
    const [world, script] = [this.#world, this.#script];
    const { power } = world;
    const [winner, loser] = script.byStake;
    const isNoticed = this.#prng.below(2) === 0;
    const phase = (): string => winner.engine?.twoNodes?.phase ?? "";
    world.note(`${loser.name} is not plugged into its outlets`);
    power.miswired.add(loser.name);
    // Slow devices let the heartbeats resume before the result arrives
    for (const { id } of power.plan.devices) power.fail(id, "slow");
    this.#cutLink();
    script.await("nothing is fenced", script.longestWaitMs, () => phase() === "fencing");
    world.network.heal();
    const hasResult = (): boolean =>
      winner.disk.fencing.ledger.some(({ reply }) => reply?.outcome === "succeeded");
    script.await("no device reports off", script.fencingEndMs, hasResult);
    if (isNoticed) script.await("the report counts", RECOVERY_MS, () => phase() !== "fencing");
    // The phase changes just before the finding is written to disk, so allow for that write
    script.run(isNoticed ? WRITE_MS : CONTRADICTION_MS / 2, () => {});
    world.note(`the policy-engine of ${winner.name} restarts`);
    winner.services.kill("policy-engine");
    winner.services.start("policy-engine");
    script.await("a device is busy", script.fencingEndMs, () => !winner.disk.isFencing(loser.name));
    power.healAll();
    script.awaitReady();
    power.plugIn(loser.name);
    // A device that has not been found out would mislead the node again, so repair its wiring
    if (!isNoticed || power.plan.layout === "levels") power.miswired.clear();
    // Keep the other node from fencing, so that the outcome depends on the misled node alone
    power.hung.add(winner.name);
    const { bootId } = loser;
    this.#cutLink();
    script.run(script.longestWaitMs, () => {
      if (phase() === "sole-voter" && loser.powered && loser.bootId === bootId)
        throw new Violation(`invariant 12: ${winner.name} continues beside ${loser.name}`);
    });
    power.hung.clear();
    power.miswired.clear();
  }

  /** The follower holds its own fence intent, but never learns that the entry is committed. */
  cutBeforeCommit(): void {
    const [leader, follower] = this.#byRole();
    const boot = { node: follower.name, bootId: follower.bootId };
    this.#world.note(`an administrator fences ${follower.name}`);
    this.#world.expectFencing(follower.name);
    const request = { node: follower.name, name: "terminate", value: "true" };
    this.#script.send(leader, { kind: "attribute", ...request });
    this.#cutWhen(() => hasFenceIntent(leader.engine!.replica, boot), leader, follower);
  }

  /** A node leaves and rejoins without a reboot. It regains its vote, but not yet its mark. */
  cutBeforeMark(): void {
    const [leader, follower] = this.#byRole();
    this.#script.leave(follower);
    this.#world.note(`${follower.name} is started`);
    const request = { node: follower.name, name: "shutdown", value: null };
    this.#script.send(leader, { kind: "attribute", ...request });
    this.#cutWhen(() => follower.engine!.electorate.voters.length === 2, leader, follower);
  }

  /**
   * Cuts the link at the very event that makes `isDue` true. `barred` must not fence `survivor`,
   * although its own outlets hang for long enough.
   */
  #cutWhen(isDue: () => boolean, survivor: SimNode, barred: SimNode): void {
    const { queue, power } = this.#world;
    // A resource may be on its way back to a node that has just rejoined
    const keeps = this.#script.survives(survivor);
    power.hung.add(barred.name);
    for (const endMs = queue.nowMs + RECOVERY_MS; !isDue();)
      if (!queue.next(endMs)) throw new Violation("invariant 12: the request has no effect");
    this.#cutLink();
    this.#script.run(this.#script.longestWaitMs + RACE_DELAY_MS, keeps);
    power.hung.clear();
    this.#script.awaitAllOn(survivor, 3 * RECOVERY_MS, keeps);
  }

  #expectSoleSurvivor(winner: SimNode, loser: SimNode, keeps: () => void): void {
    this.#script.awaitAllOn(winner, 2 * RECOVERY_MS, keeps);
    this.#script.run(SETTLE_MS, () => {
      keeps();
      this.#script.runsNothing(loser);
    });
  }

  #cutLink(): void {
    const { network, names } = this.#world;
    this.#world.note("the link is cut");
    network.part(new Set([names[0]!]), names);
  }

  #byRole(): readonly [leader: SimNode, follower: SimNode] {
    const [one, other] = this.#script.byStake;
    return one.engine!.raftStatus.role === "leader" ? [one, other] : [other, one];
  }
}
