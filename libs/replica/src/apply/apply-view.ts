/**
 * Applies the log commands `view` and `joined`, which record the members, the lost nodes, and the
 * resources that a joining node runs.
 */
import {
  type Cib,
  type XmlElement,
  attribute,
  clusterStopBoots,
  isClusterStopRequested,
  withClusterStop,
} from "@quorate/cib";
import {
  CLUSTER_STOP_LEVEL,
  CRASH_REPORTS_LEVEL,
  INTERLOCK_LEVEL,
  type LogIndex,
  type NodeName,
  MONITOR_FAILURE_LEVEL,
  OUTAGE_EVENTS_LEVEL,
  SHORT_CLAIM_LEVEL,
  VIEW_VOTES_LEVEL,
  type WallMs,
} from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import { isActive, isActiveOn } from "../state/resource-activity.ts";
import { isForgottenMonitor, withoutCleanedResults } from "../state/cleaned-history.ts";
import { noteResult } from "../state/failure-streaks.ts";
import { countFailure } from "./apply-results.ts";
import { takeUnreportedFailures } from "./unreported-failures.ts";
import { markLocally } from "../state/local-marks.ts";
import { noteLostCopies } from "../state/lost-copies.ts";
import { forgetMachines, recordMachine, recordOtherMachines } from "../state/node-machines.ts";
import { reasonFields } from "../state/node-reason.ts";
import type { Command, LostNode } from "../state/command.ts";
import { noteDeadDisksInHistory } from "../state/dead-disks.ts";
import { type EventDraft, draft } from "../state/event-draft.ts";
import {
  hasFailCount,
  withFailedMonitor,
  withoutRecoveredFailures,
} from "../state/failed-monitors.ts";
import { withoutFenceRequest } from "../state/fence-request.ts";
import { historiesOf, markRejoined } from "../state/reported-history.ts";
import { endRetriedFailures } from "../state/failed-starts.ts";
import { endUnwatchedFailures } from "../state/unwatched-failures.ts";
import { isPresumed, isUnverified } from "../state/unverified-history.ts";
import { absentFrom } from "../state/inactive-on-lost-node.ts";
import {
  type Applied,
  type NodeCondition,
  type NodeRecord,
  type Replica,
  newNodeRecord,
} from "../state/replica.ts";
import { hasFenceIntent } from "../state/fence-intents.ts";
import {
  closeNode,
  expectArrivalsFrom,
  recordClaim,
  releaseNode,
} from "../state/ledger-updates.ts";
import { votersOf } from "../state/member-list.ts";
import { seedMigrations } from "../state/seed-ledger.ts";
import { withLocksOf } from "../state/shutdown-locks.ts";
import { resourceIndex } from "../state/resource-index.ts";
import {
  changeNodeState,
  clearHistory,
  historyOf,
  nodeState,
  setNodeStatus,
  withConfiguredNodes,
  withFenceReason,
  withHistory,
} from "../state/status-section.ts";

export function applyView(
  replica: Replica,
  index: LogIndex,
  command: Extract<Command, { kind: "view" }>,
): Applied {
  const events: EventDraft[] = [];
  const before = replica.view;
  if (replica.featureLevel < INTERLOCK_LEVEL && before.dc !== command.dc) seedMigrations(replica);
  replica.cib = withConfiguredNodes(replica.cib, [...replica.nodes.keys()]);
  for (const gone of command.gone) events.push(...removeNode(replica, gone, command.atMs));
  if (command.isRestored === true) forgetMachines(replica.nodes);
  for (const member of command.members) {
    events.push(...admitNode(replica, member, command.atMs));
    recordMachine(replica.nodes, member);
  }
  recordOtherMachines(replica, command);
  const members = command.members.map(({ node, bootId }) => ({ node, bootId }));
  replica.view = { id: index, dc: command.dc, members, atMs: command.atMs };
  replica.cib = withDc(replica.cib, command.dc);
  if (command.members.length === 0) replica.cib = withLeftBoots(replica.cib, before.members);
  if (before.dc !== command.dc) {
    events.push(
      draft("dc.elected", "info", command.atMs, `${command.dc} is the DC`, {
        node: command.dc,
        data: { dc: command.dc, previous: before.dc ?? "" },
      }),
    );
  }
  // Only `quorate cluster stop` empties the view, which needs `CLUSTER_STOP_LEVEL`
  if (command.members.length > 0) events.push(viewEvent(replica));
  else if (before.members.length > 0)
    events.push(
      draft("cluster.stopped", "info", command.atMs, "The cluster is stopped", { data: {} }),
    );
  return { events, error: null };
}

