/**
 * Finds order constraints that contradict each other or a group. The resources keep running, so
 * nothing shows the mistake until a failover, in which each start waits for another.
 */
import type { Issue } from "@quorate/core";
import type { XmlElement } from "../types.ts";
import { parseBoolean } from "../values.ts";
import { attribute, child, children, withAttribute } from "../xml/element.ts";
import { liveIssue } from "./issue-for-element.ts";

export interface OrderCycle {
  readonly constraints: readonly XmlElement[];
  /** The resources that take part, with their groups. */
  readonly resources: readonly string[];
  readonly text: string;
}

/** A point is the beginning or the end of a task, such as `web start end`. */
interface Edge {
  readonly from: string;
  readonly to: string;
  /** The constraint or resource that demands this sequence. */
  readonly origin: XmlElement;
}

/** A symmetrical order of these tasks implies the opposite order of their inverses. */
const INVERSE: Readonly<Record<string, string>> = { stop: "start", demote: "promote" };
const NAMES_MAX = 5;
const known = new WeakMap<XmlElement, OrderCycle | null>();

/** Returns all cycles as one, or null if there is none. */
export function orderCycle(root: XmlElement): OrderCycle | null {
  const configuration = child(root, "configuration") ?? root;
  if (!known.has(configuration)) known.set(configuration, findCycle(configuration));
  return known.get(configuration)!;
}

export function orderCycleWarnings(root: XmlElement): readonly Issue[] {
  // One issue for each constraint, so that a change which removes one cycle of two adds none
  return (orderCycle(root)?.constraints ?? []).map((order) =>
    liveIssue(
      "warning",
      order,
      `order ${idOf(order)} contradicts a group or another order, so its resources wait for ` +
        "each other, and cannot start or fail over",
    ),
  );
}

/** Returns the pairs of resources whose starts an order puts after each other, as written. */
export function orderedStarts(order: XmlElement): readonly (readonly [string, string])[] {
  return orderEdges(withAttribute(order, "symmetrical", "false")).flatMap(({ from, to }) => {
    const [[first, task], [then, next]] = [from.split(" "), to.split(" ")];
    return task === "start" && next === "start" ? [[first!, then!] as const] : [];
  });
}

function findCycle(configuration: XmlElement): OrderCycle | null {
  const section = (name: string): readonly XmlElement[] =>
    child(configuration, name)?.children ?? [];
  const orders = section("constraints").filter(
    (one) => one.name === "rsc_order" && child(one, "lifetime") === null,
  );
  if (orders.length === 0) return null;
  const all = [
    ...[...section("resources"), ...section("tags")].flatMap(innerEdges),
    ...orders.flatMap(orderEdges),
  ];
  const origins = new Set(
    withoutLooseEnds(withoutLooseEnds(all, "from", "to"), "to", "from").map(({ origin }) => origin),
  );
  const constraints = orders.filter((one) => origins.has(one));
  if (constraints.length === 0) return null;
  const resources = section("resources")
    .filter((top) => [top, ...top.children].some((one) => origins.has(one)))
    .map(idOf);
  const text =
    `the starts of ${resources.slice(0, NAMES_MAX).join(", ")} would wait for each other, because of the order ` +
    constraints.slice(0, NAMES_MAX).map(idOf).join(", ");
  return { constraints, resources, text };
}

/** The edges that a resource or a tag implies. A clone counts as a whole. */
function innerEdges(origin: XmlElement): readonly Edge[] {
  const id = idOf(origin);
  const members = children(origin, origin.name === "group" ? "primitive" : "obj_ref");
  const edge = (from: string, to: string): Edge => ({ from, to, origin });
  const isUnordered = children(origin, "meta_attributes")
    .flatMap((set) => set.children)
    .some((pair) => attribute(pair, "name") === "ordered" && isOff(pair, "value"));
  const ids = members.map(idOf);
  return [
    edge(`${id} start begin`, `${id} start end`),
    edge(`${id} start end`, `${id} promote begin`),
    edge(`${id} promote begin`, `${id} promote end`),
    ...ids.map((one) => edge(`${id} start begin`, `${one} start begin`)),
    ...ids.map((one) => edge(`${one} start end`, `${id} start end`)),
    ...members.flatMap(innerEdges),
    ...(origin.name === "group" && !isUnordered
      ? sequence(
          ids.map((one) => [[one, "start"]]),
          origin,
        )
      : []),
  ];
}

type Step = readonly [resource: string, task: string];

function orderEdges(order: XmlElement): readonly Edge[] {
  const { first = "", then = "", "first-action": task = "start" } = order.attributes;
  const sets = children(order, "resource_set");
  if (sets.length === 0)
    return sequence([[[first, task]], [[then, attribute(order, "then-action") ?? task]]], order);
  const stages = sets.flatMap((set) => {
    const steps = set.children.map((one): Step => [idOf(one), attribute(set, "action") ?? "start"]);
    if (isOff(set, "require-all")) return [[]];
    return isOff(set, "sequential") ? [steps] : steps.map((step) => [step]);
  });
  return sequence(stages, order);
}

/** Puts each step of a stage before each step of the next one. */
function sequence(stages: readonly (readonly Step[])[], origin: XmlElement): readonly Edge[] {
  const edge = ([first, task]: Step, [then, next]: Step): Edge =>
    task in INVERSE && next in INVERSE && !isOff(origin, "symmetrical")
      ? { from: `${then} ${INVERSE[next]} end`, to: `${first} ${INVERSE[task]} begin`, origin }
      : { from: `${first} ${task} end`, to: `${then} ${next} begin`, origin };
  return stages
    .slice(1)
    .flatMap((stage, at) => stage.flatMap((then) => stages[at]!.map((first) => edge(first, then))));
}

/** Removes the edges that no cycle leads to, as a topological sort would. */
function withoutLooseEnds(
  edges: readonly Edge[],
  tail: "from" | "to",
  head: "from" | "to",
): readonly Edge[] {
  const leaving = new Map<string, Edge[]>(edges.map((edge) => [edge[tail], []]));
  const arriving = new Map<string, number>();
  for (const edge of edges) {
    leaving.get(edge[tail])!.push(edge);
    arriving.set(edge[head], (arriving.get(edge[head]) ?? 0) + 1);
  }
  const loose = [...leaving.keys()].filter((point) => !arriving.has(point));
  for (const point of loose) {
    for (const { [head]: next } of leaving.get(point) ?? []) {
      arriving.set(next, arriving.get(next)! - 1);
      if (arriving.get(next) === 0) loose.push(next);
    }
  }
  return edges.filter((edge) => (arriving.get(edge[tail]) ?? 0) > 0);
}

function isOff(element: XmlElement, name: string): boolean {
  return parseBoolean(attribute(element, name)) === false;
}

function idOf(element: XmlElement): string {
  return attribute(element, "id") ?? "";
}
