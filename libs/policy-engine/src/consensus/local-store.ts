/**
 * The cluster-related state of this node's store: the store's identity, member list and write
 * counter, and the changes that must be persisted.
 */
import { FEATURE_LEVEL, type MonotonicMs, type NodeName } from "@quorate/core";
import type { HardState, Ready } from "@quorate/raft";
import type { EngineConfig } from "../io/engine-config.ts";
import type { EngineStored, PersistEffect, StoredDistrust } from "../io/engine-io.ts";
import type { LeasePacket, Packet } from "../io/packet.ts";
import type { StepOutput } from "../io/step-output.ts";
import { Bootstrap } from "./bootstrap.ts";
import type { Hello, StoreCount, StoredIdentity } from "../io/store-identity.ts";
import type { Roster } from "@quorate/replica";
import { hasNewStore, isFromMember, membersOf, withRoster } from "./member-identity.ts";
import { staleStoreText } from "./stale-store.ts";
import { WriteCounter } from "./write-counter.ts";
import type { SenderStore } from "./peer-store-id-tracker.ts";
import { Electorate, type KnownMembers, checkOwnName } from "./voters.ts";
import { joinAdvice } from "./join-advice.ts";

export interface LocalStoreOptions {
  readonly config: Pick<EngineConfig, "node" | "cluster" | "voters" | "configHash">;
  readonly stored: EngineStored;
  readonly hash: (text: string) => string;
  readonly out: StepOutput;
}

type Change = Partial<Omit<PersistEffect, "kind" | "promises">>;
type Head = Pick<
  Packet,
  "clusterId" | "featureLevel" | "storeId" | "changedAt" | "promises" | "remembered"
>;

const NOTHING_TO_STORE = {
  hardState: null,
  install: null,
  append: [],
  forget: null,
  identity: null,
} as const;

export class LocalStore {
  readonly electorate: Electorate;
  readonly bootstrap: Bootstrap;
  readonly #node: NodeName;
  readonly #cluster: string;
  readonly #out: StepOutput;
  readonly #writeCounter: WriteCounter;
  #saved: HardState;
  /** The Raft hard state that is not persisted yet. Only its commit index differs from `#saved`. */
  #unsaved: HardState | null = null;
  #distrusted: StoredDistrust | null;
  #ledTerm: number;

  constructor({ config, stored, hash, out }: LocalStoreOptions) {
    const { node, cluster, voters, configHash } = config;
    const { identity, hardState, promises } = stored;
    checkOwnName(node, identity);
    this.#node = node;
    this.#cluster = cluster;
    this.#out = out;
    this.electorate = new Electorate({ node, listed: voters, known: identity });
    this.bootstrap = new Bootstrap({ node, voters, configHash, identity, hash });
    this.#writeCounter = new WriteCounter(promises);
    this.#saved = hardState;
    this.#distrusted = stored.distrusted ?? null;
    this.#ledTerm = stored.ledTerm ?? 0;
  }

  get identity(): StoredIdentity {
    return this.bootstrap.identity;
  }

  /** Null until this store belongs to a cluster. */
  get clusterUuid(): string | null {
    return this.bootstrap.clusterUuid;
  }

