/** The failover budget of a configuration, regardless of where its resources run now. */
import { type Cib, attribute, child, clusterValue, descendants } from "@quorate/cib";
import { allFenceDevices, readDeviceOptions } from "@quorate/fencing-gateway";
import { asFreshCluster, fullNodes } from "@quorate/scheduler";
import { planTransition } from "../planning/plan-transition.ts";
import { RACE_DELAY_MS } from "../fence-state/race-head-start.ts";
import { withAgentAttributes } from "./agent-attributes.ts";
import { type FailoverBudget, type NoticeSettings, failoverBudget } from "./failover-budget.ts";

/** Without `isTwoNode`, the CIB decides whether two-node mode is on. */
export function budgetOf(
  cib: Cib,
  settings: NoticeSettings & { readonly isTwoNode?: boolean },
  nowMs: number,
): FailoverBudget {
  const nodes = nodesOf(cib);
  const isTwoNode = settings.isTwoNode ?? (nodes.length === 2 && clusterValue(cib, "two-node"));
  const mode = isTwoNode ? { twoNodes: { raceDelayMs: RACE_DELAY_MS } } : {};
  const fresh = withAgentAttributes(asFreshCluster(cib, nowMs, nodes), cib, nodes);
  const { graph } = planTransition(fresh, nowMs);
  return failoverBudget({ cib, nodes, graph, settings, ...mode });
}

/**
 * Returns the cluster's node names. A CIB that no cluster has used yet may list no nodes; the names
 * are then taken from fence devices or constraints.
 */
function nodesOf(cib: Cib): readonly string[] {
  const listed = fullNodes(cib);
  if (listed.length > 0) return listed;
  const options = allFenceDevices(cib.root).map((device) => readDeviceOptions(device));
  const fed = options.flatMap(({ hostMap, hostList }) => [...hostMap.keys(), ...hostList]);
  return [...new Set(fed.length > 0 ? fed : preferredNodes(cib))];
}

/**
 * Returns the nodes named in location constraints. In a Heartbeat 2 CIB, these constraints may be
 * the only place where nodes are named.
 */
function preferredNodes({ root }: Cib): readonly string[] {
  const constraints = child(child(root, "configuration") ?? root, "constraints");
  return [...descendants(constraints ?? root)].flatMap((element) => {
    if (element.name === "rsc_location") return attribute(element, "node") ?? [];
    const isName = element.name === "expression" && attribute(element, "attribute") === "#uname";
    return isName && attribute(element, "operation") === "eq"
      ? (attribute(element, "value") ?? [])
      : [];
  });
}
