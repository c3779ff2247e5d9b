/**
 * The store of this node among those of the others: who it is, whether it has a part in the cluster,
 * what it has promised, and what is to be on its disk.
 */
import { FEATURE_LEVEL, type MonotonicMs, type NodeName } from "@quorate/core";
import type { HardState, Ready } from "@quorate/raft";
import type { EngineConfig } from "../io/engine-config.ts";
import type { EngineStored, PersistEffect } from "../io/engine-io.ts";
import type { LeasePacket, Packet } from "../io/packet.ts";
import type { StepOutput } from "../io/step-output.ts";
import { Bootstrap } from "./bootstrap.ts";
import type { Hello, StoreCount, StoredIdentity } from "../io/store-identity.ts";
import type { Roster } from "@quorate/replica";
import { hasNewStore, isFromMember, membersOf, withRoster } from "./member-identity.ts";
import { staleStoreText } from "./stale-store.ts";
import { WriteCounter } from "./write-counter.ts";
import type { SenderStore } from "./peer-stores.ts";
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
  /** Newer than `#saved` by its commit index only. */
  #unsaved: HardState | null = null;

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
  }

  get identity(): StoredIdentity {
    return this.bootstrap.identity;
  }

  /** Null: it belongs to no cluster yet. */
  get clusterUuid(): string | null {
    return this.bootstrap.clusterUuid;
  }

  /** This store is a member, as far as is known here. */
  get isMember(): boolean {
    const { identity } = this;
    return membersOf(identity)?.[this.#node]?.storeId === identity.storeId;
  }

  /** Why a store that belonged to the cluster has no part in it any more; "" when it has. */
  get removedWhy(): string {
    return this.isMember ? "" : removedText(this.#node);
  }

  // What is on its disk.

  persist(change: Change): void {
    const promises = this.#writeCounter.withOneMore();
    this.#out.effect({ kind: "persist", ...NOTHING_TO_STORE, ...change, promises });
  }

  /** What it has heard of the promises of others, from time to time. */
  persistPeerCounts(nowMs: MonotonicMs): void {
    if (!this.#writeCounter.isDue(nowMs)) return;
    const promises = this.#writeCounter.toStore();
    this.#out.effect({ kind: "persist", ...NOTHING_TO_STORE, promises });
  }

  /**
   * What Raft wants there. A commit index alone need not be durable (see @quorate/raft): it is
   * written with the next thing that must be.
   */
  persistReady({ hardState, install, append, forget }: Ready): void {
    const isVital =
      install !== null ||
      append.length > 0 ||
      forget !== null ||
      (hardState !== null && mustBeDurable(this.#saved, hardState));
    if (isVital) {
      this.#saved = hardState ?? this.#unsaved ?? this.#saved;
      this.#unsaved = null;
      this.persist({ hardState: this.#saved, install, append, forget });
    } else if (hardState !== null) {
      this.#unsaved = hardState;
    }
  }

  // Who belongs to the cluster.

  /** Where this store is refused the node has no vote, and may run resources all the same. */
  learn(known: KnownMembers): void {
    const { electorate } = this;
    if (!electorate.learn(known) || electorate.roster === null) return;
    const { roster: names, learners } = electorate;
    this.#out.effect({ kind: "roster", names, learners });
  }

  /**
   * An entry or a snapshot has changed the members: they hold from here on. Stored at once, with
   * the commit index: after a restart this node must not go back to members that are gone.
   */
  applyMemberList(roster: Roster | null): void {
    const { identity } = this;
    if (roster === null || roster.changedAt <= (identity.changedAt ?? 0)) return;
    const next = this.#identityWith(roster);
    this.bootstrap.initialised(next);
    this.#saved = this.#unsaved ?? this.#saved;
    this.#unsaved = null;
    this.persist({ hardState: this.#saved, identity: next });
    this.learn(next);
    const { voters, learners } = this.electorate;
    // What a leader knows of the log in an old store must not count for the new one
    const isSame = (name: NodeName): boolean => !hasNewStore(name, identity, next);
    const kept = { voters: voters.filter(isSame), learners: learners.filter(isSame) };
    for (const members of [kept, { voters, learners }])
      this.#out.raft({ kind: "members", members });
    if (this.removedWhy !== "") this.#out.log("warn", this.removedWhy);
  }

  /**
   * True: the cluster goes on without this store. That is kept, or those that were cut off together
   * would make a majority again after their next start.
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
   * A store of version 0.1.0 does not say with whom its log begins: until the first change that
   * are the voters.
   */
  #identityWith(roster: Roster): StoredIdentity {
    const { identity } = this;
    const founders = identity.founders ?? this.electorate.voters;
    return withRoster({ ...identity, founders }, roster);
  }

  // What it says of itself, and what others say of theirs.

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

  /** Version 0.1.0 does not tell its store: then the name has to do. */
  senderStoreOf(packet: Packet): SenderStore {
    const known = membersOf(this.identity)?.[senderOf(packet)]?.storeId;
    const { storeId = known } = packet.kind === "hello" ? packet.hello : packet;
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
   * True if the sender is a member with the same member list, and the write counters show neither
   * store to be stale. Records nothing: the sender's counter may include a write in progress.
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
   * False: the sender has promised more than this packet knows. It is late, or its store is old,
   * which the answer tells.
   */
  observeWriteCount({ storeId, promises }: Packet, nowMs: MonotonicMs): boolean {
    if (storeId === undefined || promises === undefined) return true;
    return this.#writeCounter.observe({ storeId, count: promises }, nowMs);
  }

  /** Another node knows more of this store's promises than the store does. */
  checkRememberedCount(remembered: StoreCount | undefined): void {
    const isOwn = remembered?.storeId === this.identity.storeId;
    if (isOwn && remembered.count > this.#writeCounter.made) this.doubt(remembered.count);
  }

  /** Before anything else is answered. `count`: promises that others know of. */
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
      return packet.from;
  }
}

/** Something in it was or will be told to others, and must be durable first. */
function mustBeDurable(before: HardState, now: HardState): boolean {
  return now.term !== before.term || now.votedFor !== before.votedFor || now.doubt !== before.doubt;
}

/** The cluster goes on without this store, or with another one under the node's name. */
function removedText(node: NodeName): string {
  return (
    `the store of ${node} was removed from the cluster, or replaced: it takes no part. To take ${node} ` +
    "in again, stop its policy-engine, move that service's directory away and start it. " +
    `Then ${joinAdvice(node)}. If ${node} is still listed, run instead: quorate node replace ${node}`
  );
}
