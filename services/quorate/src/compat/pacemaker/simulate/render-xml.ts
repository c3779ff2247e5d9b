/** Renders a simulation in the format of `crm_simulate --output-as=xml`. Pure. */
import { type XmlElement, makeElement, scoreText } from "@quorate/cib";
import type { ResourceView } from "@quorate/status-view";
import {
  type Amounts,
  type ClusterState,
  type Decision,
  type NodeState,
  type SummaryAction,
  type Modification,
  type SimulationReport,
} from "@quorate/scheduler";
import { ocfExitName } from "@quorate/ocf";
import { pacemakerResult } from "../pacemaker-result.ts";
import { readExecutedLine } from "./parse-executed-action.ts";
import type { SimulationOptions } from "./render-simulation.ts";
import { shownAttributes } from "./state-lines.ts";
import { resourceViews } from "./state-view.ts";
import { agentOf } from "../mon/brief.ts";
import type { MonNode } from "../mon/view.ts";

/** Maps node names to their CIB ids. */
export type NodeIds = ReadonlyMap<string, string>;

export interface XmlOptions extends SimulationOptions {
  /** The original command line. */
  readonly request: string;
  readonly nodeIds: NodeIds;
  /** The DC's node id, or null if the CIB names no DC. */
  readonly dc: string | null;
}

/** Returns the XML with a trailing newline. */
export function simulationXml(report: SimulationReport, options: XmlOptions): string {
  const { before, modifications, decision, execution } = report;
  return pacemakerResult(options.request, [
    ...(options.quiet ? [] : [statusElement("cluster_status", before, options)]),
    ...(modifications.length === 0 ? [] : [modificationsElement(modifications, options.nodeIds)]),
    ...(options.scores || options.utilization ? [allocations(decision, options)] : []),
    makeElement("actions", {}, [
      ...decision.fencing.map(({ node, op, reason }) =>
        makeElement("node_action", { task: `Fence (${op})`, node, reason }),
      ),
      ...decision.actions.map(actionElement),
    ]),
    ...(execution === null
      ? []
      : [makeElement("transition", {}, execution.executed.map(executedElement))]),
    ...(execution === null || options.quiet
      ? []
      : [statusElement("revised_cluster_status", execution.after, options)]),
  ]);
}

function statusElement(name: string, state: ClusterState, options: XmlOptions): XmlElement {
  const { nodeIds, attributes, failCounts } = options;
  return makeElement(name, {}, [
    makeElement(
      "nodes",
      {},
      state.nodes.map((node) => nodeElement(node, state, options)),
    ),
    makeElement(
      "resources",
      {},
      resourceViews(state).map((view) => resourceElement(view, nodeIds)),
    ),
    ...(attributes ? some("node_attributes", attributeElements(state.nodes, shownAttributes)) : []),
    ...(failCounts && state.failCounts.length > 0
      ? [makeElement("node_history", {}, historyElements(state, options))]
      : []),
    ...some("failures", state.failedOperations.map(failureElement)),
  ]);
}

/** Wraps `inner` in an element, which is omitted if it would be empty. */
export function some(name: string, inner: readonly XmlElement[]): XmlElement[] {
  return inner.length === 0 ? [] : [makeElement(name, {}, inner)];
}

export function attributeElements(
  nodes: readonly NodeState[],
  shown: (node: NodeState) => readonly (readonly [string, string])[],
): XmlElement[] {
  return nodes.flatMap((node) => {
    const own = shown(node).map(([name, value]) => makeElement("attribute", { name, value }));
    return own.length === 0 ? [] : [makeElement("node", { name: node.name }, own)];
  });
}

function historyElements({ failCounts, nodes }: ClusterState, { time }: XmlOptions): XmlElement[] {
  return nodes.flatMap(({ name }) => {
    const own = failCounts
      .filter(({ node }) => node === name)
      .map(({ resource, count, migrationThreshold, lastFailureMs }) =>
        makeElement("resource_history", {
          id: resource,
          orphan: "false",
          "migration-threshold": scoreText(migrationThreshold),
          "fail-count": scoreText(count),
          ...(lastFailureMs === null ? {} : { "last-failure": time(lastFailureMs) }),
        }),
      );
    return own.length === 0 ? [] : [makeElement("node", { name }, own)];
  });
}

