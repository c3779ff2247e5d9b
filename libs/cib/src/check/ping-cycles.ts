/**
 * Finds the ping rules that act on themselves. A ping instance deletes its attribute when it stops.
 * If a rule on that attribute can move or stop the ping clone, or something that it depends on,
 * each of its effects changes the attribute again.
 */
import { colocationsOf } from "../constraints/colocations.ts";
import {
  constraintsNamed,
  membersOf,
  primitivesNamed,
  roleNamed,
} from "../constraints/constraint-parts.ts";
import { type DependencySide, dependenciesOf, ordersOf } from "../constraints/orders.ts";
import { compilePattern } from "../posix-regex.ts";
import type { XmlElement } from "../types.ts";
import { INFINITY_SCORE, parseScore } from "../values.ts";
import { child, children, descendants } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";

/** A ping resource whose attribute a location constraint reads. It is usually cloned. */
export interface PingResource {
  /** The id of its top-level resource. */
  readonly id: string;
  readonly attribute: string;
  /** The attribute's value on a node that reaches all hosts. */
  readonly bestValue: string;
  readonly isOnAllNodes: boolean;
  readonly readers: readonly XmlElement[];
  /** The ways in which other resources can keep it from running. */
  readonly needs: readonly Influence[];
}

export interface PingCycle {
  /** The id of the location constraint. */
  readonly location: string;
  /**
   * The id of the order or colocation that makes the ping clone a dependent. Null if the location
   * closes the cycle only by placing the ping clone itself.
   */
  readonly constraint: string | null;
  readonly ping: PingResource;
}

/** A change of `from` can change `to`. Each is a top-level resource in a role: `db promoted`. */
interface Influence {
  readonly from: readonly string[];
  readonly to: readonly string[];
  readonly constraint: XmlElement;
  /** True if `to` depends on `from`, and may be kept from a node for it. */
  readonly isBinding: boolean;
  /** Of an order: the primitives that it names. Earlier members of their groups do not restart. */
  readonly users?: readonly string[];
}

export const pingCycles: (configuration: XmlElement) => readonly PingCycle[] = memoized(
  (configuration) =>
    pingResources(configuration).flatMap((ping) => {
      const needOf = needsByCause(ping, configuration);
      return ping.readers.flatMap((location): PingCycle | [] => {
        const placed = placedBy(location, configuration);
        const [need] = placed.flatMap((one) => needOf.get(one) ?? []);
        const cycle = { location: idOf(location), ping };
        if (need !== undefined) return { ...cycle, constraint: idOf(need.constraint) };
        const canMovePing = !ping.isOnAllNodes || canBan(location);
        return canMovePing && placed.includes(`${ping.id} started`)
          ? { ...cycle, constraint: null }
          : [];
      });
    }),
);

export function pingResources(configuration: XmlElement): readonly PingResource[] {
  return (child(configuration, "resources")?.children ?? []).flatMap((top) => {
    const members =
      top.name === "primitive" ? [top] : children(child(top, "group") ?? top, "primitive");
    return members.flatMap((ping, position) => {
      if (!/^pingd?$/i.test(ping.attributes["type"] ?? "")) return [];
      const attribute = valueOf(ping, "instance_attributes", "name") ?? "pingd";
      const locations = constraintsNamed(configuration, "rsc_location");
      const readers = locations.filter((one) => reads(one, attribute));
      if (readers.length === 0) return [];
      const restartsPing = (id: string): boolean =>
        members.slice(0, position + 1).some((one) => idOf(one) === id);
      const needs = influences(configuration)
        .filter(({ to, isBinding }) => isBinding && to.includes(`${idOf(top)} started`))
        .filter(({ users }) => users?.some(restartsPing) ?? true);
      const facts = { attribute, bestValue: bestValueOf(ping), readers, needs };
      return { id: idOf(top), isOnAllNodes: isOnAllNodes(top, configuration), ...facts };
    });
  });
}

