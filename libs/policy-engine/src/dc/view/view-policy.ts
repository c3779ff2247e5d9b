/**
 * Computes the next view (the agreed list of members) from this DC's current knowledge. The
 * function is pure, and is called at every step of the DC. Source: decisions D3 (removal needs
 * suspicion by a majority of voters), D4 (executors that do not answer the DC) and D5 (boot ids,
 * cold start).
 */
import { DOCUMENTS_LEVEL, type MonotonicMs, type NodeName } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import {
  type LostNode,
  type NodeRecord,
  type Replica,
  type ViewMember,
  hasFenceIntent,
} from "@quorate/replica";
import type { PauseAllowances } from "../../liveness/pause-allowances.ts";
import { isAskedToLeave } from "../../state-queries/leave-request.ts";
import { mayBeAnother } from "../../consensus/recovered-state.ts";
import { mayStillRun } from "../../consensus/peer-store-id-tracker.ts";
import type { ViewRules } from "../../io/engine-config.ts";
import { type NodeFacts, ruleFor } from "./view-table.ts";

/** Membership reports every 900 ms. After this long without a report, it is down or hangs. */
const REPORT_AGE_MS_MAX = 3_000;

export interface ViewInput {
  readonly replica: Replica;
  readonly report: MembershipReport;
  readonly nowMs: MonotonicMs;
  /**
   * When this node started listening: the start time of its policy-engine or of its membership
   * service, whichever is later.
   */
  readonly startedAtMs: MonotonicMs;
  /**
   * When this node became the leader, and when each peer became reachable. By default, both count
   * as having always been so.
   */
  readonly leadingSinceMs?: MonotonicMs;
  readonly reachableSinceMs?: (node: NodeName) => MonotonicMs;
  /**
   * Returns when a node was added to the cluster, if the node was added while this process ran. By
   * default, no node counts as newly added.
   */
  readonly addedAtMs?: (node: NodeName) => MonotonicMs;
  /**
   * Returns whether a peer uses the store that the member list names (`known`), or null if the peer
   * has sent no packet yet. Default: `known`.
   */
  readonly storeOf?: (node: NodeName) => "known" | "other" | null;
  /** When `report` arrived. Default: now. */
  readonly reportedAtMs?: MonotonicMs;
  /** Returns true if the peer's policy-engine has sent a packet since `report` arrived. */
  readonly hasSentSinceReport?: (node: NodeName) => boolean;
  /**
   * True if this DC committed the current view, and so has seen the view's members and asked their
   * executors to obey it.
   */
  readonly ownView: boolean;
  /** Nodes whose executor did not answer a request from the DC in time, with the reason. */
  readonly uncommandable: ReadonlyMap<NodeName, string>;
  /** Nodes that still send heartbeats although their fencing succeeded. */
  readonly contradicted?: ReadonlySet<NodeName>;
  /** Nodes that were asked to leave and whose executors have stopped accepting commands. */
  readonly closed?: ReadonlySet<NodeName>;
  /**
   * Reports which unresponsive nodes the DC is still waiting for. By default, the DC waits for no
   * node.
   */
  readonly allowances?: Pick<
    PauseAllowances,
    "suspect" | "endedBy" | "toleratesExecutor" | "toleratesSilence" | "awaitsReturn"
  >;
  readonly rules: ViewRules;
}

export interface ViewProposal {
  readonly members: readonly ViewMember[];
  readonly gone: readonly LostNode[];
  /**
   * Configured nodes not seen since the cold start. Nothing is scheduled until the list is empty.
   */
  readonly awaited: readonly NodeName[];
}

type Verdict =
  | { readonly kind: "member"; readonly member: ViewMember }
  | { readonly kind: "gone"; readonly gone: LostNode }
  | { readonly kind: "awaited" }
  | { readonly kind: "out" };

export function proposeView(input: ViewInput): ViewProposal {
  const members: ViewMember[] = [{ node: input.report.node, bootId: input.report.bootId }];
  const gone: LostNode[] = [];
  const awaited: NodeName[] = [];
  const peers = new Map(input.report.peers.map((peer) => [peer.node, peer]));
  const inView = new Map(input.replica.view.members.map((member) => [member.node, member]));
  for (const [node, record] of input.replica.nodes) {
    if (node === input.report.node) continue;
    const verdict = judge(input, { node, record, peer: peers.get(node), inView: inView.get(node) });
    switch (verdict.kind) {
      case "member":
        members.push(verdict.member);
        break;
      case "gone":
        gone.push(verdict.gone);
        break;
      case "awaited":
        awaited.push(node);
        break;
      case "out":
        break;
    }
  }
  return { members: members.sort((a, b) => (a.node < b.node ? -1 : 1)), gone, awaited };
}

