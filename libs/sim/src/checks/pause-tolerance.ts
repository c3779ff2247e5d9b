/**
 * Invariant 10: a slow machine is not a dead machine. A node is not declared lost or fenced because
 * of a disk stall, a total network outage, or a heartbeat gap (silence) shorter than
 * `pause-tolerance`. Such a short silence also stops none of the node's resources. A machine that
 * is really dead is still declared lost in time.
 */
import type { BootId, NodeName } from "@quorate/core";
import type { Operation } from "@quorate/executor";
import type { Command } from "@quorate/replica";
import type { Machine } from "../machine.ts";
import { type Observed, Silences } from "./heartbeat-gap-history.ts";
import { StaleStarts } from "./no-stale-start-after-pause.ts";
import { StaleSuspicions } from "./stale-suspicions.ts";
import { QUERY_WINDOW_MS, StatusQueries } from "./status-queries.ts";
import { Violation } from "./violation.ts";

const SAMPLE_MS = 100;
/**
 * Once the cluster has been undisturbed for this long after a node's fault, the fault no longer
 * justifies declaring the node lost.
 */
const SETTLED_MS = 6_000;
/**
 * If a node is declared lost more than this long after a silence or disk stall, health.ts
 * (invariant 8) checks the decision instead.
 */
const AFTERMATH_MS = 12_000;
/** `deadTimeMs` of the simulated nodes. */
const SUSPECTED_MS = 600;
/**
 * Extra time allowed for declaring a dead machine lost. It covers the power status query, the DC's
 * decision and the commit of that decision.
 */
const MARGIN_MS = 1_000;
/** Extra time allowed for electing a new DC if the dead machine was the DC. */
const ELECTION_MS = 2_500;

/** A machine that died while the cluster had no other fault. */
interface Death {
  readonly bootId: BootId;
  readonly atMs: number;
  readonly wasDc: boolean;
  /**
   * True if the machine's fence devices show it as off, that cannot date from before its boot, and
   * the DC has not reached its rate limit for status queries.
   */
  readonly isVisible: boolean;
  /** The highest `pause-tolerance` that any node has had in its CIB since the machine stopped. */
  toleranceMs: number;
}

export class Tolerance {
  readonly silences: Silences;
  readonly queries: StatusQueries = new StatusQueries();
  readonly starts: StaleStarts = new StaleStarts();
  readonly suspicions: StaleSuspicions = new StaleSuspicions();
  readonly #world: Observed;
  /**
   * Violations found in proposed commands, keyed by the command's text. A violation is reported
   * only if its command is committed.
   */
  readonly #unjustified = new Map<string, string>();
  readonly #deaths = new Map<NodeName, Death>();
  /**
   * The latest time at which each node's announced pause ends. Infinity until all nodes have
   * applied the announcement.
   */
  readonly #announcedUntilMs = new Map<NodeName, number>();

  constructor(world: Observed) {
    this.#world = world;
    this.silences = new Silences(world);
    const sample = (): void => {
      this.#sample();
      world.queue.after(SAMPLE_MS, sample);
    };
    world.queue.after(0, sample);
  }

  /** Records that an operator has sent a pause announcement, which may take effect at any time. */
  announcing(node: NodeName): void {
    this.#announcedUntilMs.set(node, Number.POSITIVE_INFINITY);
  }

  /** Records that every node has applied the pause announcement that was sent at `sentAtMs`. */
  announced({ name, bootId }: Machine, pause: { sentAtMs: number; forMs: number }): void {
    this.#announcedUntilMs.set(name, this.#world.queue.nowMs + pause.forMs);
    this.silences.of(name).announced = { bootId, untilMs: pause.sentAtMs + pause.forMs };
  }

  /** A machine may answer, and fail again, between two samples. Its deadline then starts anew. */
  resumed(node: NodeName): void {
    this.#deaths.delete(node);
  }

  /** Called when a leader proposes the command. */
  proposed(command: Command): void {
    if (command.kind !== "view" && command.kind !== "fenceStarted") return;
    this.silences.sample();
    const text = JSON.stringify(command);
    if (command.kind === "fenceStarted") {
      if (command.action !== "on") this.#judge(text, command.target, `fenced (${command.reason})`);
      return;
    }
    for (const { node, how, reason } of command.gone)
      if (how === "lost") this.#judge(text, node, `declared lost (${reason})`);
  }

  /** Called for each entry that a node applies. */
  applying(command: Command, text: string): void {
    if (command.kind !== "view" && command.kind !== "fenceStarted") return;
    const violation = this.#unjustified.get(text);
    if (violation !== undefined) throw new Violation(violation);
  }

