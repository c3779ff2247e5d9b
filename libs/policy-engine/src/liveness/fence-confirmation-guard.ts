/**
 * Guards `quorate fence confirm`. A node cannot be confirmed off while any peer can reach it, or if
 * the command was run on that same node. Each node checks its own clients' requests, and the leader
 * checks again before committing, because only the leader is sure to reach a majority.
 * They skip the guard while another machine answers under the name (node-state/new-boot.ts).
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { Command } from "@quorate/replica";

type Confirmation = Extract<Command, { kind: "fenceConfirmed" }>;

export interface OffClaim {
  readonly target: NodeName;
  /** The node that received the client's request. */
  readonly askedOn: NodeName;
}

/**
 * The node that checks the confirmation. The leader needs quorum for the check; a follower may
 * leave the decision to the leader.
 */
export interface Observer {
  readonly report: MembershipReport | null;
  readonly leads: boolean;
}

/**
 * A node counts as silent after this long without a message. A running policy-engine or executor
 * sends messages more often, except in idle mode, where membership reports the node as alive.
 */
const QUIET_MS = 3_000;

export class RecentContacts {
  readonly #receivedAtMs = new Map<NodeName, MonotonicMs>();

  /** Records a message from the node's policy-engine or executor. */
  note(node: NodeName, nowMs: MonotonicMs): void {
    this.#receivedAtMs.set(node, nowMs);
  }

  /** True if a message from the node arrived within the last few seconds. */
  isRecent(node: NodeName, nowMs: MonotonicMs): boolean {
    return nowMs - (this.#receivedAtMs.get(node) ?? Number.NEGATIVE_INFINITY) < QUIET_MS;
  }

  /**
   * Returns the reason why the target cannot be confirmed off, or null if the confirmation is
   * allowed.
   */
  objection(
    { target, askedOn }: OffClaim,
    { report, leads }: Observer,
    nowMs: MonotonicMs,
  ): string | null {
    if (target === askedOn) {
      return `${target} cannot confirm that it is off itself. Run the command on another node, or use --connect`;
    }
    if (leads && report?.connectedQuorum !== true) {
      return `the DC has no quorum and cannot verify that ${target} is off: try again later`;
    }
    const peer = report?.peers.find(({ node }) => node === target);
    const reachedBy = new Set(peer?.heardBy ?? []);
    const alive = peer?.state === "alive" || peer?.state === "leaving";
    if (report !== null && (alive || this.isRecent(target, nowMs))) reachedBy.add(report.node);
    if (reachedBy.size === 0) return null;
    const by = [...reachedBy].toSorted().join(", ");
    return `${target} is still reachable from ${by}, so it is not off. If it was only just powered off, try again in a few seconds`;
  }
}

/** Returns the entry that the leader commits in place of a rejected confirmation. */
export function refusedConfirmation(command: Confirmation, why: string): Confirmation {
  // The entry is rejected when it is applied, because no node has this name
  return { ...command, target: `${command.target} that is off: ${why}`, refused: why };
}