function failureElement({
  resource,
  task,
  intervalMs,
  node,
  rc,
  exitReason,
  status,
  atMs,
}: ClusterState["failedOperations"][number]): XmlElement {
  const at =
    atMs === null
      ? {}
      : { "last-rc-change": `${new Date(atMs).toISOString().slice(0, 19).replace("T", " ")}Z` };
  return makeElement("failure", {
    op_key: `${resource}_${task}_${intervalMs}`,
    node,
    exitstatus: ocfExitName(rc),
    exitreason: exitReason,
    exitcode: String(rc),
    status,
    ...at,
    interval: String(intervalMs),
    task,
  });
}

function nodeElement(
  node: NodeState,
  state: ClusterState,
  { nodeIds, dc }: XmlOptions,
): XmlElement {
  const running = state.resources.filter(({ runningOn }) => runningOn.includes(node.name)).length;
  const id = nodeIds.get(node.name) ?? node.name;
  const facts = { id, featureSet: null, expectedUp: node.online || node.unclean };
  return makeElement(
    "node",
    nodeAttributes({ ...node, ...facts, resourceCount: running }, id === dc),
  );
}

export function nodeAttributes(
  node: Omit<MonNode, "words" | "reason">,
  isDc: boolean,
): Record<string, string> {
  return {
    name: node.name,
    id: node.id,
    online: String(node.online),
    standby: String(node.standby),
    standby_onfail: String(node.standbyOnFail),
    maintenance: String(node.maintenance),
    pending: String(node.pending),
    unclean: String(node.unclean),
    health: node.health,
    ...(node.featureSet === null ? {} : { feature_set: node.featureSet }),
    shutdown: String(node.shutdown),
    expected_up: String(node.expectedUp),
    is_dc: String(isDc),
    resources_running: String(node.resourceCount),
    type: node.kind === "guest" ? "remote" : node.kind,
  };
}

interface ElementOptions {
  /** The names of the offline nodes. */
  readonly offline?: ReadonlySet<string>;
  /** True if the resource is inside a globally unique clone. */
  readonly unique?: boolean;
  /** If true, a primitive has the attribute `maintenance`. */
  readonly hasMaintenance?: boolean;
}

export function resourceElement(
  view: ResourceView,
  nodeIds: NodeIds,
  options: ElementOptions = {},
): XmlElement {
  const unique = options.unique === true || view.unique === true;
  const inner = view.children.map((one) => resourceElement(one, nodeIds, { ...options, unique }));
  const whole = { managed: String(!view.unmanaged), disabled: String(view.disabled) };
  switch (view.kind) {
    case "primitive":
      return primitiveElement(view, nodeIds, options);
    case "group":
      return makeElement(
        "group",
        { id: view.id, number_resources: String(view.children.length), ...whole },
        inner,
      );
    case "clone":
      return makeElement(
        "clone",
        {
          id: view.id,
          multi_state: String(view.promotable),
          unique: String(view.unique ?? false),
          ...whole,
          failed: String(view.failed),
          failure_ignored: "false",
        },
        inner,
      );
    case "bundle":
    case "unknown":
      return makeElement(
        "bundle",
        { id: view.id, managed: String(!view.unmanaged), failed: String(view.failed) },
        inner,
      );
  }
}

function primitiveElement(
  view: ResourceView,
  nodeIds: NodeIds,
  { offline, unique = false, hasMaintenance = false }: ElementOptions,
): XmlElement {
  const attributes = {
    id: unique ? view.id : view.id.replace(/:\d+$/, ""),
    resource_agent: agentOf(view),
    role:
      view.pendingNode !== undefined && view.pendingTask !== "Monitoring"
        ? (view.pendingTask ?? view.role)
        : view.role,
    ...(view.disabled ? { target_role: "Stopped" } : {}),
    active: String(view.nodes.length > 0),
    orphaned: String(view.orphan),
    blocked: String(view.blocked),
    ...(hasMaintenance ? { maintenance: String(view.maintenance === true) } : {}),
    managed: String(!view.unmanaged),
    failed: String(view.failed),
    failure_ignored: String(view.failureIgnored === true),
    nodes_running_on: String(view.nodes.length),
    ...(view.pendingTask === null ? {} : { pending: view.pendingTask }),
    ...(view.lockedTo === undefined ? {} : { locked_to: view.lockedTo }),
  };
  return makeElement(
    "resource",
    attributes,
    view.nodes.map((name) =>
      makeElement("node", {
        name,
        id: nodeIds.get(name) ?? name,
        cached: String(offline?.has(name) !== true),
      }),
    ),
  );
}

