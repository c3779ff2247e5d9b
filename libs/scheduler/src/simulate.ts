/**
 * Simulates a decision, assuming that every action succeeds, and writes the results to the status
 * section as an executor would. Used by `quorate simulate` and the conformance tests. Pure.
 */
import type { Cib, XmlElement } from "@quorate/cib";
import { child, makeCib } from "@quorate/cib";
import { operationDigest } from "@quorate/ocf";
import type { Action, Graph } from "@quorate/transition";
import { type Injected, type PretendedResult, injectOperation } from "./inject-operation.ts";
import type { Decision } from "./types.ts";

export interface Simulation {
  /** One line per action in execution order, such as `db start n1`. */
  readonly executed: readonly string[];
  readonly after: Cib;
  /**
   * The action that the simulation was told to fail, and the node attributes that the failure
   * changed. The simulation ends at this action. Null if no action failed.
   */
  readonly failure: {
    readonly action: Action;
    readonly rc: number;
    readonly attributes: Injected["attributes"];
  } | null;
}

/** A mutable XML element, used while the results are written. */
interface Draft {
  readonly name: string;
  readonly attributes: Record<string, string>;
  children: Draft[];
}

/** Placeholder for the DC's id in simulated transition keys. */
const SIMULATED = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";

/** Deeper than any member, so that a clone's own actions come last. */
const CLONE_DEPTH = 3;

/** Tasks whose results are not recorded in the history. */
const WITHOUT_HISTORY: ReadonlySet<string> = new Set([
  "delete",
  "notify",
  "clear_failcount",
  "lrm_delete",
  "meta-data",
]);

/**
 * Simulates the execution of a graph.
 *
 * @param nowMs Wall-clock time of the results. If null, the results have no timestamp and cannot be
 *   ordered by time.
 * @param failures Failures to inject. The first action that matches an item of this list fails,
 *   which ends the simulation.
 */
export function simulateGraph(
  cib: Cib,
  decision: Pick<Decision, "graph">,
  nowMs: number | null = null,
  failures: readonly PretendedResult[] = [],
): Simulation {
  const root = toDraft(cib.root);
  const executed: string[] = [];
  for (const action of inOrder(cib, decision.graph)) {
    executed.push(lineOf(action));
    const failure = failures.find((pretended) => matches(pretended, action));
    if (failure !== undefined)
      return failAt(makeCib(toElement(root)), executed, { action, pretended: failure, nowMs });
    carryOut(root, action, nowMs);
  }
  return { executed, after: makeCib(toElement(root)), failure: null };
}

function matches({ resource, task, intervalMs, node }: PretendedResult, action: Action): boolean {
  if (
    action.kind !== "rsc" ||
    action.task !== task ||
    action.intervalMs !== intervalMs ||
    action.node !== node
  )
    return false;
  return (
    action.key === `${resource}_${task}_${intervalMs}` ||
    action.resource === resource ||
    action.resource === resource.replace(/:\d+$/, "")
  );
}

function failAt(
  cib: Cib,
  executed: readonly string[],
  {
    action,
    pretended,
    nowMs,
  }: {
    readonly action: Action;
    readonly pretended: PretendedResult;
    readonly nowMs: number | null;
  },
): Simulation {
  const { rc } = pretended;
  const injected = injectOperation(
    cib,
    { ...pretended, resource: action.resource ?? pretended.resource },
    nowMs ?? 0,
  );
  const { cib: after, attributes } = injected.ok ? injected.value : { cib, attributes: [] };
  return { executed, after, failure: { action, rc, attributes } };
}

/**
 * Returns the actions in execution order, in which each action follows its predecessors.
 * Independent actions are grouped by resource, with a resource's newest action first. Actions in a
 * cycle are omitted.
 */
function inOrder(cib: Cib, graph: Graph): Action[] {
  const actions = parentsFirst(cib, newestFirst(graph.actions));
  const done = new Set<number>();
  const sorted: Action[] = [];
  for (let progress = true; progress;) {
    progress = false;
    for (const action of actions) {
      if (done.has(action.id) || !action.after.every((first) => done.has(first))) continue;
      done.add(action.id);
      sorted.push(action);
      progress = true;
    }
  }
  return sorted;
}

/**
 * Reverses the order of each resource's actions, which the graph lists oldest first. Cancel actions
 * are moved to the front.
 */
