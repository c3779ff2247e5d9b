/**
 * Reports the problems that remain after the decision is carried out, such as a resource that
 * should run but cannot, or is banned from a node after failures. States that an administrator
 * requested (target-role, location constraints, tickets, standby, maintenance) are not problems.
 */
import { readMeta } from "@quorate/cib";
import type { Finding } from "@quorate/core";
import { thresholdReached } from "../assign/initial-scores.ts";
import { asDependent } from "../constraints/effective-colocations.ts";
import type { Cluster } from "../model/cluster.ts";
import { isAvailable } from "../model/node.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { displayId, leavesOf } from "../model/resource.ts";
import { INFINITY } from "../model/score.ts";
import { countsFailures } from "../read/history/fail-counts.ts";
import { operationOptions } from "../read/operations.ts";
import { blockedText } from "../why/obstacles.ts";

/** An agent may compare its data with its peers' in several monitors before it sets a score. */
const MONITORS_UNTIL_PROMOTION = 4;
const PROMOTION_GRACE_MS_MAX = 300_000;

/**
 * Returns the problems found. A top-level resource that is down is reported once, not once per
 * member.
 */
export function reportFindings(cluster: Cluster): readonly Finding[] {
  return [
    ...cluster.resources.flatMap((top) => findingsOf(cluster, top)),
    ...cluster.resources.flatMap(multipleActiveFindings),
    ...nodeFindings(cluster),
  ];
}

function findingsOf(cluster: Cluster, top: Resource): readonly Finding[] {
  const leaves = leavesOf(top).filter(({ orphan }) => !orphan);
  const blocked = leaves.find((leaf) => leaf.blocked);
  if (blocked !== undefined) {
    const text = isActiveOnSeveral(blocked)
      ? `${severalText(blocked)}, and multiple-active is block. Stop it manually on all nodes ` +
        `but one, then run: quorate resource cleanup ${blocked.configId}`
      : blockedText(blocked.configId, cluster.failedOperations);
    return [about(top, "resource-blocked", text)];
  }
  const failed = leaves.find((leaf) => leaf.failed && !leaf.managed);
  if (failed !== undefined) {
    const text =
      `${failed.configId} has failed and is not recovered because it is unmanaged. ` +
      `For details, run: quorate why ${failed.configId}`;
    return [about(top, "resource-failed", text)];
  }
  if (cluster.options.isClusterStopping === true) return [];
  const givenUp = leaves.find((leaf) => leaf.stoppedOnFail && !isToBeStopped(leaf));
  if (givenUp !== undefined && (top.kind !== "clone" || leaves.every(isNowhere))) {
    const text =
      `${givenUp.configId} has failed, and stays stopped because on-fail is stop. ` +
      `Repair it, then run: quorate resource cleanup ${givenUp.configId}`;
    return [about(top, "resource-stopped", text)];
  }
  const stopped = strandedOf(cluster, top, leaves);
  if (stopped !== null) {
    const text =
      `${displayId(stopped)} should be running but is stopped: ${stopped.choice ?? ""}. ` +
      `For a fix, run: quorate why ${displayId(stopped)}`;
    return [about(top, "resource-stopped", text)];
  }
  const unpromoted = whyUnpromoted(top);
  if (unpromoted !== null) {
    const text =
      `${top.id} is running, but no instance is promoted: ${unpromoted}. ` +
      `For a fix, run: quorate why ${top.id}`;
    return [{ ...about(top, "resource-unpromoted", text), ...promotionGrace(cluster, leaves) }];
  }
  return failureBans(cluster, leaves);
}

/**
 * Reports a resource that is active on several nodes. Unlike the other findings, this describes the
 * current state, not the state after the decision is carried out.
 */
function multipleActiveFindings(top: Resource): readonly Finding[] {
  const leaf = leavesOf(top).find((one) => one.managed && isActiveOnSeveral(one));
  if (leaf === undefined) return [];
  const text =
    `${severalText(leaf)}: it was started outside the cluster. ` +
    "Run `quorate preflight` to find systemd units that start it at boot";
  return [about(top, "resource-multiple-active", text)];
}

/**
 * True if the resource is active on several nodes, and neither a failure nor a migration explains
 * it.
 */
function isActiveOnSeveral(leaf: Resource): boolean {
  const isMigrating = leaf.partialMigration !== null || leaf.danglingSources.length > 0;
  return !leaf.failed && !isMigrating && activeNodes(leaf).length > 1;
}

function activeNodes({ runningOn }: Resource): readonly string[] {
  return runningOn.filter(({ online, unclean }) => online && !unclean).map(({ name }) => name);
}

function severalText(leaf: Resource): string {
  return `${displayId(leaf)} is active on several nodes (${activeNodes(leaf).toSorted().join(", ")})`;
}

function about({ id }: Resource, kind: string, text: string): Finding {
  return { kind, severity: "critical", node: null, resource: id, text };
}

/**
 * Returns the first primitive that should run but is assigned to no node. A clone is not reported
 * if at least one instance is assigned, because instances are expected to be missing when nodes are
 * down.
 */
function strandedOf(cluster: Cluster, top: Resource, leaves: readonly Resource[]): Resource | null {
  if (top.kind === "clone" && leaves.some(({ assigned }) => assigned !== null)) return null;
  return leaves.find((leaf) => isStranded(cluster, leaf)) ?? null;
}

