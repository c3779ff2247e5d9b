/**
 * Reads the configured nodes, their attributes, and their state from the status section (see
 * libs/scheduler/rules/1-state.md D).
 */
import type { XmlElement } from "@quorate/cib";
import type { Cluster } from "../model/cluster.ts";
import { addNode, markForFencing, noteRecheck, plainContext } from "../model/cluster.ts";
import { nodeOfEntry } from "../model/find-node.ts";
import { compareBytes, compareNodeNames, isRemote } from "../model/node.ts";
import type { Node } from "../model/working-types.ts";
import { INFINITY } from "../model/score.ts";
import { readSets } from "./attribute-sets.ts";
import type { IdIndex } from "./attribute-sets.ts";
import type { Options } from "./options.ts";
import { readRollingMarks } from "./rolling-marks.ts";
import { isTrue } from "./rules.ts";
import type { RuleContext } from "./rules.ts";
import { readUtilization } from "./utilization.ts";
import { parseScore } from "@quorate/cib";

/** Marks a leave as part of the operating system's shutdown, which nothing can hold up. */
export const SYSTEM_SHUTDOWN = "#system-shutdown";
/** The attribute of `node_state` that sets `isFenceDue`. It is never stored. */
export const FENCE_DUE = "quorate-fence-due";

export interface NodeSource {
  readonly section: XmlElement;
  readonly dcId: string | null;
  readonly ids: IdIndex;
  readonly context: RuleContext;
  readonly options: Options;
}

/** Reads the configured nodes. Every node counts as offline until the status section is read. */
export function readNodes({
  section,
  dcId,
  ids,
  context,
  options,
}: NodeSource): Pick<Cluster, "nodes" | "nodeByIndex"> {
  const list: Pick<Cluster, "nodes" | "nodeByIndex"> = { nodes: [], nodeByIndex: [] };
  for (const element of section.children.toSorted(compareNodeElements)) {
    const { id, uname = id, type = "member", score = "0" } = element.attributes;
    if (element.name !== "node" || id === undefined || uname === undefined) continue;
    const kind =
      type === "member" || type === "normal" ? "member" : type === "remote" ? "remote" : "ping";
    const node = createNode(list.nodeByIndex.length, {
      id,
      name: uname,
      kind,
      isDc: dcId === id,
      score: parseScore(score),
    });
    addAutomaticAttributes(node, options);
    readSets(element, "instance_attributes", node.attributes, { ids, context });
    addSiteName(node, options);
    for (const [name, amount] of readUtilization(element, { ids, context }))
      node.free.set(name, amount);
    if (kind === "member") node.unclean = options.fencingEnabled && options.startupFencing;
    addNode(list, node);
  }
  return list;
}

/** Sorts nodes by name, so that their indexes do not depend on the order in the CIB. */
function compareNodeElements(a: XmlElement, b: XmlElement): number {
  const nameOf = ({ attributes: { id = "", uname = id } }: XmlElement): string => uname;
  return (
    compareNodeNames(nameOf(a), nameOf(b)) ||
    compareBytes(nameOf(a), nameOf(b)) ||
    compareBytes(a.attributes["id"] ?? "", b.attributes["id"] ?? "")
  );
}

export function createNode(
  index: number,
  {
    id,
    name,
    kind,
    isDc,
    score,
  }: {
    readonly id: string;
    readonly name: string;
    readonly kind: Node["kind"];
    readonly isDc: boolean;
    readonly score: number;
  },
): Node {
  return {
    index,
    id,
    name,
    kind,
    isDc,
    attributes: new Map(),
    online: false,
    unclean: false,
    pending: false,
    standby: false,
    standbyOnFail: false,
    maintenance: false,
    shutdown: false,
    isRecordedByQuorate: false,
    isStopped: false,
    isFenceDue: false,
    stranded: [],
    rolling: null,
    stoppedByRun: null,
    unseen: true,
    connection: null,
    requiresReset: false,
    fenced: false,
    inBundle: false,
    probesAllowed: true,
    baseScore: score,
    health: "green",
    fenceReason: null,
    isLost: false,
    fenceCause: null,
    assignedCount: 0,
    free: new Map(),
  };
}