/** A member may have rebooted between the request to stop the cluster and the empty view. */
function withLeftBoots(cib: Cib, left: Replica["view"]["members"]): Cib {
  if (left.length === 0 || !isClusterStopRequested(cib)) return cib;
  const boots = [...clusterStopBoots(cib), ...left.map(({ bootId }) => bootId)];
  return withClusterStop(cib, [...new Set(boots)]);
}

function viewEvent({ view, roster, nodes, featureLevel }: Replica): EventDraft {
  const names = view.members.map(({ node }) => node);
  const voters = roster === null ? [...nodes.keys()] : votersOf(roster.members);
  const isExact = featureLevel >= VIEW_VOTES_LEVEL;
  const learners = isExact ? names.filter((name) => !voters.includes(name)) : [];
  const [votes, expected] = [String(names.length - learners.length), String(voters.length)];
  const waiting = learners.length === 0 ? "" : `; not voting yet: ${learners.join(" ")}`;
  const members = names.join(" ");
  const message = `View ${view.id}: ${members} (${votes} of ${expected} votes${waiting})`;
  return draft("quorum.view", "info", view.atMs, message, { data: { members, votes, expected } });
}

/**
 * Replaces the node's operation history with the history that the node's executor reported to the
 * DC.
 */
export function applyJoined(
  replica: Replica,
  command: Extract<Command, { kind: "joined" }>,
): Applied {
  const { node, bootId, session, atMs, inProgress } = command;
  const record = replica.nodes.get(node);
  if (record === undefined || record.condition !== "member" || record.bootId !== bootId) {
    return {
      events: [],
      error: { code: "QUORATE_UNSAFE", message: `${node} is not a member with boot id ${bootId}` },
    };
  }
  const rejoined = record.session === session;
  if (command.isUnchanged === true)
    return applyUnchanged(replica, node, rejoined && record.hasWholeHistory === true);
  replica.unreached.delete(node);
  const remembered = command.history.filter((one) => !isForgottenMonitor(replica, node, one));
  const current = withoutCleanedResults(record, remembered, replica.featureLevel);
  replica.nodes.set(node, {
    ...current.record,
    session,
    reportSequence: rejoined ? record.reportSequence : 0,
    ...(replica.featureLevel >= SHORT_CLAIM_LEVEL && { hasWholeHistory: true }),
  });
  noteDeadDisksInHistory(replica, node, current.history);
  recordClaim(replica, node, { history: command.history, current: current.history, inProgress });
  const failures = takeUnreportedFailures(replica, node, current.history).map((failure) => {
    noteResult(replica, failure, { node, atMs, failed: true });
    return countFailure(replica, node, failure, atMs);
  });
  const crmdBefore = attribute(
    nodeState(replica.cib, node) ?? { name: "", attributes: {}, children: [], place: null },
    "crmd",
  );
  // An executor forgets a resource's monitors when it stops the resource, so their failures are
  // carried over from this boot's history
  const keepsFailures = replica.featureLevel >= MONITOR_FAILURE_LEVEL && record.session !== null;
  // An executor that has lost its store counts its calls anew, so the marks would not end
  const reported = new Set<string | null>(command.history.map((one) => one.operation.resource));
  const keepsMark = (one: XmlElement): boolean =>
    reported.has(attribute(one, "id")) || isPresumed(one);
  if (replica.localMarks.has(node)) markLocally(replica, node, [], (one) => !keepsMark(one));
  replica.cib = changeNodeState(replica.cib, node, (state) => {
    const known = new Map(
      (keepsFailures ? historyOf(state) : []).map((one) => [attribute(one, "id"), one]),
    );
    const unverified = historyOf(state).filter((one) => isUnverified(one) && keepsMark(one));
    const history = historiesOf(current.history, replica.featureLevel, unverified).map((one) =>
      withFailedMonitor(one, known.get(attribute(one, "id")) ?? null),
    );
    const replaced = withLocksOf(state, withHistory(state, history), replica.featureLevel);
    const joined = setNodeStatus(replaced, "member");
    return keepsFailures
      ? withoutRecoveredFailures(joined, (resource) => hasFailCount(joined, resource))
      : joined;
  });
  endUnwatchedFailures(replica, node, current.history);
  endRetriedFailures(replica, { node, atMs }, current.history);
  if (replica.featureLevel >= OUTAGE_EVENTS_LEVEL) forgetUndisplaced(replica, node);
  if (crmdBefore === "online") return { events: failures, error: null };
  return {
    events: [
      draft("node.joined", "info", atMs, `${node} joined and is ready to run resources`, {
        node,
        data: { bootId },
      }),
      ...failures,
    ],
    error: null,
  };
}

