/**
 * Computes the next view (the agreed list of members) at every step of the DC. Whether a member is
 * lost is decided by its record (liveness/liveness.ts). Source: decisions "Failure detection" and
 * "Recovery".
 */
import { type BootId, MACHINE_IDENTITY_LEVEL, type NodeName } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import {
  type LostNode,
  type NodeRecord,
  type ProposedMember,
  type Replica,
  type ViewMember,
  forgetMachines,
  hasFenceIntent,
} from "@quorate/replica";
import type { ViewRules } from "../../io/engine-config.ts";
import type { Liveness } from "../../liveness/liveness.ts";
import { isKeptOut } from "../../node-state/leave-request.ts";
import {
  type BootDoubt,
  type HeardStore,
  doubtAboutBoot,
  isOtherMachine,
  runningBoots,
} from "../../node-state/new-boot.ts";
import { describeLoss } from "./loss-reason.ts";

export interface ViewInput {
  readonly replica: Replica;
  readonly report: MembershipReport;
  readonly liveness: Pick<Liveness, "of" | "isCondemned" | "isColdStart" | "clock">;
  /** Whether a peer uses the store that the member list names, or null before its first packet. */
  readonly storeOf: (node: NodeName) => HeardStore;
  /** Whether a peer's release is too old for a member, or null before its first packet. */
  readonly isOutdated?: (node: NodeName) => boolean | null;
  /** True while the loss of a condemned node waits for the scheduler's forecast. */
  readonly isUndecided?: (node: NodeName) => boolean;
  /** True if this DC committed the current view, and so has seen the view's members. */
  readonly ownView: boolean;
  /** The boots outside the view whose executors have answered this DC. */
  readonly answered: ReadonlyMap<NodeName, BootId>;
  /** Nodes that still send heartbeats although their fencing succeeded. */
  readonly contradicted: ReadonlySet<NodeName>;
  /** Nodes that were asked to leave and whose executors have stopped accepting commands. */
  readonly closed: ReadonlySet<NodeName>;
  readonly rules: ViewRules;
  /** True if the cluster was restored onto other machines: see restored-cluster.ts. */
  readonly isRestored?: boolean;
}

export interface ViewProposal {
  readonly members: readonly ProposedMember[];
  readonly gone: readonly LostNode[];
  readonly isRestored?: true;
  /** Nodes outside the view whose other machines the log does not have yet. Never empty. */
  readonly onOtherMachines?: readonly NodeName[];
  /** Configured nodes not seen since the cold start. Nothing is scheduled until there are none. */
  readonly awaited: readonly NodeName[];
  /** Former members that are readmitted as soon as their executors answer. */
  readonly candidates: readonly ViewMember[];
}

type Verdict =
  | { readonly kind: "member" | "candidate"; readonly member: ViewMember }
  | { readonly kind: "gone"; readonly gone: LostNode }
  | { readonly kind: "awaited" | "out" };

export function proposeView(input: ViewInput): ViewProposal {
  if (input.isRestored !== true) return judgeNodes(input);
  const nodes = new Map(input.replica.nodes);
  forgetMachines(nodes);
  return { ...judgeNodes({ ...input, replica: { ...input.replica, nodes } }), isRestored: true };
}