export function addAutomaticAttributes(node: Node, options: Options): void {
  node.attributes.set("#uname", node.name).set("#id", node.id).set("#is_dc", String(node.isDc));
  node.attributes.set(
    "#kind",
    node.kind === "remote" ? "remote" : node.kind === "guest" ? "container" : "cluster",
  );
  if (options.clusterName !== null) node.attributes.set("#cluster-name", options.clusterName);
}

function addSiteName(node: Node, options: Options): void {
  const site = node.attributes.get("site-name") ?? options.clusterName;
  if (site !== null && !node.attributes.has("#site-name")) node.attributes.set("#site-name", site);
}

/**
 * First pass over the `node_state` entries: determines which nodes are online. Ignores unknown
 * nodes.
 */
export function readNodeStates(cluster: Cluster, status: XmlElement): void {
  for (const entry of status.children) {
    if (entry.name !== "node_state") continue;
    const node = nodeOfEntry(cluster, entry);
    if (node !== null && isRemote(node)) node.fenced = isSetTime(entry.attributes["node_fenced"]);
    if (node === null || node.kind !== "member") continue;
    readTransientAttributes(cluster, node, entry);
    readMemberState(cluster, node, entry);
  }
  for (const node of cluster.nodes) {
    if (!isRemote(node) && (!node.online || node.shutdown)) node.baseScore = -INFINITY;
    if (
      node.online &&
      cluster.options.noQuorumPolicy === "suicide" &&
      !cluster.haveQuorum &&
      node.kind === "member"
    ) {
      markForFencing(node, "cluster does not have quorum");
    }
  }
}

/** True if the value is a true boolean or a non-zero timestamp. */
function isSetTime(value: string | undefined): boolean {
  return isTrue(value) || (Number.parseInt(value ?? "", 10) || 0) !== 0;
}

/** Reads a node's transient attributes and capacity, which override its permanent ones. */
export function readTransientAttributes(cluster: Cluster, node: Node, entry: XmlElement): void {
  const context = plainContext(cluster, (atMs) => noteRecheck(cluster, atMs));
  for (const transient of entry.children) {
    if (transient.name !== "transient_attributes") continue;
    readSets(transient, "instance_attributes", node.attributes, {
      ids: cluster.ids,
      context,
      options: { overwrite: true },
    });
    for (const [name, amount] of readUtilization(transient, { ids: cluster.ids, context }))
      node.free.set(name, amount);
  }
  addSiteName(node, cluster.options);
}

/** True if the `shutdown` attribute has any value other than "0", even an empty one. */
export function askedToLeave(node: Node): boolean {
  const shutdown = node.attributes.get("shutdown");
  return shutdown !== undefined && shutdown !== "0";
}

function readMemberState(cluster: Cluster, node: Node, entry: XmlElement): void {
  node.unseen = false;
  node.unclean = false;
  node.isRecordedByQuorate = entry.attributes["crm-debug-origin"] === "quorate";
  node.isFenceDue = entry.attributes[FENCE_DUE] === "true";
  node.rolling = readRollingMarks(entry);
  node.stoppedByRun = entry.attributes["rolling-stop"] ?? null;
  node.standby = isTrue(node.attributes.get("standby")) || node.rolling?.isDrained === true;
  node.maintenance = isTrue(node.attributes.get("maintenance"));
  node.shutdown = askedToLeave(node);
  if (cluster.options.fencingEnabled) readStateWithFencing(cluster, node, entry);
  else readStateWithoutFencing(node, entry);
  if (node.fenceReason !== null) node.fenceCause = entry.attributes["fence-reason"] ?? null;
  const { inCcm, expected } = membershipState(entry);
  const isPoweringOff = node.shutdown && node.attributes.has(SYSTEM_SHUTDOWN);
  node.isStopped = hasLeftCleanly(node) && !inCcm && expected === "down" && !isPoweringOff;
}