function applyUnchanged(replica: Replica, node: NodeName, hasHistory: boolean): Applied {
  if (!hasHistory) {
    const message = `the log lacks the history of the executor of ${node}`;
    return { events: [], error: { code: "QUORATE_UNSAFE", message } };
  }
  replica.unreached.delete(node);
  forgetUndisplaced(replica, node);
  return { events: [], error: null };
}

/** Cancels the pending failover of resources that still run on a node that has returned. */
function forgetUndisplaced(replica: Replica, node: NodeName): void {
  const { primitivesOf } = resourceIndex(replica);
  for (const [top, { from }] of replica.displaced) {
    const runsThere = (primitive: string): boolean => isActiveOn(replica.cib, primitive, node);
    if (from === node && primitivesOf.get(top)?.every(runsThere) === true)
      replica.displaced.delete(top);
  }
}

function admitNode(
  replica: Replica,
  { node, bootId }: { node: NodeName; bootId: string },
  atMs: WallMs,
): EventDraft[] {
  const record = replica.nodes.get(node) ?? newNodeRecord();
  if (record.condition === "member" && record.bootId === bootId) return [];
  // This view was proposed before the node's fence intent was known. Ignore the node here; the next
  // view removes it (decision "Recovery").
  if (hasFenceIntent(replica, { node, bootId })) return [];
  const newLife = record.bootId !== bootId;
  const known = newLife ? newNodeRecord() : record;
  const { session, reportSequence, order, counted, cleaned, machine } = known;
  const kept = {
    session,
    reportSequence,
    ...(order === undefined ? {} : { order }),
    ...(counted === undefined ? {} : { counted }),
    ...(cleaned === undefined ? {} : { cleaned }),
    ...(machine === undefined ? {} : { machine }),
  };
  replica.nodes.set(node, { condition: "member", bootId, ...kept, reason: "", sinceMs: atMs });
  if (newLife && record.condition !== "left") noteLostCopies(replica, node);
  // The DC admits a new boot only if it proves that the previous boot's resources have stopped
  if (newLife && record.bootId !== null) releaseNode(replica, node);
  if (newLife) replica.notes.rebooted[record.bootId === null ? "delete" : "add"](node);
  replica.cib = changeNodeState(replica.cib, node, (state) =>
    setNodeStatus(
      newLife ? withLocksOf(state, clearHistory(state), replica.featureLevel) : state,
      "joining",
    ),
  );
  if (!newLife && record.condition === "left") markRejoined(replica, node);
  // A request to leave may have recorded this boot before its first admission
  const hasNeverJoined = record.condition === "left" && record.session === null;
  const hasRebooted = newLife || (hasNeverJoined && replica.featureLevel >= CLUSTER_STOP_LEVEL);
  return [
    draft("node.up", "info", atMs, `${node} is up and in the view`, {
      node,
      data: { bootId, newLife: String(hasRebooted) },
    }),
  ];
}

function removeNode(replica: Replica, gone: LostNode, atMs: WallMs): EventDraft[] {
  const { node, reason, how, silentMs, kernelLog } = gone;
  const record = replica.nodes.get(node) ?? newNodeRecord();
  const settled: readonly NodeCondition[] = ["fenced", "fencing", "left", "lost"];
  if (record.condition === "fencing" && how === "lost") markLostAfterIntent(replica, node, atMs);
  if (
    record.condition === "fenced" &&
    how === "lost" &&
    !replica.view.members.some((member) => member.node === node)
  )
    return markContradicted(replica, { node, record, reason }, atMs);
  if (settled.includes(record.condition) && how === "lost") return [];
  const absent = how === "lost" ? { absent: absentFrom(replica, node) } : {};
  // A silent node from which the DC never had a heartbeat has no `silentMs`
  const isKindKnown = how === "left" || Boolean(silentMs);
  const kind = silentMs ? "silence" : "other";
  const why: Pick<NodeRecord, "reason" | "reasonKind"> = isKindKnown
    ? reasonFields(replica, reason, kind)
    : { reason };
  replica.nodes.set(node, { ...record, condition: how, ...why, sinceMs: atMs, ...absent });
  replica.unreached.delete(node);
  if (how === "lost") markDisplaced(replica, node, atMs, silentMs);
  else closeNode(replica, node);
  if (!isFencingEnabled(replica.cib.root)) {
    expectArrivalsFrom(replica, node);
    if (how === "lost") noteLostCopies(replica, node);
  }
  const stand = (state: XmlElement): XmlElement =>
    how === "lost" ? asLost(state, reason) : setNodeStatus(state, "down");
  replica.cib = changeNodeState(replica.cib, node, stand);
  // The scheduler does not let the failures of an offline node expire
  if (replica.featureLevel >= MONITOR_FAILURE_LEVEL)
    replica.cib = changeNodeState(replica.cib, node, (state) => withoutRecoveredFailures(state));
  if (how === "left")
    return [
      draft("node.left", "info", atMs, `${node} left the cluster cleanly`, {
        node,
        data: { reason },
      }),
    ];
  const silence = why.reasonKind === "silence" ? { silentMs: String(silentMs) } : {};
  const quotes = kernelLog !== undefined && replica.featureLevel >= CRASH_REPORTS_LEVEL;
  return [
    draft("node.lost", "error", atMs, `${node} is lost: ${reason}`, {
      node,
      data: { reason, bootId: record.bootId ?? "", ...silence, ...(quotes ? { kernelLog } : {}) },
    }),
  ];
}