function newestFirst(actions: readonly Action[]): readonly Action[] {
  const ends = (action: Action): number => Number(action.task === "cancel");
  return runsOf(actions, (action) => action.resource).flatMap((run) =>
    run.toReversed().sort((a, b) => ends(b) - ends(a)),
  );
}

/**
 * Moves the actions of groups before those of their members, and leaves those of clones last, as in
 * Pacemaker's graph. Our graph lists members first.
 */
function parentsFirst(cib: Cib, actions: readonly Action[]): readonly Action[] {
  const places = new Map<string, { readonly top: string; readonly depth: number }>();
  const note = (element: XmlElement, top: string, depth: number): void => {
    const isClone = element.name === "clone" || element.name === "master";
    places.set(element.attributes["id"] ?? "", { top, depth: isClone ? CLONE_DEPTH : depth });
    for (const part of element.children)
      if (part.name === "group" || part.name === "primitive") note(part, top, depth + 1);
  };
  for (const element of child(child(cib.root, "configuration") ?? cib.root, "resources")
    ?.children ?? [])
    note(element, element.attributes["id"] ?? "", 0);
  const placeOf = ({
    resource,
  }: Action): { readonly top: string; readonly depth: number } | undefined =>
    resource === null ? undefined : places.get(resource.replace(/:\d+$/, ""));
  return runsOf(actions, (action) => placeOf(action)?.top).flatMap((run) =>
    run.toSorted((a, b) => (placeOf(a)?.depth ?? 0) - (placeOf(b)?.depth ?? 0)),
  );
}

/** Splits the items into runs of consecutive items with the same key. */
function runsOf<T>(items: readonly T[], keyOf: (item: T) => unknown): T[][] {
  const runs: T[][] = [];
  let last: unknown;
  for (const item of items) {
    const key = keyOf(item);
    const run = runs.at(-1);
    if (run === undefined || key !== last) runs.push([item]);
    else run.push(item);
    last = key;
  }
  return runs;
}

function lineOf(action: Action): string {
  const interval = action.intervalMs > 0 ? `=${action.intervalMs}` : "";
  switch (action.kind) {
    case "rsc":
      return `${action.resource ?? ""} ${action.task}${interval} ${action.node ?? ""}`;
    case "fence":
      return `fence ${action.task} ${action.node ?? ""}`;
    case "cluster":
      return `cluster ${action.task}${action.resource === null ? "" : ` ${action.resource}`} ${action.node ?? ""}`;
    case "pseudo":
      return `pseudo ${action.key}`;
  }
}

function carryOut(root: Draft, action: Action, nowMs: number | null): void {
  const state = action.node === null ? undefined : nodeState(root, action.node);
  if (state === undefined) return;
  if (action.kind === "fence" && action.task === "on") {
    recordUnfencing(state, action);
  } else if (action.kind === "fence") {
    state.children = state.children.filter(
      (child) => child.name !== "lrm" && child.name !== "transient_attributes",
    );
    Object.assign(state.attributes, {
      in_ccm: "false",
      crmd: "offline",
      join: "down",
      expected: "down",
    });
  } else if (
    action.kind === "rsc" &&
    action.resource !== null &&
    !WITHOUT_HISTORY.has(action.task)
  ) {
    recordResult(state, action, action.resource, nowMs);
  }
}

/** Records in the node's attributes that it was unfenced, and the device digests used. */
function recordUnfencing(state: Draft, action: Action): void {
  const id = `${state.attributes["id"] ?? ""}-unfenced`;
  const set = childOf(
    childOf(state, "transient_attributes", { id: state.attributes["id"] ?? "" }),
    "instance_attributes",
    { id },
  );
  const values: Record<string, string | undefined> = {
    "#node-unfenced": "1",
    "#digests-all": action.meta["digests_all"],
    "#digests-secure": action.meta["digests_secure"],
  };
  for (const [name, value] of Object.entries(values)) {
    if (value === undefined) continue;
    set.children = set.children.filter((pair) => pair.attributes["name"] !== name);
    set.children.push({
      name: "nvpair",
      attributes: { id: `${id}${name.replace("#", "-")}`, name, value },
      children: [],
    });
  }
}

