/**
 * Injects faults that make a machine look dead, and real failures for contrast: pauses, disk
 * stalls, total network outages, power losses and wrong power status. These faults use a separate
 * PRNG.
 */
import { Prng } from "@quorate/core";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import { STATUS_FAULTS } from "../world/fence-devices.ts";
import { Operator } from "./operator.ts";
import type { Profile } from "./profile.ts";

const LONGEST_MS = 25_000;
/**
 * The maximum time between the first and the last switch port coming back after an outage. It is
 * less than `initialDeadTimeMs`.
 */
const PORTS_APART_MS = 5_000;
/**
 * No disturbance is injected for this long at the start of a run, because the checkers skip a
 * cluster that has only just started.
 */
const QUIET_MS = 5_000;
const WATCH_MS = 4;
const WATCHES_MAX = 250;

export function disturb(
  world: World,
  { seed, profile, lastsMs }: { seed: number; profile: Profile; lastsMs: number },
): void {
  const prng = new Prng(seed ^ 0x9a_05e);
  const faults = new Disturbances(world, prng);
  const times = (count: number, act: () => void): void => {
    for (let i = 0; i < count; i++)
      world.queue.after(QUIET_MS + prng.below(lastsMs - QUIET_MS), act);
  };
  if (prng.below(6) === 0) times(1 + prng.below(2), () => faults.operator.changeTolerance());
  if (profile === "pauses") times(1 + prng.below(4), () => faults.pause());
  if (profile === "stalls") times(1 + prng.below(2), () => faults.stallDisks());
  if (profile === "outage") times(1 + prng.below(2), () => faults.cutNetwork());
  if (["pauses", "stalls", "outage"].includes(profile)) times(prng.below(2), () => faults.any());
  if (profile === "mixed") times(prng.below(4), () => faults.any());
  if (profile === "watchdog") times(prng.below(2), () => faults.pause());
  if (profile === "pauses") times(prng.below(2), () => faults.pauseDcInMidMove());
  if (profile === "pauses") times(prng.below(4) === 0 ? 1 : 0, () => faults.refuseLogins());
  if (profile !== "suspects") return;
  times(prng.below(2), () => faults.loseOneAndPauseAnother());
  times(prng.below(2) * (1 + prng.below(2)), () => faults.misreportStatus());
  times(prng.below(3) === 0 ? 1 : 0, () => faults.refuseLogins());
  times(1 + prng.below(3), () => faults.killMachine());
}

