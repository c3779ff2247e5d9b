/**
 * Summarises a scheduler decision as readable steps. A group that moves as a whole is one step.
 * Pure.
 */
import type { Decision, FencingDecision, ResourceTree, SummaryAction } from "@quorate/scheduler";
import { plannedStops } from "./planned-stops.ts";

export interface Step {
  /**
   * The kind of action, as `crm_simulate` names it: Start, Stop, Move, Migrate, Restart, Recover,
   * Reload, Promote or Demote.
   */
  readonly task: string;
  /** A primitive, an instance of a clone, or a group. */
  readonly resource: string;
  readonly from: string | null;
  readonly to: string | null;
  /** True if the action is needed but cannot run. */
  readonly blocked: boolean;
  /** The immediate cause of the action, or null if the user requested the action. */
  readonly cause: string | null;
}

export type FencingStep = Pick<FencingDecision, "node" | "op" | "reason">;

/** Describes a decision's fencing, then each of its steps. */
export function describeSteps(decision: Decision): readonly { task: string; text: string }[] {
  const fenced = new Set(decision.fencing.map(({ node }) => node));
  return [
    ...decision.fencing.map((one) => ({ task: "Fence", text: fencingText(one) })),
    ...stepsOf(decision).map((step) => ({ task: step.task, text: stepTexts([step], fenced)[0]! })),
  ];
}

/**
 * Returns the steps in CIB order, with orphaned resources last. Among themselves, the stops are in
 * the order in which they run.
 */
export function stepsOf({ actions, state, graph }: Decision): readonly Step[] {
  const stops = plannedStops(graph);
  const depths = new Map<Step, number>();
  const active = new Set(
    state.resources.flatMap(({ id, runningOn }) => (runningOn.length > 0 ? [id] : [])),
  );
  const anonymous = new Map(
    state.resources.flatMap(({ id, anonymous: is, configId }) => (is ? [[id, configId]] : [])),
  );
  const disabled = new Set(state.resources.flatMap(({ id, disabled: is }) => (is ? [id] : [])));
  const ofLeaf = (id: string, name = anonymous.get(id) ?? id): readonly Step[] => {
    const own = actions.filter(({ resource }) => resource === id).map((one) => stepOf(one, name));
    const planned = stops.get(id) ?? new Map<string, number>();
    // The summary names only one node of a resource that is active on several
    const others = [...planned.keys()]
      .filter((node) => planned.size > 1 && !own.some(({ from }) => from === node))
      .map((from) => ({
        task: "Stop",
        resource: name,
        from,
        to: null,
        blocked: false,
        cause: null,
      }));
    return [...others, ...own].map((step) => {
      const shown = disabled.has(id) && !step.blocked ? { ...step, cause: null } : step;
      depths.set(shown, planned.get(step.from ?? "") ?? Number.MAX_SAFE_INTEGER);
      return shown;
    });
  };
  const visit = (tree: ResourceTree): readonly Step[] => {
    if (tree.kind === "primitive") return ofLeaf(tree.id);
    const inner = tree.children.map(visit);
    const steps = inner.flat();
    const isPartial = tree.children.some(({ id }, at) => inner[at]?.length === 0 && active.has(id));
    const [first] = steps;
    const isWhole = tree.kind === "group" && !isPartial && steps.length > 1;
    if (first === undefined || !isWhole || !steps.every((one) => isSame(one, first))) return steps;
    const whole = { ...first, resource: tree.id.replace(/:\d+$/, "") };
    depths.set(whole, depths.get(first)!);
    return [whole];
  };
  const configured = new Set(state.tree.flatMap(leavesOf));
  const left = new Set(actions.map(({ resource }) => resource)).difference(configured);
  const all = [...state.tree.flatMap(visit), ...[...left].flatMap((id) => ofLeaf(id, id))];
  const isStop = ({ task }: Step): boolean => task === "Stop";
  const inTurn = all.filter(isStop).toSorted((a, b) => depths.get(a)! - depths.get(b)!);
  const next = inTurn.values();
  return all.map((step) => (isStop(step) ? next.next().value! : step));
}

function leavesOf({ id, kind, children }: ResourceTree): readonly string[] {
  return kind === "primitive" ? [id] : children.flatMap(leavesOf);
}

function stepOf({ task, from, to, blocked, causes }: SummaryAction, resource: string): Step {
  return { task, resource, from, to, blocked, cause: causes[0] ?? null };
}

function isSame(a: Step, b: Step): boolean {
  return a.task === b.task && a.from === b.from && a.to === b.to && a.blocked === b.blocked;
}

/**
 * Formats steps as text, such as `stop server0 on node1, start it on node5`. `fenced` holds the
 * nodes that are fenced first.
 */
export function stepTexts(steps: readonly Step[], fenced: ReadonlySet<string>): readonly string[] {
  const rows: { readonly step: Step; readonly places: string[] }[] = [];
  for (const step of steps) {
    const last = rows.at(-1);
    const place = step.to ?? step.from ?? "";
    if (last !== undefined && isRepeated(last.step, step)) last.places.push(place);
    else rows.push({ step, places: [place] });
  }
  return rows.map(({ step, places }) => {
    const { blocked, cause, task } = step;
    const why = (blocked || task === "Stop") && cause !== null ? ` (${cause})` : "";
    const text = stepText(step, places.join(", "), fenced);
    return `${text}${blocked ? ", which is blocked" : ""}${why}`;
  });
}

/** True if both steps are the same action on different nodes, as with clone instances. */
function isRepeated(a: Step, b: Step): boolean {
  const isSameThing = a.task === b.task && a.resource === b.resource && a.blocked === b.blocked;
  return isSameThing && !hasTwoPlaces(a) && !hasTwoPlaces(b);
}

function hasTwoPlaces({ from, to }: Step): boolean {
  return from !== null && to !== null && from !== to;
}

function stepText(step: Step, place: string, fenced: ReadonlySet<string>): string {
  const { task, resource, from, to } = step;
  switch (task) {
    case "Move":
    case "Recover":
      if (from === null || from === to) return `restart ${resource} on ${place}`;
      if (fenced.has(from)) return `start ${resource} on ${place}`;
      return `stop ${resource} on ${from}, start it on ${place}`;
    case "Migrate":
      return `migrate ${resource} from ${from} to ${to}`;
    case "Re-promote":
      return `demote ${resource} on ${place}, and promote it again`;
    default:
      return `${task.toLowerCase()} ${resource} on ${place}`;
  }
}

export function fencingText({ node, op }: FencingStep): string {
  switch (op) {
    case "reboot":
      return `fence ${node} (off and on again)`;
    case "off":
      return `fence ${node} (off, and it stays off)`;
    case "on":
      return `let ${node} use the fenced storage again`;
  }
}
