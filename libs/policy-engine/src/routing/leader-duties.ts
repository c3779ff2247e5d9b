/** The Raft leader's duties besides being the DC: promoting learners, and handing over. */
import { serializeCib } from "@quorate/cib";
import { FEATURE_LEVEL, type NodeName, type Time } from "@quorate/core";
import { INITIAL_CIB_REQUEST } from "@quorate/replica";
import { byWorkingLinks } from "../node-state/link-faults.ts";
import type { EngineParts } from "./engine-parts.ts";

export class LeaderDuties {
  readonly #parts: EngineParts;

  constructor(parts: EngineParts) {
    this.#parts = parts;
  }

  /** Does the leader's periodic work, even if the leader is a witness. */
  lead(time: Time): void {
    const { maintenance, clientRequests } = this.#parts;
    const alarm = maintenance.repairDivergence(time);
    if (alarm !== null) clientRequests.forward([alarm], time);
    this.#handOver(time);
    this.#promoteLearners(time);
  }

  /**
   * True on the DC once Raft has processed the last membership change. Until then, its replication
   * progress for a node may refer to the node's previous store.
   */
  get isMemberListSettled(): boolean {
    const { dc, out, members } = this.#parts;
    return dc.leading && !out.isChangingMembers && !members.isChanging;
  }

  becomeDc(term: number, time: Time): void {
    const { dc, replica, config, clientRequests } = this.#parts;
    dc.lead(term, time);
    if (replica.lastChange.atMs > 0) return;
    const { node, initialCib } = config;
    const xml = initialCib ?? serializeCib(replica.cib);
    const operation = { kind: "replace", section: "all", xml, force: true } as const;
    const by = `the initial CIB of ${node}`;
    const requestId = INITIAL_CIB_REQUEST;
    const command = { kind: "cib", atMs: time.wallMs, requestId, by, operation } as const;
    clientRequests.add(requestId, command, time.nowMs);
    clientRequests.forwardDue(time);
  }

  resign(): void {
    const { observations, config, store, consensus, witness } = this.#parts;
    if (!observations.leads) return;
    const { node } = config;
    const ranked = byWorkingLinks(observations.report?.peers ?? []).map((peer) => peer.node);
    const others = store.electorate.voters
      .filter((name) => name !== node && !witness.has(name))
      .toSorted((a, b) => ranked.indexOf(a) - ranked.indexOf(b));
    consensus.transferLeadership(others);
  }

  /** A witness is no DC. Nor is a node that cannot raise the level, but an older release can be. */
  #handOver({ nowMs }: Time): void {
    const { witness, migration, levels, observations, consensus, replica, stores, out } =
      this.#parts;
    const { term } = observations.raft;
    const isBlocked = migration.obstacle !== "";
    // Until then, the replica may lack the previous DC's reason to hand over
    if (!(witness.isWitness || isBlocked) || consensus.termAt(replica.applied) !== term) return;
    const mayLead = (node: NodeName): boolean =>
      !levels.isIgnored(node, replica.featureLevel) &&
      (migration.isOperating || (isBlocked && (levels.of(node) ?? Infinity) < FEATURE_LEVEL));
    // Two DCs of an older release would pass the turn back and forth for ever
    const unreached = migration.isOperating ? replica.unreached : new Set<NodeName>();
    const to = witness.successor(observations.report, { term, unreached, stores, mayLead }, nowMs);
    if (to !== null) out.raft({ kind: "transfer", to });
  }

  /** Promotes a learner once it has caught up, so that a new voter never delays commits. */
  #promoteLearners(time: Time): void {
    const { store, consensus, stores, twoNode, replica, clientRequests } = this.#parts;
    if (!this.isMemberListSettled) return;
    const node = store.electorate.learners.find(
      (name) =>
        consensus.isUpToDate(name) &&
        !stores.hasSwitchedStores(name) &&
        twoNode.mayPromote(name, time),
    );
    if (node === undefined) return;
    const requestId = `promote-${node}-${replica.applied}`;
    const what = { kind: "members", change: "promote", node, by: "the cluster" } as const;
    clientRequests.forward([{ ...what, atMs: time.wallMs, requestId }], time);
  }
}