class Disturbances {
  readonly operator: Operator;
  readonly #world: World;
  readonly #prng: Prng;

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
    this.operator = new Operator(world, prng);
  }

  any(): void {
    const faults = [
      () => this.pause(),
      () => this.pause(),
      () => this.stallDisks(),
      () => this.cutNetwork(),
      () => this.killMachine(),
      () => this.misreportStatus(),
    ];
    faults[this.#prng.below(faults.length)]!();
  }

  /** Pauses one machine, with or without an announcement, or all machines together. */
  pause(): void {
    const prng = this.#prng;
    const node = this.#victim();
    const kind = prng.below(8);
    if (kind === 0) {
      const forMs = 4_000 + prng.below(12_000);
      const lastsMs = 1_000 + prng.below(forMs);
      return this.operator.announcePause(node, forMs, () => this.#pause(node, lastsMs));
    }
    const lastsMs = this.#silenceMs(15_000);
    for (const paused of kind === 1 ? this.#machines() : [node]) this.#pause(paused, lastsMs);
    this.#work(node, lastsMs);
    if (prng.below(10) === 0) this.#world.queue.after(prng.below(lastsMs), () => this.#cut(node));
  }

  /**
   * Pauses the DC just as it starts a resource group on its own node, and then moves the group to
   * another node.
   */
  pauseDcInMidMove(): void {
    const { queue } = this.#world;
    const machines = this.#machines();
    const dc = machines.find(({ engine }) => engine?.raftStatus.role === "leader");
    if (dc === undefined) return;
    const isStarting = (): boolean =>
      ["g0-ip", "g1-ip", "g2-ip"].some((id) => dc.runningOn(id) !== null && !dc.active.has(id));
    const watch = (left: number): void => {
      if (isStarting()) this.#pause(dc, this.#silenceMs(15_000));
      else if (left > 0) queue.after(WATCH_MS, () => watch(left - 1));
    };
    this.#move(dc);
    watch(WATCHES_MAX);
  }

  /**
   * Makes one machine fail and pauses a second machine. The paused machine may be the fencing
   * gateway for the failed machine, or may need the same fence device.
   */
  loseOneAndPauseAnother(): void {
    const machines = this.#machines();
    const lost = machines[this.#prng.below(machines.length)]!;
    const others = machines.filter((node) => node !== lost);
    const gateways = others.filter(({ active }) => [...active].some((id) => !/^g\d/.test(id)));
    const candidates = gateways.length > 0 ? gateways : others;
    const other = candidates[this.#prng.below(candidates.length)]!;
    const isFrozen = this.#prng.below(3) > 0;
    const lostAfterMs = isFrozen ? this.#world.pauseToleranceMs + 200 : 600;
    if (isFrozen) this.#pause(lost, 15_000);
    else this.#cut(lost);
    const afterMs = lostAfterMs - this.#prng.below(600);
    this.#world.queue.after(afterMs, () => this.#pause(other, this.#silenceMs(15_000)));
  }

  /** Stalls the disk of one node, or of all nodes. */
  stallDisks(): void {
    const world = this.#world;
    const node = this.#victim();
    const nodes = this.#prng.below(3) === 0 ? this.#machines() : [node];
    const lastsMs = 500 + this.#prng.below(LONGEST_MS - 500);
    world.note(`the disk of ${nodes.map(({ name }) => name).join(" ")} stalls for ${lastsMs} ms`);
    for (const { disk } of nodes) world.queue.after(lastsMs, disk.stall());
    this.#work(node, lastsMs);
  }

  /**
   * Simulates a total outage of the network switch. The switch ports come back together, or one by
   * one.
   */
  cutNetwork(): void {
    const { network, nodes } = this.#world;
    if (network.outageMs > 0) return;
    const lastsMs = this.#silenceMs(LONGEST_MS);
    const apartMs = this.#prng.below(3) === 0 ? 1 : 1 + this.#prng.below(PORTS_APART_MS);
    const ports = new Map([...nodes.keys()].map((name) => [name, this.#prng.below(apartMs)]));
    const delays = [...ports].map(([name, delayMs]) => `${name} +${delayMs}`).join(", ");
    this.#world.note(`the network is down for ${lastsMs} ms (ports: ${delays})`);
    network.beginOutage(lastsMs, ports);
    this.#work(this.#victim(), lastsMs);
  }

  /** Cuts a machine's power, or freezes it with its power on. */
  killMachine(): void {
    const node = this.#victim();
    if (this.#prng.below(3) === 0) this.#pause(node, 12_000 + this.#prng.below(3_000));
    else this.#cut(node);
  }

  /**
   * Makes a device answer status queries slowly or wrongly, and silences a node so that the DC
   * queries the device.
   */
  misreportStatus(): void {
    const { power, queue } = this.#world;
    const fault = STATUS_FAULTS[this.#prng.below(STATUS_FAULTS.length)]!;
    const lastsMs = 3_000 + this.#prng.below(12_000);
    const { devices } = power.plan;
    const failing =
      this.#prng.below(3) > 0 ? devices : [devices[this.#prng.below(devices.length)]!];
    this.#world.note(
      `fence device ${failing.map(({ id }) => id).join(" ")}: ${fault}, ${lastsMs} ms`,
    );
    for (const { id } of failing) {
      power.statusFaults.set(id, fault);
      queue.after(lastsMs, () => power.statusFaults.delete(id));
    }
    const node = this.#victim();
    if (fault === "false-off" || this.#prng.below(3) === 0)
      this.#pause(node, this.#silenceMs(15_000));
    else this.#cut(node);
  }

  /** Makes fence devices refuse logins for long enough that their monitor operations fail. */
  refuseLogins(): void {
    const { power, queue } = this.#world;
    const lastsMs = 3_000 + this.#prng.below(12_000);
    this.#world.note(`all fence devices refuse logins for ${lastsMs} ms`);
    for (const { id } of power.plan.devices) {
      power.fail(id, "login");
      queue.after(lastsMs, () => power.heal(id));
    }
  }

  #pause(node: SimNode, lastsMs: number): void {
    const prng = this.#prng;
    const stopsClock = prng.below(2) === 0;
    const buffered = [0, 20 + prng.below(200), 2_000, 2_000][prng.below(4)]!;
    node.pause({ lastsMs, stopsClock, buffered, readsFirst: prng.below(2) === 0 });
  }

  /** Cuts the node's power, usually in a way that the fence device reports as off. */
  #cut(node: SimNode): void {
    const world = this.#world;
    const lastsMs = 1_000 + this.#prng.below(14_000);
    const isVisible = this.#prng.below(3) > 0;
    world.note(`${node.name} loses power ${isVisible ? "at its outlets " : ""}for ${lastsMs} ms`);
    if (isVisible) world.power.unplug(node.name);
    node.powerOff();
    world.queue.after(lastsMs, () => node.powerOn());
  }

  /** Gives the cluster work during a disturbance, often immediately and on the disturbed node. */
  #work(disturbed: SimNode, lastsMs: number): void {
    const prng = this.#prng;
    for (let left = prng.below(4); left > 0; left--) {
      const node = prng.below(2) === 0 ? disturbed : this.#victim();
      const act = prng.below(3) === 0 ? () => this.#kill(node) : () => this.#move(node);
      this.#world.queue.after(prng.below(prng.below(2) === 0 ? 100 : lastsMs), act);
    }
  }

  #move({ name }: SimNode): void {
    this.operator.moveGroupTo(name);
  }

  #kill(node: SimNode): void {
    const resource = [...node.active].find((id) => /^g\d/.test(id));
    if (resource === undefined) return;
    this.#world.note(`${resource} dies on ${node.name}`);
    node.kill(resource);
  }

  /**
   * Picks how long a node stays silent. If `pause-tolerance` is set, most silences are shorter than
   * the tolerance.
   */
  #silenceMs(longestMs: number): number {
    const isShort = this.#prng.below(3) > 0;
    const mostMs = isShort ? this.#world.pauseToleranceMs || 3_000 : longestMs;
    return 100 + this.#prng.below(mostMs - 100);
  }

  #machines(): readonly SimNode[] {
    return this.#world.names.map((name) => this.#world.nodes.get(name)!);
  }

  /** Picks a node, with a bias towards the leader. */
  #victim(): SimNode {
    const machines = this.#machines();
    const leader = machines.find(({ engine }) => engine?.raftStatus.role === "leader");
    const any = machines[this.#prng.below(machines.length)]!;
    return this.#prng.below(3) === 0 ? (leader ?? any) : any;
  }
}
