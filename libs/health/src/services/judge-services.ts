/**
 * The entry point for the judgement of services: finds where a decision leaves the cluster short of
 * its configuration. On the DC, service-watch.ts follows the result over time.
 */
import { secretLackIn } from "@quorate/core";
import { configuredId } from "@quorate/replica";
import {
  type Cluster,
  type Decision,
  INFINITY,
  type Node,
  type Resource,
  type ScoreTerm,
  blockedText,
  countsFailures,
  displayId,
  isAvailable,
  isDrbdFenceConstraint,
  isFenceDevice,
  leavesOf,
  mayChange,
  operationOptions,
  promotionOf,
  thresholdReached,
  workingStateOf,
} from "@quorate/scheduler";
import type { Shortfall } from "./shortfall.ts";
import { bansOn, hasTargetRole, isBannedByRule } from "./intended-stops.ts";
import { locationNamed } from "./location-rules.ts";
import { outagesOf } from "./outages.ts";
import { barredNodes } from "./barred-nodes.ts";
import { type RecoveryOutlook, withRecovery } from "./recovery-outlook.ts";
import { strandedResources } from "./stranded-resources.ts";

/**
 * SAP HANA promotes only name servers. These are the scores of the other hosts at the primary site,
 * and at a secondary site that is in sync. A failed replication gives other scores.
 */
const HANA_WORKER_SCORES: readonly number[] = [-10_000, -12_200];
/** The exit codes "degraded" and "promoted (degraded)". */
const DEGRADED: ReadonlySet<number> = new Set([190, 191]);

export function judgeServices(
  decision: Decision & Partial<RecoveryOutlook> & { readonly witnesses?: readonly string[] },
): readonly Shortfall[] {
  const cluster = workingStateOf(decision);
  const stuckKeys = new Set(decision.stuckWarnings?.map(({ key }) => key));
  const found = withRecovery(
    [...shortfallsOf(cluster, stuckKeys, decision.witnesses ?? [])],
    decision,
  );
  const lasting = Map.groupBy(
    found.filter(({ awaits }) => awaits?.isPlanned !== true),
    ({ resource }) => resource,
  );
  const isReported = ({ id }: Resource, { name }: Node): boolean =>
    lasting.get(id)?.some(({ node }) => node === null || node === name) === true;
  return [...found, ...barredNodes(cluster, isReported), ...monitorsWithoutSecret(cluster)];
}

/** The executor reports the error of such a monitor as "degraded", which causes no recovery. */
function monitorsWithoutSecret({ failedOperations }: Cluster): readonly Shortfall[] {
  return failedOperations.flatMap(({ resource, node, intervalMs, rc, exitReason }) => {
    const cause = intervalMs > 0 && DEGRADED.has(rc) ? secretLackIn(exitReason) : null;
    if (cause === null) return [];
    const id = configuredId(resource);
    return { name: "monitor-lacks-secret", resource: id, node, id, cause };
  });
}

function* shortfallsOf(
  cluster: Cluster,
  stuckKeys: ReadonlySet<string>,
  witnesses: readonly string[],
): Iterable<Shortfall> {
  const outages = outagesOf(cluster, stuckKeys, witnesses);
  const stranded = strandedResources(cluster);
  for (const top of cluster.resources) {
    const unwatched = stranded.get(top) ?? [];
    yield* unwatched;
    if (unwatched.some(({ needs }) => needs !== undefined)) continue;
    const leaves = leavesOf(top).filter(({ orphan }) => !orphan);
    const outage = abandoned(cluster, top, leaves) ?? outages.get(top);
    if (outage !== undefined) yield outage;
    const mayServe = outage === undefined || outage.awaits !== undefined;
    if (mayServe && cluster.options.isClusterStopping !== true) {
      for (const node of cluster.nodes)
        if (isAvailable(node)) yield* lostRedundancy(cluster, top, leaves, node);
    }
    const twice = leavesOf(top).find(
      (one) =>
        mayChange(one) &&
        // Copies of a fence device harm nothing, and remain for a moment when its clone is deleted
        one.agent.class !== "stonith" &&
        isActiveOnSeveral(one) &&
        !isHalfMigrated(cluster, one) &&
        !awaitsProbe(one),
    );
    if (twice !== undefined) {
      const cause = activeNodes(twice).join(", ");
      yield {
        name: "resource-multiple-active",
        resource: top.id,
        node: null,
        id: displayId(twice),
        cause,
      };
    }
  }
  for (const { name: node, online, standbyOnFail, health: cause } of cluster.nodes) {
    const head = { node, resource: null, id: node, cause };
    if (online && standbyOnFail) yield { ...head, name: "node-standby" };
    if (online && cause !== "green") yield { ...head, name: "node-health" };
  }
}