/**
 * Handles a node that got a fence intent while it was a member and has now left the view. The node
 * stays unclean until it is confirmed off, even if the original reason for the fencing disappears.
 */
function markLostAfterIntent(replica: Replica, node: NodeName, atMs: WallMs): void {
  markDisplaced(replica, node, atMs);
  const record = replica.nodes.get(node);
  if (record !== undefined && record.absent === undefined) {
    replica.nodes.set(node, { ...record, absent: absentFrom(replica, node) });
  }
  const reason = record?.reason ?? "";
  replica.cib = changeNodeState(replica.cib, node, (state) => asLost(state, reason));
}

/**
 * Marks the node as lost. An existing fence reason is kept, since the earlier reason is closer to
 * the root cause.
 */
export function asLost(state: XmlElement, reason: string): XmlElement {
  const known = attribute(state, "fence-reason") ?? reason;
  return withoutFenceRequest(withFenceReason(setNodeStatus(state, "lost"), known));
}

/**
 * Handles a node that is still running after it was confirmed off. The node must be fenced again,
 * without the devices that gave the false report (decision "Recovery").
 */
function markContradicted(
  replica: Replica,
  { node, record, reason }: { node: NodeName; record: NodeRecord; reason: string },
  atMs: WallMs,
): EventDraft[] {
  const why = reasonFields(replica, reason, "other");
  replica.nodes.set(node, { ...record, condition: "lost", ...why, sinceMs: atMs });
  replica.ledger.covered.delete(node);
  replica.cib = changeNodeState(replica.cib, node, (state) => asLost(state, reason));
  const wrong = replica.fences.filter(
    (fence) =>
      fence.target === node &&
      fence.bootId === record.bootId &&
      fence.outcome === "succeeded" &&
      fence.action !== "on",
  );
  for (const fence of wrong)
    replica.fences[replica.fences.indexOf(fence)] = { ...fence, contradicted: true };
  const devices = wrong.flatMap(({ device }) => device ?? []).join(",");
  const message =
    `${node} is still running: ${reason}. Its resources may be running twice. ` +
    `${devices === "" ? "It had been confirmed off by hand" : `No longer trusted to fence it: ${devices}`}. ` +
    "Nothing more starts until it is fenced or rebooted. " +
    `Power it off, then run \`quorate fence confirm ${node}\`.`;
  return [
    draft("fencing.contradicted", "critical", atMs, message, {
      node,
      data: { reason, devices, bootId: record.bootId ?? "" },
    }),
  ];
}

/** Records the top-level resources that were active on the node, to report their failover later. */
export function markDisplaced(
  replica: Replica,
  node: NodeName,
  atMs: WallMs,
  silentMs?: number,
): void {
  const state = nodeState(replica.cib, node);
  if (state === null) return;
  const index = resourceIndex(replica);
  for (const history of historyOf(state)) {
    const id = attribute(history, "id") ?? "";
    const top = index.topOf.get(id);
    if (top === undefined || attribute(history, "class") === "stonith" || !isActive(history))
      continue;
    if (index.elementOf.get(top)?.name === "clone" || index.elementOf.get(top)?.name === "master")
      continue;
    const more = silentMs === undefined ? {} : { silentMs };
    if (!replica.displaced.has(top)) {
      replica.displaced.set(top, { from: node, sinceMs: atMs, ...more });
    }
  }
}

/** Sets the DC and `have-quorum=1` in the CIB, since a view can be committed only with quorum. */
function withDc(cib: Cib, dc: NodeName): Cib {
  if (attribute(cib.root, "dc-uuid") === dc && attribute(cib.root, "have-quorum") === "1")
    return cib;
  return {
    ...cib,
    root: {
      ...cib.root,
      attributes: { ...cib.root.attributes, "dc-uuid": dc, "have-quorum": "1" },
    },
  };
}
