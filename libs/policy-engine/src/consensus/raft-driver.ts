/**
 * Drives the Raft state machine of the raft package: ticks, campaigns, leadership transfers and
 * proposals.
 */
import type { LogIndex, MonotonicMs, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import { type Entry, type Raft, type Ready, type StoredState, createRaft } from "@quorate/raft";
import type { EngineConfig } from "../io/engine-config.ts";
import type { LocalStore } from "./local-store.ts";
import type { LocalObservations } from "../io/local-observations.ts";
import type { Replica } from "@quorate/replica";
import type { StepOutput } from "../io/step-output.ts";
import { isAskedToLeave } from "../node-state/leave-request.ts";
import { brokenPaths, linkFaults } from "../node-state/link-faults.ts";

export interface RaftDriverOptions {
  readonly config: Pick<
    EngineConfig,
    "node" | "witnesses" | "tickMs" | "electionTicks" | "heartbeatTicks" | "campaignStaggerMs"
  >;
  readonly store: LocalStore;
  readonly stored: StoredState;
  readonly seed: number;
  readonly out: StepOutput;
}

/** The largest payload of one append message. */
const APPEND_BYTES_MAX = 192 * 1024;
const IN_FLIGHT_MAX = 64;
const EMPTY_STORE: StoredState = { hardState: { term: 0, votedFor: null, commit: 0 }, entries: [] };

export class RaftDriver {
  readonly #options: RaftDriverOptions;
  #raft: Raft;
  /** Proposals that Raft rejected because a leadership transfer was in progress. */
  #rejected: Uint8Array[] = [];
  #campaignAtMs: MonotonicMs | null = null;

  constructor(options: RaftDriverOptions) {
    this.#options = options;
    this.#raft = this.#start(options.stored);
  }

  /** Restarts Raft after bootstrap, with the new member list and an empty log. */
  restart(): void {
    this.#raft = this.#start(EMPTY_STORE);
  }

  get status(): ReturnType<Raft["status"]> {
    return this.#raft.status();
  }

  get lastIndex(): LogIndex {
    return this.#raft.lastIndex();
  }

  get isQuiescent(): boolean {
    return this.#raft.isQuiescent();
  }

  isUpToDate(node: NodeName): boolean {
    return this.#raft.isUpToDate(node);
  }

  entry(index: LogIndex): Entry | null {
    return this.#raft.entry(index);
  }

  termAt(index: LogIndex): number | null {
    return this.#raft.termAt(index);
  }

  step(inputs: Parameters<Raft["step"]>[0]): Ready {
    const ready = this.#raft.step(inputs);
    this.#rejected.push(...ready.rejected);
    return ready;
  }

  /**
   * Proposes an entry. If earlier proposals are waiting for a retry, the entry queues behind them,
   * so that executor reports stay in order.
   */
  propose(data: Uint8Array): void {
    if (this.#rejected.length > 0) this.#rejected.push(data);
    else this.#options.out.raft({ kind: "propose", data: [data] });
  }

  /** True if the log has entries after `index`, or proposals wait for `proposeAgain`. */
  isAheadOf(index: LogIndex): boolean {
    return this.lastIndex > index || this.#rejected.length > 0;
  }

  /** With `mayCampaign` false, this node never starts an election. */
  tick(mayCampaign: boolean, sinceLastMs: number): void {
    const { config, store, out } = this.#options;
    const isLate = sinceLastMs > 2 * config.tickMs;
    if (store.isMember)
      out.raft({
        kind: "tick",
        ...(!mayCampaign && { isPassive: true }),
        ...(isLate && { isLate }),
      });
  }

  /**
   * Retries the proposals that Raft rejected during a leadership transfer. The DC proposes each
   * entry only once, so the entries would otherwise be lost if the transfer fails.
   */
  proposeAgain(isLeader: boolean): void {
    if (this.#rejected.length > 0 && isLeader)
      this.#options.out.raft({ kind: "propose", data: this.#rejected });
    this.#rejected = [];
  }

  /**
   * Starts an election if this node's scheduled campaign time has come. Followers have staggered
   * campaign times.
   */
  campaignIfDue(nowMs: MonotonicMs, mayCampaign: () => boolean): void {
    if (this.#campaignAtMs === null || nowMs < this.#campaignAtMs) return;
    this.#campaignAtMs = null;
    if (mayCampaign()) this.#options.out.raft({ kind: "campaign" });
  }

  onLeader(): void {
    this.#campaignAtMs = null;
  }

  /**
   * Schedules an early election when a majority suspects the leader, or has never heard it. Live
   * followers campaign one after another, by rank. Returns true if this node's campaign was
   * scheduled, possibly for right now.
   */
  leaderMayBeDead(
    report: MembershipReport,
    { raft }: Pick<LocalObservations, "raft">,
    { replica, nowMs }: { readonly replica: Replica; readonly nowMs: MonotonicMs },
  ): boolean {
    const { config, store, out } = this.#options;
    const { leader, role } = raft;
    if (leader === null || role === "leader" || store.clusterUuid === null) return false;
    if (this.#campaignAtMs !== null || !cannotLead(report, leader)) return false;
    const reachable = report.peers.filter(({ state }) => state === "alive").map(({ node }) => node);
    const { witnesses = [], campaignStaggerMs } = config;
    const alive = byRank([report.node, ...reachable], { replica, witnesses });
    this.#campaignAtMs = nowMs + alive.indexOf(report.node) * campaignStaggerMs;
    out.raft({ kind: "peerDead", node: leader });
    return true;
  }

  /** Transfers leadership to the first of `nodes` whose log is up to date. */
  transferLeadership(nodes: readonly NodeName[]): void {
    const next = nodes.find((node) => this.isUpToDate(node));
    if (next !== undefined) this.#options.out.raft({ kind: "transfer", to: next });
  }

  #start(state: StoredState): Raft {
    const { config, store, seed } = this.#options;
    const { node, electionTicks, heartbeatTicks } = config;
    const { voters, learners } = store.electorate;
    const limits = { appendBytesMax: APPEND_BYTES_MAX, inFlightMax: IN_FLIGHT_MAX };
    const settings = { node, voters, learners, electionTicks, heartbeatTicks, ...limits };
    return createRaft(settings, state, seed);
  }
}

/**
 * True if a majority suspects the node, or has never received a heartbeat from it. It may still
 * send Raft messages, but without its membership service it cannot act as the DC.
 */
export function cannotLead(report: MembershipReport | null, node: NodeName): boolean {
  const peer = report?.peers.find((one) => one.node === node);
  if (report === null || peer === undefined) return false;
  const isUnheard = peer.state === "pending" && peer.heardBy.length === 0;
  return peer.majoritySuspects || (isUnheard && report.connectedQuorum);
}

/**
 * Sorts nodes into campaign order. Witnesses and leaving nodes come last, because they would only
 * transfer leadership again. Of the others, those with the fewest failed links come first.
 */
function byRank(
  nodes: readonly NodeName[],
  { replica, witnesses }: { replica: Replica; witnesses: readonly NodeName[] },
): readonly NodeName[] {
  const last = new Set(
    nodes.filter((node) => witnesses.includes(node) || isAskedToLeave(replica.cib, node)),
  );
  const faults = linkFaults(replica);
  const broken = new Map(nodes.map((node) => [node, brokenPaths(faults, node).size]));
  return nodes.toSorted(
    (a, b) =>
      Number(last.has(a)) - Number(last.has(b)) ||
      broken.get(a)! - broken.get(b)! ||
      (a < b ? -1 : 1),
  );
}