function modificationsElement(
  modifications: readonly Modification[],
  nodeIds: NodeIds,
): XmlElement {
  const quorum = modifications.find((one) => one.kind === "quorum");
  const attributes = quorum === undefined ? {} : { quorum: quorum.value ? "1" : "0" };
  return makeElement(
    "modifications",
    attributes,
    modifications.flatMap((one) => modificationElement(one, nodeIds)),
  );
}

function modificationElement(modification: Modification, nodeIds: NodeIds): XmlElement[] {
  switch (modification.kind) {
    case "quorum":
      return [];
    case "option":
      return [makeElement("modify_option", { name: modification.name, value: modification.value })];
    case "node":
      return [makeElement("modify_node", { action: modification.action, node: modification.node })];
    case "ticket":
      return [
        makeElement("modify_ticket", { action: modification.action, ticket: modification.ticket }),
      ];
    case "operation":
      return [makeElement("inject_spec", { spec: modification.spec })];
    case "attribute":
      return [
        makeElement("inject_attr", {
          name: modification.name,
          value: modification.value,
          node_path: "/node_state",
          cib_node: nodeIds.get(modification.node) ?? modification.node,
        }),
      ];
  }
}

function allocations(
  { assignments, utilization }: Decision,
  { scores, utilization: shown }: SimulationOptions,
): XmlElement {
  const capacity = (node: string, amounts: Amounts, comment: string): XmlElement =>
    makeElement("capacity", { node, comment }, amountElements(amounts));
  const nodes = shown ? (utilization?.nodes ?? []) : [];
  const weights = assignments.flatMap(({ resource, candidates }) =>
    candidates.map(({ node, score }) =>
      makeElement("node_weight", {
        function: "assignment",
        node,
        score: scoreText(score),
        id: resource,
      }),
    ),
  );
  return makeElement(
    scores && shown ? "allocations_utilizations" : shown ? "utilizations" : "allocations",
    {},
    [
      ...nodes.map(({ node, offers }) => capacity(node, offers, "Original")),
      ...(scores ? weights : []),
      ...(shown ? (utilization?.resources ?? []) : []).map(({ resource, node, takes }) =>
        makeElement(
          "utilization",
          { resource, node, function: "assignment" },
          amountElements(takes),
        ),
      ),
      ...nodes.map(({ node, left }) => capacity(node, left, "Remaining")),
    ],
  );
}

function amountElements(amounts: Amounts): XmlElement[] {
  return Object.entries(amounts).map(([name, amount]) =>
    makeElement("amount", { name, value: String(amount) }),
  );
}

/**
 * Builds an `rsc_action` element. A move gets the attributes `source` and `dest`, and any other
 * action gets the attribute `node`.
 */
function actionElement({
  task,
  resource,
  from,
  to,
  role,
  nextRole,
  blocked,
  causes,
}: SummaryAction): XmlElement {
  const action = task.toLowerCase();
  const moves = from !== null && to !== null && from !== to;
  const place: Record<string, string> = moves
    ? { source: from, dest: to }
    : { node: to ?? from ?? "" };
  const [reason] = causes;
  return makeElement("rsc_action", {
    action,
    resource,
    ...(role === null ? {} : { role }),
    ...(nextRole === null || nextRole === role ? {} : { "next-role": nextRole }),
    ...place,
    ...(reason === undefined ? {} : { reason }),
    ...(blocked ? { blocked: "true" } : {}),
  });
}

function executedElement(line: string): XmlElement {
  const action = readExecutedLine(line);
  switch (action.kind) {
    case "fence":
      return makeElement("fencing_action", { target: action.node, op: action.task });
    case "pseudo":
      return makeElement("pseudo_action", { task: action.task });
    case "cluster":
      return makeElement("cluster_action", {
        task: action.task,
        node: action.node,
        ...(action.resource === null ? {} : { id: action.resource }),
      });
    case "resource":
      return makeElement("rsc_action", {
        resource: action.resource,
        op: action.task,
        node: action.node,
        ...(action.intervalMs > 0 ? { interval: String(action.intervalMs) } : {}),
      });
  }
}
