/**
 * A problem can stop being detected without being over: a worse problem replaces it, or the
 * affected node is lost. Such a problem is called masked. A masked problem stays open for alerts,
 * but is not displayed.
 */
import { type ClusterState, readState } from "@quorate/scheduler";
import type { NodeCondition, Replica } from "@quorate/replica";
import type { Finding } from "../condition.ts";
import { familyOf, isDown } from "./affected-primitives.ts";

const LOST: ReadonlySet<NodeCondition | undefined> = new Set(["lost", "fencing", "fenced"]);
/**
 * Problems of these kinds are about the lost node itself, so the node's loss does not mask (hide)
 * them.
 */
const OF_LOST_NODES: ReadonlySet<string> = new Set([
  "fencing",
  "node-isolated",
  "old-store",
  "power-on-failed",
  "resource-lost",
]);

/**
 * Returns a predicate that is true for a problem that is missing from `found` but may not be over.
 */
export function maskedProblems(
  replica: Pick<Replica, "cib" | "nodes">,
  found: readonly Finding[],
  wallMs: number,
): (problem: Finding) => boolean {
  // The cluster state is computed lazily, because that takes milliseconds and is rarely needed
  let state: ClusterState | null = null;
  return (problem) => {
    const { kind, node, resource } = problem;
    const isNodeLost = node !== null && LOST.has(replica.nodes.get(node)?.condition);
    // The node's outdated cluster key has become a worse problem: its peers now reject the node's
    // key entirely
    if (kind === "key-former" && found.some((one) => one.kind === "key" && one.node === node)) {
      return true;
    }
    if (kind === "resource-on-stopped-node") return false;
    if (resource === null) return isNodeLost && !OF_LOST_NODES.has(kind);
    state ??= readState(replica.cib, wallMs);
    const family = familyOf(state, resource);
    if (family === null) return false;
    if (isNodeLost || isStillBanned(problem, state)) return true;
    const critical = found.filter((one) => one.resource !== null && one.severity === "critical");
    if (critical.some((one) => one.resource === family.top.id)) return true;
    // The scheduler reports no problem for a stopped resource while one of the resource's
    // dependencies is down too, or while a node is joining
    const isUndecided = critical.length > 0 || state.nodes.some(({ pending }) => pending);
    return isUndecided && isDown(state, family);
  };
}

/**
 * True if the failure that caused a ban is still recorded. This check is needed because the
 * scheduler reports no bans on unavailable nodes, such as nodes in standby.
 */
function isStillBanned({ kind, node, resource }: Finding, { failCounts }: ClusterState): boolean {
  if (kind !== "resource-banned") return false;
  const own = failCounts.find((count) => count.node === node && count.resource === resource);
  return own !== undefined && own.migrationThreshold > 0 && own.count >= own.migrationThreshold;
}