/** Whether the proposal differs from the committed view. */
export function viewDiffers(proposal: ViewProposal, replica: Replica, dc: NodeName): boolean {
  const now = replica.view.members;
  return (
    replica.view.dc !== dc ||
    proposal.gone.length > 0 ||
    now.length !== proposal.members.length ||
    proposal.members.some(
      ({ node, bootId }, index) => now[index]?.node !== node || now[index]?.bootId !== bootId,
    )
  );
}

/** The information about one node that the view rules use. */
interface Subject {
  readonly node: NodeName;
  readonly record: NodeRecord;
  readonly peer: PeerReport | undefined;
  readonly inView: ViewMember | undefined;
}

/** Finds the row of view-table.ts that matches the node, and applies that row's rule. */
function judge(input: ViewInput, subject: Subject): Verdict {
  const { node, record, peer, inView } = subject;
  const rule = ruleFor({
    role: roleOf(input, subject),
    boot: bootOf(input, subject),
    view: viewEntryOf(subject),
    health: healthOf(input, subject),
  });
  const unchanged: Verdict =
    inView === undefined ? { kind: "awaited" } : { kind: "member", member: inView };
  switch (rule) {
    case "keep":
      return unchanged;
    case "ignore":
      return { kind: "out" };
    case "admitIfReady":
      return judgeCandidate(input, peer!);
    case "awaitStart":
      return judgeUnseen(input, node, peer);
    case "awaitPause":
      return judgeSilent(input, peer!, unchanged);
    case "leftAsWitness":
      if (record.condition === "left") return { kind: "out" };
      return left(node, "it is a witness and runs no resources");
    case "leftOnRequest":
      return left(node, "it was stopped");
    case "lostBeingFenced":
      return lost(node, "it is being fenced");
    case "lostStillRunning":
      return lost(node, "it still sends heartbeats although it was confirmed off");
    case "lostNoAnswer":
      return lost(node, input.uncommandable.get(node)!);
    case "lostHung":
      return lost(node, `its executor shows no progress for ${peer?.progress?.executorAgeMs} ms`);
  }
}

/**
 * Returns the node's role. A node that has ever been a member may be running resources, so it does
 * not count as a witness even if it is now configured as one.
 */
function roleOf(input: ViewInput, { node, record, inView }: Subject): NodeFacts["role"] {
  const wasNeverMember = record.bootId === null && record.isCutOff !== true;
  if (wasNeverMember && input.rules.witnesses?.includes(node) === true) return "witness";
  return inView !== undefined && input.closed?.has(node) === true ? "stopped" : "ordinary";
}

function bootOf(input: ViewInput, { node, record, peer, inView }: Subject): NodeFacts["boot"] {
  const { replica, ownView, contradicted } = input;
  if (peer === undefined || peer.state === "pending" || peer.bootId === null) {
    if (inView === undefined) return "none";
    return ownView || isVouchedFor(input, peer) || isNew(input, node) ? "vouched" : "none";
  }
  const { bootId } = peer;
  if (mayBeAnother(record, bootId)) return "unverified";
  if (hasFenceIntent(replica, { node, bootId })) {
    const isContradicted = record.condition === "fenced" && contradicted?.has(node) === true;
    return isContradicted ? "contradicted" : "fenceIntent";
  }
  const hasLeft = record.condition === "left" && record.bootId === bootId;
  return hasLeft && isAskedToLeave(replica.cib, node) ? "left" : "live";
}

function viewEntryOf({ record, peer, inView }: Subject): NodeFacts["view"] {
  if (inView === undefined) return record.condition === "member" ? "expected" : "absent";
  return inView.bootId === peer?.bootId ? "sameBoot" : "otherBoot";
}

function healthOf(input: ViewInput, { node, peer }: Subject): NodeFacts["health"] {
  if (peer?.majoritySuspects === true) return "suspected";
  if (input.uncommandable.has(node)) return "noAnswer";
  if (peer?.state === "leaving") return "leaving";
  const ageMs = peer?.state === "alive" ? (peer.progress?.executorAgeMs ?? 0) : 0;
  const isOverdue = ageMs > input.rules.commandDeadTimeMs;
  return isOverdue && input.allowances?.toleratesExecutor(node, ageMs) !== true ? "hung" : "ok";
}

