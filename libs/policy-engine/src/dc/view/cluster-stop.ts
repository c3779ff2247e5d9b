/**
 * The DC's part in stopping and starting the whole cluster. Source: docs/adr/0042-cluster-stop.md.
 *
 * The scheduler stops the resources. Once none is active, the DC closes every executor, its own
 * too, and then commits a view without members. No node is expected any more, so none is fenced.
 * Invariant: the view is emptied only while all executors are closed and no resource is active.
 */
import {
  CLUSTER_STOP_DOCUMENT,
  type Cib,
  clusterStopBoots,
  isClusterStopRequested,
} from "@quorate/cib";
import type { MonotonicMs, Time } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { type Replica, hasFenceIntent, votersOf } from "@quorate/replica";
import { readState } from "@quorate/scheduler";
import type { PeerStores } from "../../consensus/peer-store-id-tracker.ts";
import type { DcEffect } from "../../io/effects.ts";
import type { ViewRules } from "../../io/engine-config.ts";
import { isKeptOut } from "../../node-state/leave-request.ts";
import { doubtAboutBoot, isNameTaken } from "../../node-state/new-boot.ts";
import { isClusterStopped } from "../../node-state/stopped-cluster.ts";
import type { Executors } from "../transition/executors.ts";
import type { ViewProposal } from "./view-policy.ts";

/** A start that is not applied within this time is proposed again. */
const START_RETRY_MS = 3_000;

export interface ClusterStopOptions {
  /** Identifies this DC and its term. */
  readonly name: string;
  readonly replica: Replica;
  readonly executors: Pick<Executors, "close" | "closed" | "reopen">;
  readonly rules: ViewRules;
  readonly emit: (effect: DcEffect) => void;
}

/**
 * `acting`: a transition or a fencing is in progress. `deciding`: the scheduler has yet to see the
 * current state. `idle`: it has seen that state, and nothing more can be done.
 */
export type DcActivity = "acting" | "deciding" | "idle";

