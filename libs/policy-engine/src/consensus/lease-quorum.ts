/**
 * Renews a watchdog lease without the Raft leader: in idle mode, and when a stalled disk blocks
 * linearizable reads. The node asks the voters directly, and each voter answers from memory. Every
 * committed entry is held by at least one voter of any majority. A majority of grants therefore
 * proves that no fence intent for this boot was committed before the request. Source:
 * docs/adr/0024-watchdog.md.
 */
import { WATCHDOG_ATTRIBUTE, noticeOf } from "@quorate/cib";
import { type BootId, type NodeName } from "@quorate/core";
import type { Command, Replica } from "@quorate/replica";
import type { CommandCodec } from "../io/engine-io.ts";
import type { LocalObservations } from "../io/local-observations.ts";
import type { LeasePacket, LeaseRequest } from "../io/packet.ts";
import { isCaughtUpMember } from "../node-state/two-node-mode.ts";
import { watchdogView } from "../node-state/watchdog-reset-promise.ts";
import type { LocalStore } from "./local-store.ts";
import type { RaftDriver } from "./raft-driver.ts";

/**
 * A voter with more unapplied log entries than this refuses every lease, instead of searching the
 * entries for a fence intent.
 */
const UNAPPLIED_MAX = 1_000;

export interface LeaseQuorumOptions {
  readonly config: { readonly node: NodeName };
  readonly codec: CommandCodec;
  readonly replica: Replica;
  readonly store: LocalStore;
  readonly consensus: Pick<RaftDriver, "entry">;
  readonly observations: Readonly<LocalObservations>;
  /** Absent if the cluster cannot be in two-node mode. */
  readonly twoNode?: {
    readonly otherVoter: NodeName | null;
    readonly peerFailover: { readonly ignoresPeer: boolean };
  };
}

export type SendLeasePacket = (to: NodeName, packet: LeasePacket) => void;

interface Round {
  readonly request: LeaseRequest;
  /** The version of the member list when the round began. */
  readonly changedAt: number;
  readonly granted: Set<NodeName>;
  readonly onGranted: () => void;
}

export class LeaseQuorum {
  readonly #options: LeaseQuorumOptions;
  #round: Round | null = null;

  constructor(options: LeaseQuorumOptions) {
    this.#options = options;
  }

  /**
   * Starts a round of lease requests to the voters, and abandons the previous round. `onGranted` is
   * called at most once. Returns false if this node itself cannot grant the lease.
   */
  request(
    { id, bootId }: { readonly id: string; readonly bootId: BootId },
    ports: { readonly send: SendLeasePacket; readonly onGranted: () => void },
  ): boolean {
    const { config, replica, store } = this.#options;
    const { node } = config;
    const { announcedMs } = watchdogView(replica, { node, bootId });
    this.#round = null;
    if (announcedMs === null) return false;
    const request = { from: node, id, bootId, announcedMs };
    if (!this.mayGrant(request)) return false;
    const { onGranted } = ports;
    this.#round = { request, changedAt: this.#changedAt, granted: new Set([node]), onGranted };
    for (const to of store.electorate.voters.filter((voter) => voter !== node))
      ports.send(to, { ...store.head(store.clusterUuid!, to), kind: "leaseRequest", ...request });
    this.#countGrants();
    return true;
  }

  /**
   * Handles a lease request or grant. Writes nothing to the store, so this method may be called
   * while a disk write is in progress.
   */
  receive(packet: LeasePacket, send: SendLeasePacket): void {
    const { config, store } = this.#options;
    if (!store.agreesWith(packet) || this.#options.twoNode?.peerFailover.ignoresPeer === true)
      return;
    if (packet.kind === "leaseRequest") {
      if (!this.mayGrant(packet)) return;
      const head = store.head(packet.clusterId, packet.from);
      send(packet.from, { ...head, kind: "leaseGrant", from: config.node, id: packet.id });
    } else if (packet.id === this.#round?.request.id) {
      this.#round.granted.add(packet.from);
      this.#countGrants();
    }
  }

  /**
   * True if this voter may grant the lease: neither its replica nor its unapplied log entries
   * contradict the request.
   */
  mayGrant({ from: node, bootId, announcedMs }: LeaseRequest): boolean {
    const { codec, consensus, replica, observations, store } = this.#options;
    // Grant no lease before the first tick, because a store restored from a backup is not marked as
    // stale until that tick
    if (observations.tickedAtMs === 0 || observations.raft.hasStaleStore || !store.isMember)
      return false;
    const view = watchdogView(replica, { node, bootId });
    if (view.standing !== "member" || view.announcedMs !== announcedMs) return false;
    for (let ahead = 1; ahead <= UNAPPLIED_MAX; ahead += 1) {
      const entry = consensus.entry(replica.applied + ahead);
      if (entry === null) return true;
      if (entry.data.length === 0) continue;
      if (affectsLease(codec.peek?.(entry.data) ?? codec.decode(entry.data), node)) return false;
    }
    return false;
  }

  /**
   * True if this node's own grant suffices. One of two voters holds every committed entry, so it
   * would know of a fence intent. SBD is the exception: the peer can use it without a log entry.
   */
  mayGrantAlone({ from: node, bootId }: Pick<LeaseRequest, "from" | "bootId">): boolean {
    const { replica, twoNode } = this.#options;
    if ((twoNode?.otherVoter ?? null) === null) return false;
    return (
      isCaughtUpMember(replica, { node, bootId }) &&
      !("sbd" in (noticeOf(replica.cib.root, node) ?? {}))
    );
  }

  get #changedAt(): number {
    return this.#options.store.identity.changedAt ?? 0;
  }

  #countGrants(): void {
    const round = this.#round;
    if (round === null || round.changedAt !== this.#changedAt) return;
    const { voters } = this.#options.store.electorate;
    const grants = voters.filter((voter) => round.granted.has(voter)).length;
    if (2 * grants <= voters.length && !this.mayGrantAlone(round.request)) return;
    this.#round = null;
    if (this.mayGrant(round.request)) round.onGranted();
  }
}

function affectsLease(command: Command, node: NodeName): boolean {
  if (command.kind === "fenceStarted") return command.target === node;
  if (command.kind === "attribute")
    return command.node === node && command.name === WATCHDOG_ATTRIBUTE;
  // If its peer loses the vote, the node still holds every committed entry
  return command.kind === "members" && (command.change !== "demote" || command.node === node);
}