const influences = memoized((configuration): readonly Influence[] => {
  const named = ({ names, role }: DependencySide): readonly string[] =>
    primitivesNamed(configuration, names).map(({ top }) => `${idOf(top)} ${role}`);
  // A dependent's preferences do not move a clone that runs on all nodes
  const movable = ({ names, role }: DependencySide): readonly string[] =>
    primitivesNamed(configuration, names)
      .filter(({ top }) => role === "promoted" || !isOnAllNodes(top, configuration))
      .map(({ top }) => `${idOf(top)} ${role}`);
  const ofOrders = dependenciesOf(ordersOf(configuration))
    .filter(({ ordersStarts }) => ordersStarts)
    .map(({ order: { constraint }, providers, users }) => {
      const ids = primitivesNamed(configuration, users.names).map(({ id }) => id);
      return { from: named(providers), to: named(users), constraint, isBinding: true, users: ids };
    });
  const ofColocations = colocationsOf(configuration).flatMap((colocation) => {
    const { constraint, score, dependents, primaries } = colocation;
    // Any score can keep a clone from a node, if its instance has somewhere else to go
    const bound = Math.abs(score) >= INFINITY_SCORE ? named(dependents) : movable(dependents);
    return [
      { from: named(primaries), to: bound, constraint, isBinding: score !== 0 },
      { from: named(primaries), to: named(dependents), constraint, isBinding: false },
      { from: named(dependents), to: movable(primaries), constraint, isBinding: false },
    ];
  });
  return [...ofOrders, ...ofColocations];
});

/** Maps each resource whose change can reach the ping clone to the need through which it does. */
function needsByCause(
  ping: PingResource,
  configuration: XmlElement,
): ReadonlyMap<string, Influence> {
  if (ping.needs.length === 0) return new Map();
  const edges = influences(configuration).flatMap(({ from, to }) =>
    to.map((one) => ({ from, one })),
  );
  const edgesTo = Map.groupBy(edges, ({ one }) => one);
  const needOf = new Map(ping.needs.flatMap((need) => need.from.map((one) => [one, need])));
  // The loop also visits the entries that it adds
  for (const [one, need] of needOf) {
    const causes = (edgesTo.get(one) ?? []).flatMap(({ from }) => from);
    for (const cause of [one.replace(/ promoted$/, " started"), ...causes])
      if (!needOf.has(cause)) needOf.set(cause, need);
  }
  return needOf;
}

function placedBy(location: XmlElement, configuration: XmlElement): readonly string[] {
  const parts = [location, ...descendants(location)];
  const sets = children(location, "resource_set");
  const { rsc = "", "rsc-pattern": pattern } = location.attributes;
  const names =
    pattern === undefined ? [rsc, ...sets.flatMap(membersOf)] : matching(pattern, configuration);
  const isAboutPromotion = parts.some(
    ({ attributes }) => roleNamed(attributes["role"]) === "promoted",
  );
  const role = isAboutPromotion ? "promoted" : "started";
  return primitivesNamed(configuration, names).map(({ top }) => `${idOf(top)} ${role}`);
}

/** Returns the ids of the top-level resources that an `rsc-pattern` selects. */
function matching(pattern: string, configuration: XmlElement): readonly string[] {
  const isInverted = pattern.startsWith("!");
  const compiled = compilePattern(isInverted ? pattern.slice(1) : pattern);
  const ids = (child(configuration, "resources")?.children ?? []).map(idOf);
  return ids.filter((id) => compiled !== null && (compiled.match(id) === null) === isInverted);
}

function canBan(location: XmlElement): boolean {
  return children(location, "rule").some(
    ({ attributes }) => parseScore(attributes["score"] ?? null) < 0,
  );
}

function reads(location: XmlElement, name: string): boolean {
  return [...descendants(location)].some(
    ({ attributes }) => attributes["attribute"] === name || attributes["score-attribute"] === name,
  );
}

function bestValueOf(ping: XmlElement): string {
  const parameter = (name: string): string => valueOf(ping, "instance_attributes", name) ?? "";
  const hosts = parameter("host_list").trim().split(/\s+/).length;
  return String(hosts * (Number.parseInt(parameter("multiplier"), 10) || 1));
}

function isOnAllNodes(top: XmlElement, configuration: XmlElement): boolean {
  const nodes = child(configuration, "nodes")?.children.length ?? 0;
  return (
    top.name === "clone" && Number(valueOf(top, "meta_attributes", "clone-max") ?? nodes) >= nodes
  );
}

function valueOf(resource: XmlElement, set: string, name: string): string | undefined {
  const pairs = children(resource, set).flatMap((one) => one.children);
  return pairs.find(({ attributes }) => attributes["name"] === name)?.attributes["value"];
}

function idOf({ attributes }: XmlElement): string {
  return attributes["id"] ?? "";
}