/** True for a node of Quorate that is offline, and needs no fencing so far. */
export function hasLeftCleanly({ isRecordedByQuorate, online, unclean }: Node): boolean {
  return isRecordedByQuorate && !online && !unclean;
}

interface MembershipState {
  readonly inCcm: boolean;
  readonly up: boolean;
  readonly join: string;
  readonly expected: string;
}

function membershipState(entry: XmlElement): MembershipState {
  const text = (name: string): string => (entry.attributes[name] ?? "").toLowerCase();
  return {
    inCcm: isTrue(entry.attributes["in_ccm"]) || sinceOf(entry, "in_ccm") > 0,
    up: text("crmd") === "online" || sinceOf(entry, "crmd") > 0,
    join: text("join"),
    expected: text("expected"),
  };
}

/**
 * Since Pacemaker 2.1.7, `in_ccm` and `crmd` hold the time at which the node joined, in seconds, or
 * 0 if it is down. Returns 0 for the older words too.
 */
function sinceOf(entry: XmlElement, name: "in_ccm" | "crmd"): number {
  const text = entry.attributes[name] ?? "";
  return /^\d+$/.test(text) ? Number(text) : 0;
}

function readStateWithoutFencing(node: Node, entry: XmlElement): void {
  const seen = membershipState(entry);
  const expectedUp = !node.shutdown && seen.expected === "member";
  if (!seen.inCcm) return;
  if (seen.up) node.online = seen.join === "member";
  else if (expectedUp) node.unclean = true;
}

/**
 * Determines a node's state when fencing is enabled, by the first matching row of a decision table
 * (see libs/scheduler/rules/1-state.md D6).
 */
function readStateWithFencing(cluster: Cluster, node: Node, entry: XmlElement): void {
  const seen = membershipState(entry);
  const attribute = node.attributes.get("terminate");
  const terminate = attribute !== undefined && (isTrue(attribute) || /^[1-9]/.test(attribute));
  const becomePending = (): void => {
    node.standby = true;
    node.pending = true;
  };
  if (node.shutdown) {
    node.online = seen.up;
  } else if (entry.attributes["in_ccm"] === undefined) {
    markLost(node, "peer has not been seen by the cluster");
  } else if (seen.join === "banned") {
    markLost(node, "peer failed Pacemaker membership criteria");
    node.online = seen.inCcm;
  } else if (!terminate && (seen.expected === "" || seen.expected === "down")) {
    if (!seen.up && isPendingTooLong(cluster, entry))
      markLost(node, "peer did not join within node-pending-timeout");
    else if (seen.inCcm || seen.up) becomePending();
    node.online = seen.inCcm;
  } else if (terminate && seen.join === "down" && !seen.inCcm && !seen.up) {
    node.online = false;
  } else if (!seen.inCcm) {
    markLost(node, "peer is no longer part of the cluster");
  } else {
    node.online = true;
    if (!seen.up) markLost(node, "peer process is no longer available");
    else if (terminate) markForFencing(node, "termination was requested");
    else if (seen.join === "pending" || seen.join === "down") becomePending();
    else if (seen.join !== "member") markLost(node, "peer was in an unknown state");
  }
}

function markLost(node: Node, reason: string): void {
  node.isLost ||= node.fenceReason === null;
  markForFencing(node, reason);
}

/** True if the node became a member at a known time, at least `node-pending-timeout` ago. */
function isPendingTooLong(cluster: Cluster, entry: XmlElement): boolean {
  const timeoutMs = cluster.options.nodePendingTimeoutMs,
    since = sinceOf(entry, "in_ccm");
  // "1" is the boolean, not a time.
  if (timeoutMs === 0 || since <= 1) return false;
  const deadlineMs = since * 1000 + timeoutMs;
  noteRecheck(cluster, deadlineMs);
  return cluster.nowMs >= deadlineMs;
}