/** Reports a resource with which the cluster does nothing more until an administrator acts. */
function abandoned(cluster: Cluster, top: Resource, leaves: readonly Resource[]): Shortfall | null {
  const about = (name: Shortfall["name"], { configId: id }: Resource, cause = ""): Shortfall => {
    return { name, resource: top.id, node: null, id, cause, needs: [] };
  };
  const mayHaveMoved = leaves.some((leaf) => isActiveOnSeveral(leaf) && awaitsProbe(leaf));
  const blocked = leaves.find((leaf) => leaf.blocked && (leaf.failed || !mayHaveMoved));
  if (blocked !== undefined) {
    const { configId } = blocked;
    const stop = cluster.failedOperations.find(
      ({ resource, task }) => task === "stop" && resource.replace(/:\d+$/, "") === configId,
    );
    if (stop === undefined && isActiveOnSeveral(blocked))
      return about("resource-blocked/multiple-active", blocked, activeNodes(blocked).join(", "));
    const cause = blockedText(configId, cluster.failedOperations);
    const peer = stop?.node ?? activeNodes(blocked)[0] ?? "NODE";
    return { ...about("resource-blocked/failure", blocked, cause), peer };
  }
  const isStranded = (leaf: Resource): boolean =>
    leaf.runningOn.some(({ stranded }) => stranded.includes(leaf));
  const failed = leaves.find((leaf) => leaf.failed && !mayChange(leaf) && !isStranded(leaf));
  if (failed !== undefined) return about("resource-failed", failed);
  const givenUp = leaves.find((leaf) => leaf.stoppedOnFail && !hasTargetRole(leaf, "Stopped"));
  if (givenUp === undefined || cluster.options.isClusterStopping === true) return null;
  const isDown = top.kind !== "clone" || leaves.every(({ assigned }) => assigned === null);
  return isDown ? about("resource-stopped/on-fail", givenUp) : null;
}

/** Reports a node that is configured to run or take over the resource, but could not. */
function lostRedundancy(
  cluster: Cluster,
  top: Resource,
  leaves: readonly Resource[],
  node: Node,
): readonly Shortfall[] {
  const bans: Shortfall[] = [];
  for (const leaf of countsFailures(node) ? leaves : []) {
    const [id, cause] = [displayId(leaf), thresholdReached(cluster, leaf, node)];
    if (cause !== null && !bans.some((one) => one.id === id))
      bans.push({ name: "resource-banned", resource: id, node: node.name, id, cause });
  }
  if (bans.length > 0 || top.clone === null || !mayChange(top)) return bans;
  const head = { resource: top.id, node: node.name, id: top.id };
  const own = leaves.find(({ assigned }) => assigned === node);
  if (own === undefined) {
    const cause = leaves.map((leaf) => whyAbsent(leaf, node)).find((one) => one);
    return cause ? [{ ...head, name: "redundancy/instance", cause }] : [];
  }
  const isStandby =
    own.nextRole !== "Promoted" && leaves.some(({ nextRole }) => nextRole === "Promoted");
  const mayStart = own.actions.every(({ task, runnable }) => task !== "start" || runnable);
  const cause = isStandby && mayChange(own) && mayStart ? whyUnpromotable(cluster, own) : undefined;
  if (cause === undefined) return [];
  const extraMs = own.runningOn.includes(node)
    ? 0
    : operationOptions(cluster, own, "start", 0).timeoutMs;
  return [{ ...head, name: "redundancy/unpromotable", cause, extraMs }];
}

function whyAbsent(leaf: Resource, node: Node): string | undefined {
  if (leaf.assigned !== null || hasTargetRole(leaf, "Stopped")) return undefined;
  if (isFenceDevice(leaf) || isBannedByRule(leaf, node)) return undefined;
  if (leaf.stoppedOnFail) return leaf.failures[node.index];
  return bansOn(leaf, node).find(({ source }) => source === "failcount")?.text;
}

/** The agent and DRBD's handler judge the copy. Any other ban is part of the configuration. */
function whyUnpromotable(cluster: Cluster, leaf: Resource): string | undefined {
  const [ofAgent, ...others] = promotionOf(leaf)?.terms ?? [];
  const locations = others.filter(({ source }) => source === "location");
  const isOfDrbd = ({ id }: ScoreTerm): boolean => {
    const constraint = locationNamed(cluster, id);
    return constraint !== undefined && isDrbdFenceConstraint(constraint);
  };
  const bans = locations.filter(({ score }) => score <= -INFINITY);
  if (bans.length > 0) return bans.every(isOfDrbd) ? bans[0]!.text : undefined;
  if (ofAgent?.source !== "promotion") return undefined;
  if (leaf.agent.type === "SAPHanaController" && HANA_WORKER_SCORES.includes(ofAgent.score))
    return undefined;
  // An unset score counts as -1, and a constraint may take its place
  return ofAgent.score < (locations.length > 0 ? -1 : 0) ? ofAgent.text : undefined;
}

/** True if neither a failure nor a migration explains why it is active on several nodes. */
function isActiveOnSeveral(leaf: Resource): boolean {
  const isMigrating = leaf.partialMigration !== null || leaf.danglingSources.length > 0;
  return !leaf.failed && !isMigrating && activeNodes(leaf).length > 1;
}

/** The scheduler forgets a partial migration once it gives that up, so this reads the history. */
function isHalfMigrated(cluster: Cluster, leaf: Resource): boolean {
  const nodes = activeNodes(leaf);
  return (
    nodes.length === 2 &&
    leaf.runningOn.some((source) => {
      const last = cluster.history
        .of(cluster, source, leaf.historyName ?? leaf.id)
        .filter(({ task }) => task !== "monitor")
        .toSorted((a, b) => a.callId - b.callId)
        .at(-1);
      return (
        last?.task === "migrate_to" &&
        nodes.includes(last.element.attributes["migrate_target"] ?? "")
      );
    })
  );
}

function activeNodes({ runningOn }: Resource): readonly string[] {
  return runningOn.flatMap(({ name, online, unclean }) => (online && !unclean ? name : [])).sort();
}

/** After a move by hand, one node may report the copy before the other reports that it is gone. */
function awaitsProbe({ actions, runningOn }: Resource): boolean {
  return actions.some(
    ({ task, intervalMs, node }) =>
      task === "monitor" && intervalMs === 0 && node !== null && runningOn.includes(node),
  );
}