  spawned(node: Machine, operation: Operation): void {
    this.starts.spawned(node, operation);
    if (operation.task !== "stop" || !operation.transitionKey.includes("alone-")) return;
    this.silences.sample();
    const isProtected = this.silences.of(node.name).sinceStopCauseMs >= SETTLED_MS;
    if (!isProtected || this.silences.toleranceMs.least === 0) return;
    const disturbance = this.#disturbance(node.name);
    if (disturbance === null) return;
    throw new Violation(
      `invariant 10: ${node.name} stops ${operation.resource} for lack of quorum after ${disturbance}`,
    );
  }

  #judge(text: string, node: NodeName, what: string): void {
    if (this.silences.of(node).sinceLossCauseMs < SETTLED_MS) return;
    const disturbance = this.#disturbance(node);
    if (disturbance !== null)
      this.#unjustified.set(text, `invariant 10: ${node} is ${what} after ${disturbance}`);
  }

  /** Describes the node's recent silence or disk stall, or returns null if the node had neither. */
  #disturbance(node: NodeName): string | null {
    const { silence, stalledAtMs } = this.silences.of(node);
    const sinceMs = this.#world.queue.nowMs - AFTERMATH_MS;
    if (silence === null || silence.lastAtMs < Math.max(sinceMs, stalledAtMs))
      return stalledAtMs < sinceMs ? null : "a disk stall";
    const { beganAtMs, lastAtMs, isOutage, toleranceMs, announcedUntilMs } = silence;
    const kind = announcedUntilMs > beganAtMs ? "an announced pause" : "a silence";
    const length = `${Math.round(lastAtMs - beganAtMs)} ms, with a tolerance of ${toleranceMs} ms`;
    return `${isOutage ? "a total outage" : kind} of ${length}`;
  }

  #sample(): void {
    const { names, nodes, queue } = this.#world;
    const settled = names.filter(
      (name) => queue.nowMs - this.silences.of(name).disturbedAtMs >= SETTLED_MS,
    );
    this.silences.sample();
    for (const name of names) {
      const node = nodes.get(name)!;
      const isDead = !node.powered || node.clock.isPaused;
      // One of two nodes is lost only once it is fenced: two-node-failures.ts has those deadlines
      if (isDead && settled.length === names.length && names.length > 2) this.#noteDeath(node);
    }
    for (const [name, death] of this.#deaths)
      if (this.#isAwaited(nodes.get(name)!, death)) this.#checkDeadline(name, death);
      else this.#deaths.delete(name);
  }

  #noteDeath({ name, bootId }: Machine): void {
    const { queue, power } = this.#world;
    const hasQueries = queue.nowMs - this.queries.lastAtMs(name) > QUERY_WINDOW_MS;
    const readings = this.silences.newest?.plugs.get(name) ?? [];
    const current = readings.filter((one) => one.bootId === bootId && !one.isEarly);
    const feeders = power.plan.devices.filter(({ feeds }) => feeds.includes(name));
    this.#deaths.set(name, {
      bootId,
      atMs: queue.nowMs,
      wasDc: this.silences.newest?.view.dc === name,
      isVisible: power.isUnplugged(name) && hasQueries && current.length >= feeders.length,
      toleranceMs: 0,
    });
  }

  /** True if the machine is still dead and still a member, and there is no other fault. */
  #isAwaited({ name, bootId, powered, clock }: Machine, death: Death): boolean {
    const { names, network } = this.#world;
    if (bootId !== death.bootId || (powered && !clock.isPaused)) return false;
    // The target of a drill is expected to be off
    if (this.silences.newest?.drills.current?.target === name) return false;
    if (!names.includes(name) || !network.isCalm || !network.isWhole) return false;
    if (this.silences.newest?.nodes.get(name)?.condition !== "member") return false;
    return names.every(
      (other) => other === name || this.silences.of(other).disturbedAtMs < death.atMs,
    );
  }

  #checkDeadline(name: NodeName, death: Death): void {
    const { queue, power, kernelLogs } = this.#world;
    death.toleranceMs = Math.max(death.toleranceMs, this.silences.toleranceMs.most);
    const deadMs = Math.round(queue.nowMs - death.atMs);
    const earliestMs = SUSPECTED_MS + (death.wasDc ? ELECTION_MS : 0);
    if (deadMs <= earliestMs + MARGIN_MS) return;
    if (death.isVisible && !power.hasEverFailed)
      throw new Violation(
        `invariant 10: the fence device shows ${name} as off, and it is not lost after ${deadMs} ms`,
      );
    if (kernelLogs.crashedBoots.has(death.bootId))
      throw new Violation(
        `invariant 10: ${name} has reported a crash, and is not lost after ${deadMs} ms`,
      );
    const fromMs = Math.max(death.atMs, this.#announcedUntilMs.get(name) ?? 0);
    if (queue.nowMs <= fromMs + Math.max(death.toleranceMs, earliestMs) + MARGIN_MS) return;
    throw new Violation(
      `invariant 10: ${name} is frozen, and not lost after ${deadMs} ms, with a tolerance of ${death.toleranceMs} ms`,
    );
  }
}