/** Returns the node's `node_state` entry, creating it if needed. */
function nodeState(root: Draft, name: string): Draft | undefined {
  const status = childOf(root, "status");
  const nodes = childOf(childOf(root, "configuration"), "nodes").children;
  // Remote and guest nodes need no `<node>` element; their name is their id.
  const id =
    nodes.find((node) => (node.attributes["uname"] ?? node.attributes["id"]) === name)?.attributes[
      "id"
    ] ?? name;
  const found = status.children.find(
    (state) =>
      state.name === "node_state" &&
      (state.attributes["id"] === id || state.attributes["uname"] === name),
  );
  if (found !== undefined) return found;
  const made: Draft = { name: "node_state", attributes: { id, uname: name }, children: [] };
  status.children.push(made);
  return made;
}

/**
 * Records a result, replacing the entry with the same id. Like the executor, this keeps one entry
 * for the last operation and one per recurring operation.
 */
function recordResult(state: Draft, action: Action, resource: string, nowMs: number | null): void {
  const lrm = childOf(state, "lrm", { id: state.attributes["id"] ?? "" });
  const list = childOf(lrm, "lrm_resources");
  // The key of a cancel action names the cancelled operation. As in Pacemaker, a cancellation is
  // recorded in the history like any other result.
  const cancelled = action.task === "cancel" ? action.meta["operation"] : undefined;
  const intervalMs =
    cancelled === undefined ? action.intervalMs : Number(action.meta["interval"] ?? 0);
  const known = action.key.slice(0, -`_${cancelled ?? action.task}_${intervalMs}`.length);
  let entry = onlyOne(list, known) ?? onlyOne(list, resource);
  if (entry === undefined) {
    const agent: Record<string, string> = {
      id: resource,
      class: action.agent?.class ?? "",
      type: action.agent?.type ?? "",
    };
    if (action.agent?.provider != null) agent["provider"] = action.agent.provider;
    entry = { name: "lrm_resource", attributes: agent, children: [] };
    list.children.push(entry);
  }
  const migration = action.task === "migrate_to" || action.task === "migrate_from";
  const key = `${resource}_${action.task}_${intervalMs}`;
  const id = intervalMs > 0 || migration ? key : `${resource}_last_0`;
  const callId =
    entry.children.reduce(
      (highest, one) => Math.max(highest, Number(one.attributes["call-id"] ?? 0) || 0),
      0,
    ) + 1;
  const attributes: Record<string, string> = {
    id,
    operation_key: key,
    operation: action.task,
    interval: String(intervalMs),
    "call-id": String(callId),
    "op-digest": operationDigest(action.parameters, {
      recurringTimeoutMs: action.intervalMs > 0 ? action.timeoutMs : null,
    }),
    "rc-code": String(action.targetRc),
    "op-status": "0",
    "transition-key": `${action.id}:-1:${action.targetRc}:${SIMULATED}`,
  };
  if (nowMs !== null) attributes["last-rc-change"] = String(Math.floor(nowMs / 1000));
  for (const name of ["migrate_source", "migrate_target"])
    if (action.meta[name] !== undefined) attributes[name] = action.meta[name];
  const made: Draft = { name: "lrm_rsc_op", attributes, children: [] };
  const at = entry.children.findIndex((one) => one.attributes["id"] === id);
  if (at === -1) entry.children.push(made);
  else entry.children[at] = made;
}

/**
 * Returns the history entry with this id, or undefined if the id is missing or duplicated. In both
 * cases the caller adds a new entry.
 */
function onlyOne(list: Draft, id: string): Draft | undefined {
  const found = list.children.filter((one) => one.attributes["id"] === id);
  return found.length === 1 ? found[0] : undefined;
}

function childOf(parent: Draft, name: string, attributes: Record<string, string> = {}): Draft {
  const found = parent.children.find((child) => child.name === name);
  if (found !== undefined) return found;
  const made: Draft = { name, attributes, children: [] };
  parent.children.push(made);
  return made;
}

function toDraft(element: XmlElement): Draft {
  return {
    name: element.name,
    attributes: { ...element.attributes },
    children: element.children.map(toDraft),
  };
}

function toElement(draft: Draft): XmlElement {
  return {
    name: draft.name,
    attributes: draft.attributes,
    children: draft.children.map(toElement),
    place: null,
  };
}
