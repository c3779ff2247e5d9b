/** What policy-engines say to each other on `raft.<node>`. */
import type { BootId, LogIndex, NodeName } from "@quorate/core";
import type { Message } from "@quorate/raft";
import type { Hello, StoreCount } from "./store-identity.ts";

/**
 * `clusterId`: the cluster's UUID once it is made; its name before. Packets of another cluster are
 * dropped. `featureLevel`: the highest that the sender knows. `storeId` and `changedAt`: which
 * member it is, and how new its list of members is. Version 0.1.0 tells none of these. `promises`
 * and `remembered`: how much the sender's store has promised, and the receiver's as far as the
 * sender knows (write-counter.ts).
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
   * A follower hands proposals to the leader; each carries its request id, so a repeat is applied
   * once.
   */
  | { readonly kind: "propose"; readonly from: NodeName; readonly data: readonly Uint8Array[] }
  /** What the sender made of the log: see replica-comparison.ts. */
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
  /** The watchdog notice that the sender's replica holds for this boot. */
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