export class ClusterStop {
  readonly #options: ClusterStopOptions;
  /** `reopening` lasts until the next view, whose claims make the executors accept commands. */
  #gates: "open" | "closing" | "reopening" = "open";
  #checked: { readonly cib: Cib; readonly isInactive: boolean } | null = null;
  /** Since when every reachable node has booted after the stop. */
  #rebootedSinceMs: MonotonicMs | null = null;
  #startProposedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  /** The scheduler waits for returning nodes until this time. */
  #gathersUntilMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(options: ClusterStopOptions) {
    this.#options = options;
  }

  /** True if a closed executor does not mean that its node leaves by itself. */
  get holdsMembers(): boolean {
    return this.#gates !== "open";
  }

  /** True if a view must be committed even if its members stay the same. */
  get needsView(): boolean {
    return this.#gates === "reopening";
  }

  /**
   * True if the cluster is to start without this node. A DC is always in its own view. The only
   * voter has no successor: it joins, and leaves as usual once another node has a vote.
   */
  needsSuccessor(report: MembershipReport): boolean {
    const { replica } = this.#options;
    if (votersOf(replica.roster?.members ?? {}).length === 1) return false;
    const isStarting = replica.view.members.length === 0 && !isClusterStopRequested(replica.cib);
    return isStarting && isKeptOut(replica, report);
  }

  onView(): void {
    if (this.#gates === "reopening" || this.#options.replica.view.members.length === 0)
      this.#gates = "open";
  }

  /** Returns the view without members if it is due or must be kept, and otherwise null. */
  advance(report: MembershipReport, activity: DcActivity, time: Time): ViewProposal | null {
    const { replica, executors, rules } = this.#options;
    const { members } = replica.view;
    const isRequested = isClusterStopRequested(replica.cib);
    const hasRebooted = isRequested && this.#haveAllRebooted(report);
    if (hasRebooted) this.#startAfterPowerOn(report, time);
    else this.#rebootedSinceMs = null;
    if (isClusterStopped(replica) || this.needsSuccessor(report))
      return { members: [], gone: [], awaited: [], candidates: [] };
    if (members.length === 0 && replica.view.id > 0)
      this.#gathersUntilMs = time.nowMs + rules.initialDeadTimeMs;
    const mayLeave = isRequested && !hasRebooted;
    if (this.#gates === "closing" && (!mayLeave || activity === "acting")) {
      executors.reopen();
      this.#gates = "reopening";
    }
    if (!mayLeave || activity !== "idle" || this.needsView || !this.#isInactive(time)) return null;
    this.#gates = "closing";
    for (const { node } of members) executors.close(node, time);
    if (!members.every(({ node }) => executors.closed.has(node))) return null;
    const reason = "the cluster was stopped";
    const gone = members.map(({ node }) => ({ node, how: "left", reason }) as const);
    return { members: [], gone, awaited: [], candidates: [] };
  }

  /**
   * True while a cluster that starts has yet to admit a reachable node. The resources would
   * otherwise all start on the first one.
   */
  isGathering({ peers }: MembershipReport, stores: PeerStores, nowMs: MonotonicMs): boolean {
    if (nowMs >= this.#gathersUntilMs) return false;
    const mayBeAnother = (peer: PeerReport): boolean =>
      isNameTaken(doubtAboutBoot(this.#options.replica, peer, stores.of(peer.node, nowMs)));
    if (peers.some((peer) => this.#isReturning(peer) && !mayBeAnother(peer))) return true;
    this.#gathersUntilMs = nowMs;
    return false;
  }

  #isReturning({ node, state, bootId }: PeerReport): boolean {
    const { replica, rules } = this.#options;
    const record = replica.nodes.get(node);
    if (state !== "alive" || bootId === null || rules.witnesses?.includes(node) === true)
      return false;
    if (record === undefined || record.condition === "member") return false;
    if (isKeptOut(replica, { node, bootId })) return false;
    return !hasFenceIntent(replica, { node, bootId });
  }

  /** True if no node must be fenced, and the members run nothing but fence devices. */
  #isInactive({ wallMs }: Time): boolean {
    const { cib, view } = this.#options.replica;
    if (this.#checked?.cib === cib) return this.#checked.isInactive;
    const { nodes, resources } = readState(cib, wallMs);
    const isActive = resources.some(
      ({ agent, runningOn }) =>
        agent.class !== "stonith" && view.members.some(({ node }) => runningOn.includes(node)),
    );
    this.#checked = { cib, isInactive: !isActive && !nodes.some(({ unclean }) => unclean) };
    return this.#checked.isInactive;
  }

  /**
   * True if no reachable node is still in the boot that it had at the last request, or with which
   * it left. The power may fail before the nodes have left.
   */
  #haveAllRebooted(report: MembershipReport): boolean {
    const boots = clusterStopBoots(this.#options.replica.cib);
    const running = [report, ...report.peers.filter(isReachable)];
    return !running.some(({ bootId }) => bootId !== null && boots.includes(bootId));
  }

  /** As in a cold start, a silent node is waited for. */
  #startAfterPowerOn({ peers }: MembershipReport, { nowMs, wallMs }: Time): void {
    const { name, replica, rules, emit } = this.#options;
    this.#rebootedSinceMs ??= nowMs;
    const areAllUp = peers.every(isReachable);
    if (!areAllUp && nowMs - this.#rebootedSinceMs < rules.initialDeadTimeMs) return;
    if (nowMs - this.#startProposedAtMs < START_RETRY_MS) return;
    this.#startProposedAtMs = nowMs;
    emit({
      kind: "propose",
      command: {
        kind: "document",
        atMs: wallMs,
        requestId: `${name}/start/${nowMs}`,
        name: CLUSTER_STOP_DOCUMENT,
        expected: replica.documents.get(CLUSTER_STOP_DOCUMENT)?.version ?? 0,
        text: "",
        by: "the cluster",
      },
    });
  }
}

function isReachable({ state }: PeerReport): boolean {
  return state === "alive" || state === "leaving";
}
