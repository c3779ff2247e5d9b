/**
 * Whether somebody may vouch that a node is off. A node that anybody hears is not, whatever people
 * say, and none may say it of itself: the question reached it. Asked by each node for its own
 * clients, and by the leader before it writes: only the leader hears most of the cluster for sure.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { Command } from "@quorate/replica";

type Confirmation = Extract<Command, { kind: "fenceConfirmed" }>;

export interface OffClaim {
  readonly target: NodeName;
  /** Node whose client vouches. */
  readonly askedOn: NodeName;
}

/** The node that is asked. The leader must know; others may leave it to the leader. */
export interface Observer {
  readonly report: MembershipReport | null;
  readonly leads: boolean;
}

/** A policy-engine or an executor that runs sends more often than this. */
const QUIET_MS = 3_000;

export class RecentContacts {
  readonly #receivedAtMs = new Map<NodeName, MonotonicMs>();

  /** Something came from a service of the node other than membership. */
  note(node: NodeName, nowMs: MonotonicMs): void {
    this.#receivedAtMs.set(node, nowMs);
  }

  /** Something came from it a moment ago. */
  isRecent(node: NodeName, nowMs: MonotonicMs): boolean {
    return nowMs - (this.#receivedAtMs.get(node) ?? Number.NEGATIVE_INFINITY) < QUIET_MS;
  }

  /** Why the target cannot count as off; null: nothing speaks against it. */
  objection(
    { target, askedOn }: OffClaim,
    { report, leads }: Observer,
    nowMs: MonotonicMs,
  ): string | null {
    if (target === askedOn) {
      return `${target} cannot vouch for itself: it answers, so it is not off. Ask another node (--connect)`;
    }
    if (leads && report?.connectedQuorum !== true) {
      return `the DC does not hear enough of the cluster to know whether ${target} is off: try again later`;
    }
    const peer = report?.peers.find(({ node }) => node === target);
    const reachedBy = new Set(peer?.heardBy ?? []);
    const alive = peer?.state === "alive" || peer?.state === "leaving";
    if (report !== null && (alive || this.isRecent(target, nowMs))) reachedBy.add(report.node);
    if (reachedBy.size === 0) return null;
    const by = [...reachedBy].toSorted().join(", ");
    return `${target} is heard by ${by}, so it is not off. If it was switched off just now, try again in a few seconds`;
  }
}

/** What the leader writes in place of a confirmation that it refuses. */
export function refusedConfirmation(command: Confirmation, why: string): Confirmation {
  // A program that does not know `refused` goes by the target: there is no node of that name
  return { ...command, target: `${command.target} that is off: ${why}`, refused: why };
}
