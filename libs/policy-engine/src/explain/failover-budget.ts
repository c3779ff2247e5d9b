/**
 * How long a failover may take by the configuration: every step takes all the time it is given, and
 * succeeds. What a group has to start, in which order and with which time-outs, is read from the
 * graph by which the scheduler would start everything on a cluster where nothing runs.
 */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  children,
  clusterValue,
  descendants,
} from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { startDelayMs } from "@quorate/executor";
import { allFenceDevices } from "@quorate/fencing-gateway";
import type { Action, ActionId, Graph } from "@quorate/transition";
import { type BudgetWarning, type FenceBudget, fencingBudgets } from "./fence-budget.ts";

/** Of quorate.yaml. */
export interface NoticeSettings {
  readonly deadTimeMs: number;
  readonly beatIntervalMs: number;
  /** Longest time of an election. */
  readonly electionMs: number;
}

export interface StartStep {
  readonly resource: ResourceId;
  readonly task: string;
  /** Time-out of the operation, with its `start-delay`. */
  readonly maxMs: number;
}

export interface GroupBudget {
  readonly id: ResourceId;
  readonly kind: "group" | "primitive";
  /** One after the other; of what starts side by side the longest. Empty: nothing would start. */
  readonly starts: readonly StartStep[];
  /** From the last sign of life of its node until all of it runs elsewhere; null: it may not. */
  readonly maxMs: number | null;
}

export interface FailoverBudget {
  /** Until the node is declared lost, if it keeps its power. */
  readonly noticeMs: number;
  /** `pause-tolerance`, which is part of `noticeMs`; 0 if it is not set. */
  readonly pauseToleranceMs: number;
  /** Null: fencing is disabled. */
  readonly fencing: readonly FenceBudget[] | null;
  readonly groups: readonly GroupBudget[];
  readonly warnings: readonly BudgetWarning[];
}

export interface BudgetSource {
  readonly cib: Cib;
  readonly nodes: readonly NodeName[];
  readonly graph: Graph;
  readonly settings: NoticeSettings;
}

export function failoverBudget({ cib, nodes, graph, settings }: BudgetSource): FailoverBudget {
  // The suspicion travels in beats; a new DC is only needed when the lost node was it
  const { deadTimeMs, beatIntervalMs, electionMs } = settings;
  const pauseToleranceMs = Math.max(clusterValue(cib, "pause-tolerance"), 0);
  // The election takes place while the tolerance runs
  const toleratedMs = pauseToleranceMs === 0 ? 0 : pauseToleranceMs + 3 * beatIntervalMs;
  const noticeMs = Math.max(deadTimeMs + beatIntervalMs + electionMs, toleratedMs);
  const fencing = fencingBudgets(cib, nodes);
  const ways = fencing.nodes?.filter(({ steps }) => steps.length > 0) ?? [];
  const fenceMs = Math.max(0, ...ways.map(({ maxMs }) => maxMs));
  const isStuck = fencing.nodes !== null && ways.length === 0;
  const chains = new Chains(graph);
  const groups = topResources(cib).map((element): GroupBudget => {
    const id = attribute(element, "id") ?? "";
    const own = [...descendants(element)].filter(({ name }) => name === "primitive");
    const starts = chains.longestTo(new Set(own.map((one) => attribute(one, "id") ?? "")));
    const startMs = starts.reduce((sum, { maxMs }) => sum + maxMs, 0);
    const maxMs = starts.length === 0 || isStuck ? null : noticeMs + fenceMs + startMs;
    return { id, kind: element.name === "group" ? "group" : "primitive", starts, maxMs };
  });
  return { noticeMs, pauseToleranceMs, fencing: fencing.nodes, groups, warnings: fencing.warnings };
}

/** What moves as a whole, in CIB order. Instances of a clone stay where they are. */
function topResources({ root }: Cib): readonly XmlElement[] {
  const configuration = child(root, "configuration");
  const resources = configuration === null ? null : child(configuration, "resources");
  const devices = new Set(allFenceDevices(root).map(({ id }) => id));
  return (resources === null ? [] : children(resources)).filter(
    (element) =>
      element.name === "group" ||
      (element.name === "primitive" && !devices.has(attribute(element, "id") ?? "")),
  );
}

const STARTING: ReadonlySet<string> = new Set(["start", "promote"]);

/** The longest ways through a graph. Clones run elsewhere already, and take no time. */
class Chains {
  readonly #graph: Graph;
  /** Time until an action is done, and the action before it on the longest way. */
  readonly #ends = new Map<
    ActionId,
    { readonly endMs: number; readonly before: ActionId | null }
  >();

  constructor(graph: Graph) {
    this.#graph = graph;
    for (const action of inOrder(graph)) {
      let before: ActionId | null = null;
      for (const id of action.after) if (this.#endOf(id) > this.#endOf(before)) before = id;
      this.#ends.set(action.id, { endMs: this.#endOf(before) + costMs(action), before });
    }
  }

  longestTo(primitives: ReadonlySet<ResourceId>): readonly StartStep[] {
    const own = this.#graph.actions.filter(
      (action) => costMs(action) > 0 && primitives.has(action.resource ?? ""),
    );
    let last: ActionId | null = null;
    for (const { id } of own) if (this.#endOf(id) > this.#endOf(last)) last = id;
    const steps: StartStep[] = [];
    for (let at = last; at !== null; at = this.#ends.get(at)?.before ?? null) {
      const action = this.#graph.actions[at]!;
      const maxMs = costMs(action);
      if (maxMs > 0) steps.unshift({ resource: action.resource ?? "", task: action.task, maxMs });
    }
    return steps;
  }

  #endOf(id: ActionId | null): number {
    return id === null ? 0 : (this.#ends.get(id)?.endMs ?? 0);
  }
}

function costMs(action: Action): number {
  const isOwn = action.kind === "rsc" && action.meta["clone_max"] === undefined;
  if (!isOwn || !STARTING.has(action.task) || action.agent?.class === "stonith") return 0;
  return action.timeoutMs + startDelayMs(action);
}

/** Every action after those that it waits for. */
function inOrder({ actions }: Graph): readonly Action[] {
  const left = new Map(actions.map(({ id, after }) => [id, after.length]));
  const next = new Map<ActionId, Action[]>();
  for (const action of actions) {
    for (const id of action.after) next.set(id, [...(next.get(id) ?? []), action]);
  }
  const ready = actions.filter(({ after }) => after.length === 0);
  for (const { id } of ready) {
    for (const action of next.get(id) ?? []) {
      const count = (left.get(action.id) ?? 0) - 1;
      left.set(action.id, count);
      if (count === 0) ready.push(action);
    }
  }
  return ready;
}
