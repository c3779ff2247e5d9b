/** The packets that policy-engines exchange on the subject `raft.<node>`. */
import type { BootId, LogIndex, NodeName } from "@quorate/core";
import type { Message } from "@quorate/raft";
import type { Hello, StoreCount } from "./store-identity.ts";

/**
 * Version 0.1.0 sends none of the optional header fields.
 * - `clusterId`: the cluster's UUID, or its name in a hello. Other clusters' packets are dropped.
 * - `featureLevel`: the highest level that the sender supports.
 * - `storeId`, `changedAt`: the sender's store, and the version of its member list.
 * - `promises`, `remembered`: the sender's write count, and the highest count that it has seen from
 *   the receiver (write-counter.ts).
 */
export type Packet = {
  readonly clusterId: string;
  readonly featureLevel?: number;
  readonly storeId?: string;
  readonly changedAt?: LogIndex;
  readonly promises?: number;
  readonly remembered?: StoreCount;
} & (
  | { readonly kind: "raft"; readonly message: Message }
  | { readonly kind: "hello"; readonly hello: Hello }
  /** Commands that a follower forwards to the leader. Their request ids make repeats harmless. */
  | { readonly kind: "propose"; readonly from: NodeName; readonly data: readonly Uint8Array[] }
  /** The digest of the sender's replica: see replica-comparison.ts. */
  | ({ readonly kind: "digest"; readonly from: NodeName } & StateDigest)
  /** Renewal of a watchdog lease without the leader: see lease-quorum.ts. */
  | ({ readonly kind: "leaseRequest" } & LeaseRequest)
  | { readonly kind: "leaseGrant"; readonly from: NodeName; readonly id: string }
);

export type LeasePacket = Extract<Packet, { readonly kind: "leaseRequest" | "leaseGrant" }>;

export interface LeaseRequest {
  readonly from: NodeName;
  /** Unique for each request. The grant repeats it. */
  readonly id: string;
  readonly bootId: BootId;
  /**
   * The time within which the sender's watchdog has promised to reset this boot, according to the
   * sender's replica.
   */
  readonly announcedMs: number;
}

export function isLeasePacket(packet: Packet): packet is LeasePacket {
  return packet.kind === "leaseRequest" || packet.kind === "leaseGrant";
}

export interface StateDigest {
  /** The last entry that was applied. */
  readonly index: LogIndex;
  readonly digest: number;
}