/**
 * Judges a node whose current boot is not in the view. The node is admitted if it is connected both
 * ways, is ready for commands, and its previous boot has certainly ended.
 *
 * The DC waits only a limited time for a node that is reachable but not ready, so that one broken
 * executor cannot block the cluster's start. For a node that boots late and completes the quorum,
 * that time starts again, because the node's services may start one by one. During the wait, a
 * rebooted member keeps its old view entry; at a cold start it is listed as awaited instead.
 */
function judgeCandidate(input: ViewInput, peer: PeerReport): Verdict {
  const {
    rules,
    replica,
    nowMs,
    startedAtMs,
    ownView,
    leadingSinceMs = Number.NEGATIVE_INFINITY,
    storeOf = () => "known",
  } = input;
  const ready = (age: number | null | undefined): boolean =>
    age !== null && age !== undefined && age <= rules.admitProgressMs;
  const isReady = ready(peer.progress?.executorAgeMs) && ready(peer.progress?.policyEngineAgeMs);
  // A node that a majority suspects is not admitted, because it would be lost again at once
  const isOver = !mayStillRun(replica, peer) || storeOf(peer.node) === "known";
  if (isOver && peer.state === "alive" && peer.mutual && !peer.majoritySuspects && isReady) {
    return { kind: "member", member: { node: peer.node, bootId: peer.bootId! } };
  }
  const old = replica.view.members.find(({ node }) => node === peer.node);
  const limitMs = rules.initialDeadTimeMs + rules.commandDeadTimeMs;
  const isStarting = nowMs - startedAtMs < limitMs;
  if (old !== undefined && (ownView || !isStarting)) return { kind: "member", member: old };
  const condition = replica.nodes.get(peer.node)!.condition;
  if (condition !== "pending" && condition !== "member") return { kind: "out" };
  const reachableSinceMs = input.reachableSinceMs?.(peer.node) ?? Number.NEGATIVE_INFINITY;
  // Only a report from after the deadline shows that the node has missed it
  const sinceMs = Math.max(startedAtMs, Math.min(reachableSinceMs, leadingSinceMs));
  if ((input.reportedAtMs ?? nowMs) - sinceMs < limitMs) return { kind: "awaited" };
  if (mayResume(input, peer)) return { kind: "awaited" };
  return lost(
    peer.node,
    `it sent heartbeats, but was not ready for commands within ${limitMs} ms of the start (initial-dead-time plus command-dead-time)`,
  );
}

/**
 * True for a member outside the view that has not rebooted and still has a pause allowance. A DC
 * that has just started leaves silent members out of its view, and the next DC may judge them
 * before a majority suspects them. Nothing measures such a silence, so it counts from the election.
 */
function mayResume(input: ViewInput, { node, bootId }: PeerReport): boolean {
  const { replica, allowances, nowMs, startedAtMs, leadingSinceMs = startedAtMs } = input;
  const record = replica.nodes.get(node)!;
  if (allowances === undefined || record.condition !== "member" || record.bootId !== bootId)
    return false;
  return allowances.awaitsReturn(node) || allowances.toleratesSilence(node, nowMs - leadingSinceMs);
}

/**
 * True if the peer is reachable from a member that has not rebooted since the view was committed.
 * The cluster is then not in a cold start: the peer is up, but has no path to this node.
 */
function isVouchedFor({ replica, report }: ViewInput, peer: PeerReport | undefined): boolean {
  const boots = new Map(report.peers.map(({ node, bootId }) => [node, bootId]));
  const reachedBy = peer?.heardBy ?? [];
  return replica.view.members.some(
    ({ node, bootId }) => reachedBy.includes(node) && boots.get(node) === bootId,
  );
}

/**
 * True if the node was added so recently that this DC may not have seen its first heartbeat yet.
 * Always false just after startup, when replaying the log makes old additions look new.
 */
function isNew({ addedAtMs, nowMs, startedAtMs, rules }: ViewInput, node: NodeName): boolean {
  const sinceMs = addedAtMs?.(node) ?? Number.NEGATIVE_INFINITY;
  return (
    nowMs - sinceMs < rules.initialDeadTimeMs && nowMs - startedAtMs >= rules.initialDeadTimeMs
  );
}

