/**
 * The membership service's event loop. It feeds heartbeats and ticks into the failure detector
 * (membership.ts), and passes its effects to the links and the node's other services. Inputs are
 * handled synchronously, so no queue can delay a heartbeat.
 */
import {
  type KnownRoster,
  type Log,
  type MonotonicMs,
  type NodeName,
  type PolledSignal,
  type Timers,
  WakeTimer,
} from "@quorate/core";
import type { KernelLine } from "./crash-reports/kernel-line.ts";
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
  /** Publishes a report to this node's other services. */
  readonly report: (report: MembershipReport) => void;
  /**
   * Reads the member list that this node's policy-engine publishes from its store. Passes null to
   * `onRead` if the list has not been published yet or cannot be read.
   */
  readonly readRoster: (onRead: (roster: KnownRoster | null) => void) => void;
  /** Called before each tick, so that other periodic work needs no timer of its own. */
  readonly onTick?: () => void;
  /** Returns the liveness signal that a local service has written since the last call, or null. */
  readonly pollSignal?: (part: Part) => PolledSignal | null;
}

type Part = Extract<MembershipInput, { readonly kind: "progress" }>["part"];
/** An input without its timestamp. */
type Bare<I> = I extends MembershipInput ? Omit<I, "nowMs"> : never;

const ROSTER_MS = 250;
const PARTS: readonly Part[] = ["policyEngine", "executor"];

export class MembershipLoop {
  readonly #core: Membership;
  readonly #ports: MembershipPorts;
  /**
   * The member list; null while unknown. No membership report is published until the list is known,
   * because a late report is harmless but a false "no quorum" stops resources.
   */
  #roster: KnownRoster | null;
  #isReading = false;
  #nextRosterMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #hasReported = false;
  #state: "stopped" | "waiting" | "ticking" = "stopped";
  readonly #timer: WakeTimer;

  /** `known` is the member list at startup, if there is one. */
  constructor(core: Membership, ports: MembershipPorts, known: KnownRoster | null) {
    this.#core = core;
    this.#ports = ports;
    this.#timer = new WakeTimer(ports.timers, () => this.#tick());
    this.#roster = known;
    if (known === null)
      ports.log.info({}, "waiting for the member list from the policy-engine before reporting");
  }

  start(): void {
    this.#tick();
  }

  stop(): void {
    this.#state = "stopped";
    this.#timer.stop();
  }

  /** Returns the current report, or null before the first report was published. */
  report(): MembershipReport | null {
    return this.#hasReported ? this.#core.report(this.#ports.timers.nowMs()) : null;
  }

  onBeat(link: LinkName, beat: Beat): void {
    this.#step({ kind: "beat", link, beat });
  }

  onKernelLine(from: NodeName, line: KernelLine): void {
    this.#step({ kind: "kernelLine", from, line });
  }

  /** Records a liveness signal that a local service has sent as a message. */
  progress(part: Part, diskWaitMs: number = 0, isIdle: boolean = false): void {
    this.#step({ kind: "progress", part, diskWaitMs, isIdle });
  }

  /** Ends idle mode, and prevents it for one dead time. */
  wake(): void {
    this.#step({ kind: "wake" });
  }

  partEnded(part: Part): void {
    this.#step({ kind: "partEnded", part });
  }

  seed(members: readonly NodeName[]): void {
    this.#step({ kind: "seed", members });
  }

  /** Replaces the set of links on which heartbeats are sent and accepted. */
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
    const { timers, onTick, pollSignal } = this.#ports;
    this.#state = "ticking";
    onTick?.();
    for (const part of PARTS) {
      const signal = pollSignal?.(part) ?? null;
      if (signal !== null) this.#step({ kind: "progress", part, ...signal });
    }
    this.#readRoster(timers.nowMs());
    this.#step({ kind: "tick" });
    this.#state = "waiting";
    this.#timer.set(this.#core.nextTickMs);
  }

  #readRoster(nowMs: MonotonicMs): void {
    // Start only one read at a time, because the disk may hang.
    if (this.#isReading || nowMs < this.#nextRosterMs) return;
    this.#nextRosterMs = nowMs + ROSTER_MS;
    this.#isReading = true;
    this.#ports.readRoster((found) => {
      this.#isReading = false;
      if (found !== null) this.#takeRoster(found);
    });
  }

  /**
   * Applies a changed member list. Once a list is known, a later report that the node belongs to no
   * cluster is ignored: this node's store may have been wiped, but the other members still vote.
   */
  #takeRoster(found: KnownRoster): void {
    const { names, learners = [] } = found;
    if (this.#roster !== null && (names === null || isSame(found, this.#roster))) return;
    this.#roster = found;
    const fields = { voters: names?.join(" ") ?? "", learners: learners.join(" ") };
    const message = names === null ? "the cluster is not bootstrapped yet" : "member list updated";
    this.#ports.log.info(fields, message);
    if (names !== null) this.#step({ kind: "roster", voters: names, learners });
  }

  #step(input: Bare<MembershipInput>): void {
    const stamped = { ...input, nowMs: this.#ports.timers.nowMs() } as MembershipInput;
    const wasIdle = this.#core.isIdle;
    for (const effect of this.#core.step(stamped)) {
      if (effect.kind === "sendBeat") {
        this.#ports.sendBeat(effect);
      } else if (this.#roster !== null) {
        this.#hasReported = true;
        this.#ports.report(effect.report);
      }
    }
    // In idle mode, any input can move the next tick
    if (!wasIdle || this.#state !== "waiting") return;
    if (this.#core.nextTickMs <= stamped.nowMs) this.#tick();
    else this.#timer.set(this.#core.nextTickMs);
  }
}

function isSame(one: KnownRoster, other: KnownRoster): boolean {
  return one === other || textOf(one) === textOf(other);
}

function textOf({ names, learners = [] }: KnownRoster): string {
  return `${names?.join(" ") ?? ""}; ${learners.join(" ")}`;
}
