/**
 * Finds order constraints that contradict each other or a group. The resources keep running, so
 * nothing shows the mistake until a failover, in which each start waits for another.
 */
import type { Issue } from "@quorate/core";
import { type Order, type OrderSide, ordersIn } from "../constraints/orders.ts";
import type { XmlElement } from "../types.ts";
import { parseBoolean } from "../values.ts";
import { attribute, child, children } from "../xml/element.ts";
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

function findCycle(configuration: XmlElement): OrderCycle | null {
  const section = (name: string): readonly XmlElement[] =>
    child(configuration, name)?.children ?? [];
  const orders = section("constraints").filter(
    (one) => one.name === "rsc_order" && child(one, "lifetime") === null,
  );
  if (orders.length === 0) return null;
  const all = [
    ...[...section("resources"), ...section("tags")].flatMap(innerEdges),
    ...orders.flatMap((one) => ordersIn(one)).flatMap(orderEdges),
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
      ? ids.slice(1).map((one, at) => edge(`${ids[at]} start end`, `${one} start begin`))
      : []),
  ];
}

/** With `require-all=false`, a start need not wait for any particular resource. */
function orderEdges({
  constraint: origin,
  isSymmetrical,
  isAnyOf,
  first,
  next,
}: Order): readonly Edge[] {
  if (isAnyOf && child(origin, "resource_set") !== null) return [];
  const isInverted = isSymmetrical && first.task in INVERSE && next.task in INVERSE;
  const [earlier, later] = isInverted ? [next, first] : [first, next];
  const taskOf = ({ task }: OrderSide): string => (isInverted ? INVERSE[task]! : task);
  return later.names.flatMap((to) =>
    earlier.names.map((from) => ({
      from: `${from} ${taskOf(earlier)} end`,
      to: `${to} ${taskOf(later)} begin`,
      origin,
    })),
  );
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
