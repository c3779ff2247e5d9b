/**
 * Checks that a node is not declared lost if the DC receives the node's heartbeats and the node has
 * not failed since it booted. Having been suspected before a reboot, or having booted late, does
 * not justify declaring the node lost.
 */
import { type Command, type Replica, hasFenceIntent } from "@quorate/replica";
import type { BootId, NodeName, SessionId } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import { CALM, type Network } from "../world/network.ts";
import { Violation } from "./violation.ts";

/** The real state of a node, as opposed to the state that the cluster believes. */
export interface NodeLife {
  readonly name: NodeName;
  readonly powered: boolean;
  readonly bootId: BootId;
  /** The id of the node's membership process, or null while the node's daemons are down. */
  readonly session: SessionId | null;
  /**
   * True if the node's services run but are impaired, so that they may act on outdated information.
   */
  readonly isImpaired: boolean;
}

/** Messages delayed by a bad network or a hung node may arrive this long after the fault. */
const AFTERMATH_MS = 6_000;
/**
 * The shortest pause that can get a node suspected. This pause plus one heartbeat interval before
 * and one after it equals the dead time.
 */
const SUSPECTED_PAUSE_MS = 400;
/**
 * For this long after a node resumes from a long pause, suspicions caused by the pause may still be
 * in flight.
 */
const RESUMING_MS = 300;

export class ReachableNodes {
  readonly #now: () => number;
  readonly #nodes: () => readonly NodeLife[];
  readonly #network: Network;
  /**
   * The id of each target's membership process as each observer's policy-engine knows it, keyed by
   * `observer>target`.
   */
  readonly #heard = new Map<string, SessionId | null>();
  /**
   * The first session (membership process id) seen for each boot. A different session in the same
   * boot means that the node's daemons restarted.
   */
  readonly #first = new Map<BootId, SessionId | null>();
  readonly #resumedAtMs = new Map<NodeName, number>();
  #faultyAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: { now: () => number; nodes: () => readonly NodeLife[]; network: Network }) {
    this.#now = options.now;
    this.#nodes = options.nodes;
    this.#network = options.network;
  }

  reported({ peers }: MembershipReport): void {
    const { isWhole, faults } = this.#network;
    const isCalm = isWhole && faults.message === CALM && faults.command === CALM;
    if (!isCalm || this.#nodes().some(({ isImpaired }) => isImpaired))
      this.#faultyAtMs = this.#now();
    for (const { bootId, session } of peers) {
      if (bootId !== null && !this.#first.has(bootId)) this.#first.set(bootId, session);
    }
  }

  /**
   * Records the end of a pause. `reported` alone would miss a pause during which no node makes a
   * membership report.
   */
  resumed(node: NodeName, pausedMs: number): void {
    if (pausedMs >= SUSPECTED_PAUSE_MS) this.#resumedAtMs.set(node, this.#now());
  }

  /** Records that the observer's policy-engine has processed the report. */
  read(observer: NodeName, { peers }: MembershipReport): void {
    for (const { node, session, state } of peers) {
      this.#heard.set(`${observer}>${node}`, state === "alive" ? session : null);
    }
  }

  /**
   * Checks the nodes that a proposed membership view declares lost. The check runs at proposal
   * time, because a node may really fail before the view is committed.
   */
  proposed(dc: NodeName, command: Command, known: Pick<Replica, "fencedBootIds">): void {
    if (command.kind !== "view" || this.#now() - this.#faultyAtMs < AFTERMATH_MS) return;
    for (const { node, reason, how } of command.gone) {
      const life = this.#nodes().find(({ name }) => name === node);
      if (how !== "lost" || reason.includes("being fenced") || life?.powered !== true) continue;
      const isResuming = this.#now() - (this.#resumedAtMs.get(node) ?? -Infinity) < RESUMING_MS;
      if (isResuming && reason.startsWith("not heard by")) continue;
      // Skip a node that the cluster has already decided to fence. The node is still running only
      // because a device falsely reported it as off
      if (hasFenceIntent(known, { node, bootId: life.bootId })) continue;
      // The DC acted on an earlier membership report, from when the node was silent before its
      // reboot
      if (reason.startsWith("silent on")) continue;
      // One of two nodes records the loss only after the fencing, which takeovers.ts has checked
      if (reason.startsWith("no heartbeat reached")) continue;
      const { session, bootId } = life;
      const isHeard = session !== null && this.#heard.get(`${dc}>${node}`) === session;
      if (!isHeard || this.#first.get(bootId) !== session) continue;
      throw new Violation(
        `reachable node lost: ${dc} reaches ${node}, but declares it lost: ${reason}`,
      );
    }
  }
}