function isStranded(cluster: Cluster, leaf: Resource): boolean {
  if (leaf.assigned !== null || !leaf.managed || isToBeStopped(leaf)) return false;
  // Do not report a resource whose colocation primary is stopped too, or is not promoted. The
  // primary is either reported itself or in that state on purpose.
  const isFollower = asDependent(leaf).some(
    ({ score, primary, primaryRole }) =>
      score >= INFINITY &&
      (leavesOf(primary).every(isNowhere) ||
        (primaryRole === "Promoted" && awaitsPromotion(primary))),
  );
  // A joining node may be able to run the resource shortly.
  if (isFollower || cluster.nodes.some(({ pending }) => pending)) return false;
  return cluster.nodes.some((node) => node.kind !== "ping" && mayRun(leaf, node));
}

function awaitsPromotion(resource: Resource): boolean {
  return resource.clone?.promotable === true && !isPromoted(resource);
}

function isNowhere({ assigned }: Resource): boolean {
  return assigned === null;
}

function isToBeStopped({ targetRole, meta }: Resource): boolean {
  return targetRole === "Stopped" || readMeta("target-role", meta.get("target-role")) === "Stopped";
}

/** The sources of score contributions that reflect an administrator's choice. */
const ADMIN_SOURCES: ReadonlySet<string> = new Set(["location", "ticket", "target-role", "orphan"]);

/** True if no administrator setting excludes the node for this resource. */
function mayRun(leaf: Resource, node: Node): boolean {
  if ((node.standby && !node.standbyOnFail) || node.maintenance) return false;
  // A fence device serves no client, so it may wait for a node that was shut down on purpose
  if (node.shutdown && leaf.agent.class === "stonith") return false;
  if (!leaf.scores.has(node.index)) return false;
  const against = leaf.terms.filter((one) => one.node === node.index);
  return !against.some(({ term }) => term.score <= -INFINITY && ADMIN_SOURCES.has(term.source));
}

/**
 * Returns the reason why no instance of the clone is promoted. Returns null if an instance is
 * promoted, or if no instance is supposed to be promoted.
 */
function whyUnpromoted({ clone, managed, children, targetRole }: Resource): string | null {
  if (clone?.promotable !== true || !managed || clone.promotedMax === 0) return null;
  if (targetRole === "Unpromoted" || targetRole === "Stopped") return null;
  const running = children.filter((child) => leavesOf(child).some((leaf) => !isNowhere(leaf)));
  if (running.length === 0 || running.some(isPromoted)) return null;
  const isWanted = ({ promotion }: Resource): boolean =>
    promotion?.terms.some(
      ({ score, source }) => score <= -INFINITY && ADMIN_SOURCES.has(source),
    ) === true;
  if (running.every(isWanted)) return null;
  return running.find((child) => !isWanted(child))?.promotion?.choice ?? "";
}

/**
 * Returns the time that a clone gets for its first promotion if none of its instances runs yet.
 * Only a running agent sets a promotion score.
 */
function promotionGrace(cluster: Cluster, leaves: readonly Resource[]): Pick<Finding, "graceMs"> {
  const hasRun = ({ runningOn, failures }: Resource): boolean =>
    runningOn.length > 0 || failures.some((failure) => failure !== "");
  if (leaves.some(hasRun)) return {};
  const timesMs = leaves.map(
    (leaf) =>
      operationOptions(cluster, leaf, "start", 0).timeoutMs +
      MONITORS_UNTIL_PROMOTION *
        Math.max(0, ...leaf.operations.map(({ intervalMs }) => intervalMs)),
  );
  return { graceMs: Math.min(Math.max(...timesMs), PROMOTION_GRACE_MS_MAX) };
}

function isPromoted(instance: Resource): boolean {
  return leavesOf(instance).some(({ nextRole }) => nextRole === "Promoted");
}

/**
 * Reports each node that a resource is banned from because of failures. A cleanup lifts such a ban.
 */
function failureBans(cluster: Cluster, leaves: readonly Resource[]): readonly Finding[] {
  const found = new Map<string, Finding>();
  const nodes = cluster.nodes.filter((node) => isAvailable(node) && countsFailures(node));
  for (const node of nodes) {
    for (const leaf of leaves) {
      const id = displayId(leaf);
      const why = thresholdReached(cluster, leaf, node);
      if (why === null) continue;
      const text =
        `${id} is banned from ${node.name}: ${why}. ` +
        `After fixing the cause, run: quorate resource cleanup ${id}`;
      const head = { kind: "resource-banned", severity: "warning", node: node.name } as const;
      found.set(`${id} ${node.name}`, { ...head, resource: id, text });
    }
  }
  return [...found.values()];
}

function nodeFindings(cluster: Cluster): readonly Finding[] {
  return cluster.nodes.flatMap(({ name, online, standbyOnFail, health }): Finding[] => {
    const head = { severity: "warning", node: name, resource: null } as const;
    const text = `${name} is in standby because a resource failed there (on-fail=standby)`;
    return [
      ...(online && standbyOnFail ? [{ ...head, kind: "node-standby", text }] : []),
      ...(online && health !== "green"
        ? [{ ...head, kind: "node-health", text: `The health of ${name} is ${health}` }]
        : []),
    ];
  });
}