function judgeNodes(input: ViewInput): ViewProposal {
  const { replica, report } = input;
  const members: ViewMember[] = [{ node: report.node, bootId: report.bootId }];
  const candidates: ViewMember[] = [];
  const gone: LostNode[] = [];
  const awaited: NodeName[] = [];
  const peers = new Map(report.peers.map((peer) => [peer.node, peer]));
  const inView = new Map(replica.view.members.map((member) => [member.node, member]));
  for (const [node, record] of replica.nodes) {
    if (node === report.node) continue;
    const verdict = judge(input, { node, record, peer: peers.get(node), entry: inView.get(node) });
    if (verdict.kind === "member") members.push(verdict.member);
    if (verdict.kind === "candidate") candidates.push(verdict.member);
    if (verdict.kind === "gone") gone.push(verdict.gone);
    if (verdict.kind === "awaited") awaited.push(node);
  }
  members.sort((a, b) => (a.node < b.node ? -1 : 1));
  if (replica.featureLevel < MACHINE_IDENTITY_LEVEL) return { members, gone, awaited, candidates };
  const withMachine = (member: ViewMember): ProposedMember => {
    const { bootId, machine } =
      peers.get(member.node) ?? (member.node === report.node ? report : {});
    return bootId === member.bootId && machine !== undefined ? { ...member, machine } : member;
  };
  const onOtherMachines = report.peers
    .filter((peer) => isOtherMachine(replica, peer))
    .map(({ node }) => node)
    .filter((node) => replica.nodes.get(node)?.otherMachine === undefined)
    .filter((node) => !members.some((member) => member.node === node));
  const heard = onOtherMachines.length > 0 && { onOtherMachines };
  return { members: members.map(withMachine), gone, awaited, candidates, ...heard };
}

/** Whether the proposal differs from the committed view. */
export function viewDiffers(proposal: ViewProposal, replica: Replica, dc: NodeName): boolean {
  const now = replica.view.members;
  return (
    replica.view.dc !== dc ||
    proposal.gone.length > 0 ||
    proposal.onOtherMachines !== undefined ||
    proposal.members.some((member) => hasUnrecordedMachine(replica, member)) ||
    now.length !== proposal.members.length ||
    proposal.members.some(
      ({ node, bootId }, index) => now[index]?.node !== node || now[index]?.bootId !== bootId,
    )
  );
}

/** As after the feature level was raised. */
function hasUnrecordedMachine({ nodes }: Replica, member: ProposedMember): boolean {
  const record = nodes.get(member.node);
  if (member.machine === undefined || record?.bootId !== member.bootId) return false;
  const { firmware, machineId } = record.machine ?? {};
  const merged = { firmware, machineId, ...member.machine };
  return merged.firmware !== firmware || merged.machineId !== machineId;
}

interface Subject {
  readonly node: NodeName;
  readonly record: NodeRecord;
  readonly peer: PeerReport | undefined;
  /** The node's entry in the committed view. */
  readonly entry: ViewMember | undefined;
}

function judge(input: ViewInput, subject: Subject): Verdict {
  const { report, liveness, rules } = input;
  const { node, record, peer, entry } = subject;
  // A node that has ever been a member may be running resources, whatever it is configured as now
  const wasNeverMember = record.bootId === null && record.isCutOff !== true;
  if (wasNeverMember && rules.witnesses?.includes(node) === true) {
    if (record.condition === "left") return { kind: "out" };
    return removal(node, "left", "it is a witness and runs no resources");
  }
  if (entry !== undefined && input.closed.has(node)) return removal(node, "left", "it was stopped");
  const bootId = peer === undefined || peer.state === "pending" ? null : peer.bootId;
  const byBoot = bootId === null ? null : judgeBoot(input, subject, bootId);
  if (byBoot !== null) return byBoot;
  if (entry === undefined && !isExpected(record)) return { kind: "out" };
  const doubt = peer?.state === "alive" && peer.mutual ? doubtAbout(input, peer) : null;
  if (doubt === "other-machine") return removal(node, "lost", "another machine has its name");
  if (doubt === "other-store") {
    // A cluster that was restored as a whole must start, so its second view admits the node
    if (!input.ownView && !hasSurvivor(input)) return { kind: "awaited" };
    return removal(node, "lost", "a machine with another store has its name");
  }
  // A new DC leaves a member out of its first view if the whole cluster may have restarted
  const isInDoubt = bootId === null ? !isVouchedFor(input, peer) : hasRebooted(input, subject);
  if (entry !== undefined && !input.ownView && liveness.isColdStart && isInDoubt)
    return { kind: "awaited" };
  if (!liveness.isCondemned(node) || input.isUndecided?.(node) === true)
    return entry === undefined ? { kind: "awaited" } : { kind: "member", member: entry };
  const reportAgeMs = liveness.clock.nowMs - liveness.clock.reportedAtMs;
  const evidence = { report, reportAgeMs, rules };
  return { kind: "gone", gone: describeLoss({ ...evidence, suspect: liveness.of(node)! }) };
}