/**
 * Judges a node that has sent no heartbeat since this process started. The DC waits for the initial
 * dead time, or a member's longer pause allowance, then declares the node lost. If another node can
 * reach the silent node, the wait counts from when this node became leader, because on a restored
 * link the election may finish before the first heartbeat arrives.
 */
function judgeUnseen(input: ViewInput, node: NodeName, peer: PeerReport | undefined): Verdict {
  const { replica, nowMs, startedAtMs, leadingSinceMs = startedAtMs, rules, allowances } = input;
  const condition = replica.nodes.get(node)!.condition;
  const isInView = replica.view.members.some((member) => member.node === node);
  if (condition !== "pending" && condition !== "member" && !isInView) return { kind: "out" };
  const isAlive = peer?.majoritySuspects === false && (peer.heardBy ?? []).length > 0;
  const sinceMs = isAlive ? Math.max(startedAtMs, leadingSinceMs) : startedAtMs;
  if (nowMs - sinceMs < rules.initialDeadTimeMs) return { kind: "awaited" };
  // A member may have been paused since before this process started
  const mayBePaused = condition === "member" && allowances?.endedBy(node) === null;
  if (mayBePaused && allowances.toleratesSilence(node, nowMs - sinceMs)) return { kind: "awaited" };
  // This process may have started during a network outage, when it could not have seen the member
  if (mayBePaused && allowances.awaitsReturn(node)) return { kind: "awaited" };
  return lost(
    node,
    `not seen within ${rules.initialDeadTimeMs} ms of the start (initial-dead-time)`,
  );
}

function left(node: NodeName, reason: string): Verdict {
  return { kind: "gone", gone: { node, reason, how: "left" } };
}

function lost(node: NodeName, reason: string): Verdict {
  return { kind: "gone", gone: { node, reason, how: "lost" } };
}

/**
 * Judges a node that a majority suspects. While the DC is still waiting for the node, the result is
 * `meanwhile`.
 */
function judgeSilent(input: ViewInput, peer: PeerReport, meanwhile: Verdict): Verdict {
  const { allowances, replica, nowMs, reportedAtMs = nowMs } = input;
  const isMember = replica.nodes.get(peer.node)?.condition === "member";
  if (isMember && (allowances?.suspect(peer.node) ?? null) !== null) return meanwhile;
  // The node may have resumed while this node's membership service was down. Await the next report
  const isReportOld = nowMs - reportedAtMs > REPORT_AGE_MS_MAX;
  if (isMember && (isReportOld || input.hasSentSinceReport?.(peer.node) === true)) return meanwhile;
  const endedBy = allowances?.endedBy(peer.node) ?? null;
  // Membership reports a suspect's return at once, so the silence has continued since its report
  const ageMs = peer.state === "suspected" && !isReportOld ? nowMs - reportedAtMs : 0;
  const links = peer.links.map((link) => ({
    ...link,
    silentMs: link.silentMs === null ? null : link.silentMs + ageMs,
  }));
  const reason = `${silence(input, { ...peer, links })}${endedBy === null ? "" : `; ${endedBy}`}`;
  const times = links.flatMap(({ silentMs }) => silentMs ?? []);
  // older versions would not store `silentMs`
  const isKnown = times.length > 0 && input.replica.featureLevel >= DOCUMENTS_LEVEL;
  const more = isKnown ? { silentMs: Math.round(Math.min(...times)) } : {};
  return { kind: "gone", gone: { node: peer.node, reason, how: "lost", ...more } };
}

/**
 * Describes which nodes suspect the peer, and how long the peer has been silent. The DC itself may
 * still reach the peer.
 */
function silence({ report }: ViewInput, { links, state, suspectedBy }: PeerReport): string {
  const self = report.node;
  const suspecting = suspectedBy.join(", ");
  if (state !== "suspected" && state !== "pending") {
    const reachable = links.flatMap(({ link, silentMs }) =>
      silentMs === null ? [] : [{ link, silentMs }],
    );
    const last = reachable.toSorted((a, b) => a.silentMs - b.silentMs)[0];
    const own =
      last === undefined
        ? ""
        : `; ${self} received a heartbeat ${Math.round(last.silentMs)} ms ago on ${last.link}`;
    return `not heard by a majority (${suspecting})${own}`;
  }
  const silent = links.map(({ link, silentMs }) =>
    silentMs === null
      ? `${link} since ${self} started listening`
      : `${link} for ${Math.round(silentMs)} ms`,
  );
  return `silent on ${silent.join(", ")}; suspected by ${suspecting}`;
}