  /** True if the local member list contains this store. */
  get isMember(): boolean {
    const { identity } = this;
    return membersOf(identity)?.[this.#node]?.storeId === identity.storeId;
  }

  /**
   * A message saying that this store was removed from the cluster, or an empty string while the
   * store is a member.
   */
  get removedWhy(): string {
    return this.isMember ? "" : removedText(this.#node);
  }

  // Persistence.

  persist(change: Change): void {
    const promises = this.#writeCounter.withOneMore();
    this.#out.effect({ kind: "persist", ...NOTHING_TO_STORE, ...change, promises });
  }

  /** Persists the commit index now, instead of with the next required write. */
  persistCommit(change: Change = {}): void {
    if (this.#unsaved === null && change.identity === undefined) return;
    this.#saved = this.#unsaved ?? this.#saved;
    this.#unsaved = null;
    this.persist({ ...change, hardState: this.#saved });
  }

  get distrusted(): StoredDistrust | null {
    return this.#distrusted;
  }

  distrust(distrusted: StoredDistrust): void {
    this.#distrusted = distrusted;
    this.persist({ distrusted });
  }

  /**
   * The last term that this node led, or 0 if it has voted for another node since. Such a vote
   * shows that the candidate holds this node's whole log.
   */
  get ledTerm(): number {
    return this.#ledTerm;
  }

  /** Periodically persists the write counts received from peers. */
  persistPeerCounts(nowMs: MonotonicMs): void {
    if (!this.#writeCounter.isDue(nowMs)) return;
    const promises = this.#writeCounter.toStore();
    this.#out.effect({ kind: "persist", ...NOTHING_TO_STORE, promises });
  }

  /**
   * Persists Raft's output. If only the commit index changed, the change need not be durable (see
   * the raft package) and is saved with the next required write.
   */
  persistReady({ hardState, install, append, forget, status }: Ready): void {
    const isVital =
      install !== null ||
      append.length > 0 ||
      forget !== null ||
      (hardState !== null && mustBeDurable(this.#saved, hardState));
    if (isVital) {
      this.#saved = hardState ?? this.#unsaved ?? this.#saved;
      this.#unsaved = null;
      const led = this.#updateLedTerm(status?.role === "leader");
      this.persist({ hardState: this.#saved, install, append, forget, ...led });
    } else if (hardState !== null) {
      this.#unsaved = hardState;
    }
  }

  /**
   * A new leader appends an entry and a voter stores its vote, so this needs no write of its own.
   */
  #updateLedTerm(isLeader: boolean): Pick<Change, "ledTerm"> {
    const { term, votedFor } = this.#saved;
    const before = this.#ledTerm;
    if (isLeader) this.#ledTerm = term;
    else if (votedFor !== null && votedFor !== this.#node) this.#ledTerm = 0;
    return this.#ledTerm === before ? {} : { ledTerm: this.#ledTerm };
  }

  // The member list.

  /**
   * Updates the known members and passes them to the membership service. A node whose store was
   * rejected cannot vote, but may still run resources.
   */
  learn(known: KnownMembers): void {
    const { electorate } = this;
    if (!electorate.learn(known) || electorate.roster === null) return;
    const { roster: names, learners } = electorate;
    this.#out.effect({ kind: "roster", names, learners });
  }

  /**
   * Applies a member list from a log entry or a snapshot. The list is persisted at once, with the
   * commit index, so that a restart cannot bring back removed members.
   */
  applyMemberList(roster: Roster | null): void {
    const { identity } = this;
    if (roster === null || roster.changedAt <= (identity.changedAt ?? 0)) return;
    const next = this.#identityWith(roster);
    this.bootstrap.initialised(next);
    this.persistCommit({ identity: next });
    this.learn(next);
    const { voters, learners } = this.electorate;
    // Remove replaced members first, so that the leader resets their replication progress
    const isSame = (name: NodeName): boolean => !hasNewStore(name, identity, next);
    const kept = { voters: voters.filter(isSame), learners: learners.filter(isSame) };
    for (const members of [kept, { voters, learners }])
      this.#out.raft({ kind: "members", members });
    if (this.removedWhy !== "") this.#out.log("warn", this.removedWhy);
  }

  /**
   * Returns true if the hello shows that this store was removed from the cluster. The removal is
   * persisted: otherwise nodes that were removed together could form a majority after a restart.
   */
  isRemovedBy(hello: Hello): boolean {
    const { identity } = this;
    const { changedAt = 0, clusterUuid } = hello;
    const members = membersOf(hello);
    const isNewer =
      this.isMember &&
      members !== null &&
      clusterUuid === identity.clusterUuid &&
      changedAt > (identity.changedAt ?? 0);
    if (!isNewer || members[this.#node]?.storeId === identity.storeId) return false;
    const next = this.#identityWith({ changedAt, members });
    this.bootstrap.initialised(next);
    this.persist({ identity: next });
    this.#out.log("error", this.removedWhy);
    return true;
  }

  /**
   * Returns the identity with a new member list. Version 0.1.0 did not store the nodes that
   * bootstrapped the cluster (`founders`); if that field is missing, it is set to the voters before
   * this change.
   */
  #identityWith(roster: Roster): StoredIdentity {
    const { identity } = this;
    const founders = identity.founders ?? this.electorate.voters;
    return withRoster({ ...identity, founders }, roster);
  }

  // Headers of sent and received packets.

  head(clusterId: string, to: NodeName): Head {
    const { storeId, changedAt } = this.identity;
    const known = membersOf(this.identity)?.[to];
    const remembered = known === undefined ? null : this.#writeCounter.of(known.storeId);
    return {
      clusterId,
      featureLevel: FEATURE_LEVEL,
      storeId,
      ...(changedAt === undefined ? {} : { changedAt }),
      promises: this.#writeCounter.made,
      ...(remembered === null ? {} : { remembered }),
    };
  }

  sendHello(to: NodeName, more: Partial<Hello> = {}): void {
    const hello = { ...this.bootstrap.hello(), ...more };
    this.#out.send(to, { ...this.head(this.#cluster, to), kind: "hello", hello });
  }

  senderStoreOf(packet: Packet): SenderStore {
    const known = membersOf(this.identity)?.[senderOf(packet)]?.storeId;
    const { storeId } = packet.kind === "hello" ? packet.hello : packet;
    if (storeId !== known) return "other";
    const isStale =
      packet.kind === "raft" && "doubt" in packet.message && packet.message.doubt !== undefined;
    return isStale || (packet.kind === "hello" && packet.hello.isOld === true) ? "copy" : "known";
  }

  isFromMember(packet: Exclude<Packet, { readonly kind: "hello" }>): boolean {
    const { storeId, changedAt } = packet;
    const sender = {
      node: senderOf(packet),
      answers: packet.kind === "raft" && packet.message.kind.endsWith("Reply"),
      ...(storeId === undefined ? {} : { storeId }),
      ...(changedAt === undefined ? {} : { changedAt }),
    };
    return isFromMember(this.identity, sender);
  }

  /**
   * True if the sender is a member with the same member list, and the write counts show that
   * neither node's store is stale. The sender's write count is not recorded, because the count may
   * include a write that is still in progress.
   */
  agreesWith(packet: LeasePacket): boolean {
    const { clusterId, from, storeId, changedAt = 0, promises = 0, remembered } = packet;
    const member = membersOf(this.identity)?.[from];
    if (clusterId !== this.clusterUuid || changedAt !== (this.identity.changedAt ?? 0))
      return false;
    if (member === undefined || member.storeId !== storeId) return false;
    if (promises < (this.#writeCounter.of(storeId)?.count ?? 0)) return false;
    return (remembered?.count ?? 0) <= this.#writeCounter.made;
  }

  /**
   * Records the sender's write count. Returns false if an earlier packet had a higher count, which
   * means that this packet is delayed or the sender's store is stale.
   */
  observeWriteCount({ storeId, promises }: Packet, nowMs: MonotonicMs): boolean {
    if (storeId === undefined || promises === undefined) return true;
    return this.#writeCounter.observe({ storeId, count: promises }, nowMs);
  }

  /** True if the packet is delayed, or from a copy of a store that has yet to learn its age. */
  hasOldWriteCount({ storeId, promises }: Packet): boolean {
    if (storeId === undefined || promises === undefined) return false;
    return promises < (this.#writeCounter.of(storeId)?.count ?? 0);
  }

  /** Marks this store as stale if a peer has seen a higher write count than the store holds. */
  checkRememberedCount(remembered: StoreCount | undefined): void {
    const isOwn = remembered?.storeId === this.identity.storeId;
    if (isOwn && remembered.count > this.#writeCounter.made) this.doubt(remembered.count);
  }

  /**
   * Marks this store as stale before Raft handles any other input. `count` is the highest write
   * count that peers have seen from this store.
   */
  doubt(count: number): void {
    this.#writeCounter.leapOver(count);
    this.#out.raftFirst({ kind: "doubt" });
    this.#out.log("warn", staleStoreText(this.#node));
  }
}

export function senderOf(packet: Packet): NodeName {
  switch (packet.kind) {
    case "hello":
      return packet.hello.node;
    case "raft":
      return packet.message.from;
    case "propose":
    case "digest":
    case "leaseRequest":
    case "leaseGrant":
    case "bootQuery":
    case "bootAnswer":
      return packet.from;
  }
}

/**
 * True if the term, the vote or the stale-store flag changed. Such a change must be on disk before
 * any peer learns of it.
 */
function mustBeDurable(before: HardState, now: HardState): boolean {
  return now.term !== before.term || now.votedFor !== before.votedFor || now.doubt !== before.doubt;
}

/** The message for a store that was removed from the cluster or replaced by another one. */
function removedText(node: NodeName): string {
  return (
    `the store of ${node} was removed from the cluster, or replaced. To rejoin, stop the ` +
    `policy-engine on ${node}, move that service's directory away and start it again. ` +
    `Then ${joinAdvice(node)}. If ${node} is still listed, run instead: quorate node replace ${node}`
  );
}