/** Returns the verdict that follows from the boot that sends the heartbeats, if there is one. */
function judgeBoot(input: ViewInput, subject: Subject, bootId: BootId): Verdict | null {
  const { replica } = input;
  const { node, record, peer, entry } = subject;
  if (hasFenceIntent(replica, { node, bootId })) {
    if (entry?.bootId === bootId) return removal(node, "lost", "it is being fenced");
    // The previous DC admitted a later boot, from which this DC has had no heartbeat yet
    if (entry !== undefined) return null;
    if (record.condition !== "fenced" || !input.contradicted.has(node)) return { kind: "out" };
    return removal(node, "lost", "it still sends heartbeats although it was confirmed off");
  }
  if (isKeptOut(replica, { node, bootId })) return { kind: "out" };
  if (entry?.bootId === bootId || !isReady(input, peer!)) return null;
  // The cluster waits for an expected node anyway. Its claim in the new view is the round trip
  const member = { node, bootId };
  if (entry !== undefined || isExpected(record)) return { kind: "member", member };
  // A packet tells the node's release. A node that a recovery has cut off may never send one
  const isReleaseAwaited = input.isOutdated?.(node) === null && record.isCutOff !== true;
  if (isReleaseAwaited || isUnheardByMajority(input, peer!)) return null;
  return { kind: input.answered.get(node) === bootId ? "member" : "candidate", member };
}

/**
 * Suspicions do not count against a new boot at first, because they may concern the previous one.
 * A boot that a majority does not hear would be admitted in that time, and then be lost and fenced.
 */
function isUnheardByMajority({ replica, report }: ViewInput, peer: PeerReport): boolean {
  const { node: subject, heardBy } = peer;
  const others = report.peers.filter(({ node }) => replica.roster?.members[node]?.votes !== false);
  const unaware = others.filter(
    ({ node, mutual }) => mutual && node !== subject && !heardBy.includes(node),
  );
  // The DC is a voter too
  return 2 * unaware.length > others.length + 1;
}

/** True if the node is connected both ways, its services run, and its last boot is over. */
function isReady(input: ViewInput, peer: PeerReport): boolean {
  const { rules } = input;
  const { node, state, mutual, majoritySuspects, progress } = peer;
  if (input.isOutdated?.(node) === true) return false;
  const ages = [progress?.executorAgeMs, progress?.policyEngineAgeMs];
  if (ages.some((ageMs) => (ageMs ?? Infinity) > rules.admitProgressMs)) return false;
  if (doubtAbout(input, peer) !== null) return false;
  return state === "alive" && mutual && !majoritySuspects;
}

function doubtAbout({ replica, storeOf }: ViewInput, peer: PeerReport): BootDoubt | null {
  return doubtAboutBoot(replica, peer, storeOf(peer.node));
}

/** True if a member of the committed view still runs in its recorded boot. */
function hasSurvivor({ replica, report }: ViewInput): boolean {
  const running = runningBoots(report);
  return replica.view.members.some((member) =>
    running.some(({ node, bootId }) => node === member.node && bootId === member.bootId),
  );
}

function isExpected({ condition }: NodeRecord): boolean {
  return condition === "pending" || condition === "member";
}

function hasRebooted({ replica }: ViewInput, { node, peer, entry }: Subject): boolean {
  const bootId = peer!.bootId!;
  return bootId !== entry?.bootId && !hasFenceIntent(replica, { node, bootId });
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

function removal(node: NodeName, how: LostNode["how"], reason: string): Verdict {
  return { kind: "gone", gone: { node, reason, how } };
}
