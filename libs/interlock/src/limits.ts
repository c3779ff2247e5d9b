/** Reads how many copies of a primitive the configuration allows. */
import { type MetaName, type XmlElement, child, descendants } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { Role } from "./refusal.ts";
import { possibleMeta, possibleProperty, resourcePath } from "./settings.ts";

export interface Limit {
  readonly isCloned: boolean;
  readonly total: number;
  readonly perNode: number;
}

export function limitOf(configuration: XmlElement, primitive: ResourceId, role: Role): Limit {
  const [top] = resourcePath(configuration, primitive);
  if (top?.name !== "clone" && top?.name !== "master")
    return { isCloned: false, total: role === "started" ? 1 : 0, perNode: 1 };
  const highest = (...names: readonly [MetaName, ...MetaName[]]): number => {
    const values = possibleMeta(configuration, top.attributes["id"]!, ...names);
    return Math.max(...values.map((value) => Number(value ?? Infinity)));
  };
  if (role === "started")
    return {
      isCloned: true,
      total: highest("clone-max"),
      perNode: Math.max(1, highest("clone-node-max")),
    };
  const isPromotable = top.name === "master" || highest("promotable") > 0;
  return {
    isCloned: true,
    total: isPromotable ? highest("promoted-max", "master-max") : 0,
    perNode: highest("promoted-node-max", "master-node-max"),
  };
}

/** True if every instance must have a number. An agent of another class makes a clone anonymous. */
export function isUniqueClone(configuration: XmlElement, primitive: ResourceId): boolean {
  const path = resourcePath(configuration, primitive);
  const asksForIt = ({ attributes }: XmlElement): boolean =>
    possibleMeta(configuration, attributes["id"]!, "globally-unique").every((one) => one === true);
  const members = path.slice(0, 1).flatMap((top) => [...descendants(top)]);
  return (
    path.every(asksForIt) &&
    members.every(({ name, attributes }) => name !== "primitive" || attributes["class"] === "ocf")
  );
}

/** False if the administrator accepts a start beside the copy on a lost node. */
export function requiresFencing(configuration: XmlElement, primitive: ResourceId): boolean {
  if (possibleProperty(configuration, "stonith-enabled").includes(false)) return false;
  const requires = possibleMeta(configuration, primitive, "requires");
  return !requires.includes("quorum") && !requires.includes("nothing");
}

export function leavesOrphansRunning(configuration: XmlElement): boolean {
  return possibleProperty(configuration, "stop-orphan-resources").includes(false);
}

/** A ping node runs no resources, and is never fenced. */
export function isPingNode(configuration: XmlElement, node: NodeName): boolean {
  return (child(configuration, "nodes")?.children ?? []).some(
    ({ attributes }) => attributes["uname"] === node && attributes["type"] === "ping",
  );
}
