/** The packets that policy-engines exchange on the subject `raft.<node>`. */
import type { BootId, LogIndex, NodeName } from "@quorate/core";
import type { Message } from "@quorate/raft";
import type { Hello, StoreCount } from "./store-identity.ts";

/**
 * The header of every packet. A packet without `featureLevel` is dropped (migration/peer-levels.ts).
 * - `clusterId`: the cluster's UUID, or its name in a hello. Other clusters' packets are dropped.
 * - `featureLevel`: the highest feature level that the sender supports.
 * - `storeId`: the id of the sender's store.
 * - `changedAt`: the version of the sender's member list.
 * - `promises`: the sender's write count (write-counter.ts).
 * - `remembered`: the highest write count that the sender has seen from the receiver.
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
  /**
   * Commands that a follower forwards to the leader. Each command has a request id, so a duplicate
   * is harmless.
   */
  | { readonly kind: "propose"; readonly from: NodeName; readonly data: readonly Uint8Array[] }
  /** The digest of the sender's replica: see replica-comparison.ts. */
  | ({ readonly kind: "digest"; readonly from: NodeName } & StateDigest)
  /** Renewal of a watchdog lease without the leader: see lease-quorum.ts. */
  | ({ readonly kind: "leaseRequest" } & LeaseRequest)
  | { readonly kind: "leaseGrant"; readonly from: NodeName; readonly id: string }
  /** Shows that a node runs after a device has shown it as off: see plug-recorder.ts. */
  | { readonly kind: "bootQuery"; readonly from: NodeName; readonly id: string }
  | ({ readonly kind: "bootAnswer" } & BootAnswer)
);

export interface BootAnswer {
  readonly from: NodeName;
  /** The id of the query. */
  readonly id: string;
  readonly bootId: BootId;
}

export type LeasePacket = Extract<Packet, { readonly kind: "leaseRequest" | "leaseGrant" }>;

export interface LeaseRequest {
  readonly from: NodeName;
  /** A unique id for this lease request. The voter's grant carries the same id. */
  readonly id: string;
  readonly bootId: BootId;
  /**
   * The time within which the sender's watchdog has promised to reset the sender, as recorded in
   * the sender's replica.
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
