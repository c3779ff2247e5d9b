/** The state of a simulated cluster as text, in the sections that crm_simulate has. Pure. */
import { type TimeText, bullet, section } from "@quorate/terminal";
import {
  countResources,
  renderFailCounts,
  renderFailedOperations,
  renderNodes,
  renderResources,
} from "@quorate/status-view";
import type { ClusterState, NodeState } from "@quorate/scheduler";
import { nodeViews, resourceViews } from "./state-view.ts";

export interface StateOptions {
  /** Tell the attributes of the nodes. */
  readonly attributes: boolean;
  /** Tell the fail counts. */
  readonly failCounts: boolean;
  readonly time: TimeText;
}

/** What is disabled or blocked is counted above, and what failed is always told. */
export function stateLines(
  title: string,
  state: ClusterState,
  { attributes, failCounts, time }: StateOptions,
): string[] {
  const nodes = nodeViews(state);
  const resources = resourceViews(state);
  return [
    `${title}:`,
    ...countLines(countResources(resources)),
    "  * Node List:",
    ...renderNodes(nodes, { depth: 2 }),
    ...section(
      1,
      "Full List of Resources",
      renderResources(resources, { depth: 2, inactive: true, nodes }),
    ),
    ...(attributes ? section(1, "Node Attributes", state.nodes.flatMap(attributeLines)) : []),
    ...(failCounts
      ? section(1, "Migration Summary", renderFailCounts(state.failCounts, time, 2))
      : []),
    ...section(
      1,
      "Failed Resource Actions",
      renderFailedOperations(state.failedOperations, time, 2),
    ),
  ];
}

function countLines({ instances, disabled, blocked }: ReturnType<typeof countResources>): string[] {
  return disabled + blocked === 0
    ? []
    : bullet(
        1,
        `${disabled} of ${instances} resource instances disabled, ${blocked} blocked by a failure`,
      );
}

function attributeLines(node: NodeState): string[] {
  const own = shownAttributes(node);
  return own.length === 0
    ? []
    : [
        ...bullet(2, `Node: ${node.name}:`),
        ...own.flatMap(([name, value]) => bullet(3, `${name.padEnd(32)}: ${value}`)),
      ];
}

/** What the cluster itself keeps there is told in other places. */
const INTERNAL =
  /^(?:#|fail-count-|last-failure-|(?:standby|maintenance|terminate|shutdown|probe_complete)$)/;

export function shownAttributes({ attributes }: NodeState): [string, string][] {
  return Object.entries(attributes).filter(([name]) => !INTERNAL.test(name));
}
