/** The log entries with which the survivor of two nodes records the loss of its peer. */
import type { NodeName, WallMs } from "@quorate/core";
import type { Command, MemberList, Replica } from "@quorate/replica";
import type { NodeBoot } from "../node-state/watchdog-reset-promise.ts";

export interface Loss {
  readonly self: NodeBoot;
  readonly peer: NodeName;
  readonly reason: string;
  /** When this node stopped waiting for the peer, and how long the peer had been silent by then. */
  readonly atMs: WallMs;
  readonly silentMs: number | null;
  /** The last lines of the peer's kernel, if it has reported a crash. */
  readonly kernelLog?: string | undefined;
}

export interface PeerFailoverRecord extends Loss {
  readonly members: MemberList;
  /** The entries that show that the peer is off: a fencing, or a confirmation by hand. */
  readonly proof: readonly Command[];
}

/** `replica` is the state at the end of the log. The entries are in the order that a DC uses. */
export function peerFailoverEntries(
  { nodes, view, applied }: Replica,
  { self, peer, reason, atMs, silentMs, kernelLog, members, proof }: PeerFailoverRecord,
  nowMs: WallMs,
): readonly Command[] {
  const isInView = view.members.some(({ node }) => node === peer);
  const condition = nodes.get(peer)?.condition;
  const isExpected = isInView || condition === "member" || condition === "pending";
  const silence = silentMs === null ? {} : { silentMs: Math.round(silentMs) };
  const quote = kernelLog === undefined ? {} : { kernelLog };
  const lost = { node: peer, reason, how: "lost", ...silence, ...quote } as const;
  const gone = isExpected ? [lost] : [];
  return [
    { kind: "view", atMs, dc: self.node, members: [self], gone },
    ...proof,
    {
      kind: "members",
      atMs: nowMs,
      requestId: `takeover-${self.node}-${applied}`,
      change: "demote",
      node: peer,
      by: "the cluster",
      members: { ...members, [peer]: { ...members[peer]!, votes: false } },
    },
  ];
}
