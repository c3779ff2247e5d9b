/** Renders the state of a simulated cluster, with the sections of crm_simulate. Pure. */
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
  /** If true, node attributes are shown. */
  readonly attributes: boolean;
  /** If true, fail counts are shown. */
  readonly failCounts: boolean;
  readonly time: TimeText;
}

/**
 * Renders the state, starting with the number of disabled and blocked resources. Failed actions are
 * always shown.
 */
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

/** Matches internal node attributes, which are omitted from the Node Attributes section. */
const INTERNAL =
  /^(?:#|fail-count-|last-failure-|(?:standby|maintenance|terminate|shutdown|probe_complete)$)/;

export function shownAttributes({ attributes }: NodeState): [string, string][] {
  return Object.entries(attributes).filter(([name]) => !INTERNAL.test(name));
}
