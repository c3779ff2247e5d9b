/**
 * The loop of the membership service: beats and time go into the core, and its effects to the links
 * and to the other services of the node. Each input is handled to its end at once, so that no queue
 * stands between a beat and its effects. Read next: membership.ts.
 */
import {
  type KnownRoster,
  type Log,
  type MonotonicMs,
  type NodeName,
  type Timers,
  WakeTimer,
} from "@quorate/core";
import type { Membership } from "./membership.ts";
import type {
  Beat,
  LinkName,
  MembershipEffect,
  MembershipInput,
  MembershipReport,
} from "./types.ts";

export interface MembershipPorts {
  readonly timers: Timers;
  readonly log: Log;
  readonly sendBeat: (effect: Extract<MembershipEffect, { readonly kind: "sendBeat" }>) => void;
  /** To the other services of this node. */
  readonly report: (report: MembershipReport) => void;
  /**
   * Reads what the policy-engine of this node says of the voters; the roster is in its store. Null:
   * nothing was told yet, or it cannot be read now.
   */
  readonly readRoster: (onRead: (roster: KnownRoster | null) => void) => void;
  /** Called before each tick: what else is to be done now and then need not wake the thread. */
  readonly onTick?: () => void;
}

type Part = Extract<MembershipInput, { readonly kind: "progress" }>["part"];
/** An input without its time. */
type Bare<I> = I extends MembershipInput ? Omit<I, "nowMs"> : never;

const ROSTER_MS = 250;

export class MembershipLoop {
  readonly #core: Membership;
  readonly #ports: MembershipPorts;
  /**
   * Null: not known. No report leaves before it is: silence for a moment costs nothing, "no quorum"
   * stops resources.
   */
  #roster: KnownRoster | null;
  #isReading = false;
  #nextRosterMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #hasReported = false;
  readonly #timer: WakeTimer;

  /** `known`: of the voters at the start. */
  constructor(core: Membership, ports: MembershipPorts, known: KnownRoster | null) {
    this.#core = core;
    this.#ports = ports;
    this.#timer = new WakeTimer(ports.timers, () => this.#tick());
    this.#roster = known;
    if (known === null)
      ports.log.info({}, "no reports before the policy-engine has said who votes");
  }

  start(): void {
    this.#tick();
  }

  stop(): void {
    this.#timer.stop();
  }

  /** Null while this process has just started and knows nothing yet. */
  report(): MembershipReport | null {
    return this.#hasReported ? this.#core.report(this.#ports.timers.nowMs()) : null;
  }

  onBeat(link: LinkName, beat: Beat): void {
    this.#step({ kind: "beat", link, beat });
  }

  /** A service of this node shows that it works. */
  progress(part: Part, diskWaitMs: number = 0): void {
    this.#step({ kind: "progress", part, diskWaitMs });
  }

  partEnded(part: Part): void {
    this.#step({ kind: "partEnded", part });
  }

  seed(members: readonly NodeName[]): void {
    this.#step({ kind: "seed", members });
  }

  /** From now on beats are sent and counted on these only. */
  useLinks(links: readonly LinkName[]): void {
    this.#step({ kind: "links", links });
  }

  leave(): void {
    this.#step({ kind: "leave" });
  }

  pause(): void {
    this.#step({ kind: "pause" });
  }

  #tick(): void {
    const { timers, onTick } = this.#ports;
    onTick?.();
    this.#readRoster(timers.nowMs());
    this.#step({ kind: "tick" });
    this.#timer.set(this.#core.nextTickMs);
  }

  #readRoster(nowMs: MonotonicMs): void {
    if (this.#isReading || nowMs < this.#nextRosterMs) return; // a disk may hang
    this.#nextRosterMs = nowMs + ROSTER_MS;
    this.#isReading = true;
    this.#ports.readRoster((found) => {
      this.#isReading = false;
      if (found !== null) this.#takeRoster(found);
    });
  }

  /**
   * What was learned holds until something else is told: without its policy-engine a node has the
   * same voters. A store that was emptied says that there is no cluster; what is left still votes.
   */
  #takeRoster(found: KnownRoster): void {
    const { names, learners = [] } = found;
    if (this.#roster !== null && (names === null || isSame(found, this.#roster))) return;
    this.#roster = found;
    const fields = { voters: names?.join(" ") ?? "", learners: learners.join(" ") };
    const message = names === null ? "there is no cluster yet" : "who votes";
    this.#ports.log.info(fields, message);
    if (names !== null) this.#step({ kind: "roster", voters: names, learners });
  }

  #step(input: Bare<MembershipInput>): void {
    const stamped = { ...input, nowMs: this.#ports.timers.nowMs() } as MembershipInput;
    for (const effect of this.#core.step(stamped)) {
      if (effect.kind === "sendBeat") {
        this.#ports.sendBeat(effect);
      } else if (this.#roster !== null) {
        this.#hasReported = true;
        this.#ports.report(effect.report);
      }
    }
  }
}

function isSame(one: KnownRoster, other: KnownRoster): boolean {
  return one === other || textOf(one) === textOf(other);
}

function textOf({ names, learners = [] }: KnownRoster): string {
  return `${names?.join(" ") ?? ""}; ${learners.join(" ")}`;
}
