/** Builds the events that the DC raises for suspected nodes and announced pauses. */
import {
  EXPECTED_PAUSE_ATTRIBUTE,
  type MonotonicMs,
  type NodeName,
  type SessionId,
  type Time,
  parseExpectedPause,
} from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import { type Command, type Replica, ownAlarm } from "@quorate/replica";
import type { DcEffect } from "../../io/effects.ts";
import type { Liveness, Suspect } from "../../liveness/liveness.ts";
import { secondsText } from "../../liveness/format-seconds.ts";

type Alarm = Extract<Command, { readonly kind: "alarm" }>;

/**
 * If the removal of an expired pause announcement is not applied within this time, it is proposed
 * again.
 */
const EXPIRY_RETRY_MS = 3_000;

export interface SuspectEventsOptions {
  /** Identifies this DC's leadership term. */
  readonly name: SessionId;
  readonly replica: Replica;
  readonly liveness: Liveness;
}

export class SuspectEvents {
  readonly #options: SuspectEventsOptions;
  /**
   * The suspected nodes for which an event was raised, with the time at which each node fell
   * silent.
   */
  readonly #reported = new Map<NodeName, MonotonicMs>();
  #expiryAtMs = Number.NEGATIVE_INFINITY;
  #count = 0;

  constructor(options: SuspectEventsOptions) {
    this.#options = options;
  }

  /** Returns the proposals that are due, given the silent suspects. */
  update(suspects: readonly Suspect[], report: MembershipReport, time: Time): readonly DcEffect[] {
    const commands: Command[] = [];
    for (const [node, sinceMs] of this.#reported) {
      if (suspects.some((suspect) => suspect.node === node)) continue;
      if (this.#isUnheard(node, report)) continue;
      this.#reported.delete(node);
      if (this.#hasResumed(node, report))
        commands.push(this.#resumed(node, time.nowMs - sinceMs, time));
    }
    for (const suspect of suspects) {
      if (this.#reported.has(suspect.node)) continue;
      this.#reported.set(suspect.node, time.nowMs - suspect.silentMs);
      commands.push(this.#suspected(suspect, time));
    }
    const proposals = commands.map((command): DcEffect => ({ kind: "propose", command }));
    return [...proposals, ...this.#expiries(time)];
  }

  /** Returns the event for an applied attribute change that announces a pause, otherwise null. */
  onAttribute(change: Extract<Command, { kind: "attribute" }>, time: Time): Alarm | null {
    const { node, name, value } = change;
    const durationMs = name === EXPECTED_PAUSE_ATTRIBUTE ? parseExpectedPause(value) : null;
    if (durationMs === null) return null;
    return {
      ...this.#head(node, time),
      ...ownAlarm("node.pause-expected", { durationMs: String(durationMs) }),
      message: `${node} may pause during the next ${secondsText(durationMs)} without being fenced`,
    };
  }

  /** The others may hear a member first. Only its own heartbeat shows whether it has rebooted. */
  #isUnheard(node: NodeName, { peers }: MembershipReport): boolean {
    const { replica, liveness } = this.#options;
    if (replica.nodes.get(node)?.condition !== "member" || liveness.of(node) === null) return false;
    return peers.find((one) => one.node === node)?.state === "suspected";
  }

  #hasResumed(node: NodeName, { peers }: MembershipReport): boolean {
    const peer = peers.find((one) => one.node === node);
    const record = this.#options.replica.nodes.get(node);
    const isSameBoot = record?.condition === "member" && record.bootId === peer?.bootId;
    return isSameBoot && !peer.majoritySuspects;
  }

  #suspected({ node, leftMs }: Suspect, time: Time): Alarm {
    return {
      ...this.#head(node, time),
      ...ownAlarm("node.suspect", { leftMs: String(Math.round(leftMs)) }),
      message:
        `${node} is not responding. Its resources stay in place for up to ` +
        `${secondsText(leftMs)}, unless its fence device reports that it is off`,
    };
  }

  #resumed(node: NodeName, silentMs: number, time: Time): Alarm {
    return {
      ...this.#head(node, time),
      ...ownAlarm("node.resumed", { silentMs: String(Math.round(silentMs)) }),
      message: `${node} responds again after ${secondsText(silentMs)}, and was not fenced`,
    };
  }

  /** A removal must not erase a renewal that is in the log but not yet applied. */
  #expiries({ nowMs, wallMs: atMs }: Time): readonly DcEffect[] {
    if (nowMs - this.#expiryAtMs < EXPIRY_RETRY_MS) return [];
    const expired = this.#options.liveness.expectedPauses.expired(nowMs);
    if (expired.length > 0) this.#expiryAtMs = nowMs;
    return expired.map(({ node }): DcEffect => {
      const change = { node, name: EXPECTED_PAUSE_ATTRIBUTE, value: null };
      const command = { kind: "attribute", atMs, requestId: this.#nextId(), ...change } as const;
      return { kind: "propose", command, needsCurrentState: true };
    });
  }

  #head(node: NodeName, { wallMs: atMs }: Time): Omit<Alarm, "type" | "data" | "message"> {
    const requestId = this.#nextId();
    return { kind: "alarm", atMs, requestId, severity: "info", node, resource: null };
  }

  #nextId(): string {
    this.#count += 1;
    return `suspects/${this.#options.name}/${this.#count}`;
  }
}
