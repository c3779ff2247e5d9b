/**
 * "Spares first", which users of Heartbeat 2 expect: a lost node's resources go to the node that
 * has nothing to do. The scheduler counts what it has put on a node so far, fence devices included.
 * So these get a place after everything else, by a priority below all others. This holds for nodes
 * that join later, too, which a capacity of nodes would not.
 */
import type { Position } from "../check/issue-list.ts";
import type { XmlElement } from "../types.ts";
import { parseScore } from "../values.ts";
import { attribute, child, descendants, makeElement, withChildren } from "../xml/element.ts";
import { below, definesName, makeNvpair, mapChild, mapChildren, pairs } from "./upgrade-notes.ts";
import type { UpgradeNotes } from "./upgrade-notes.ts";

/** So many devices are named in a note. */
const NAMED_MAX = 5;

/**
 * `upgraded`: what has become of the old document so far. A placement strategy of the
 * administrator's own stays as it is, and so do priorities of fence devices.
 */
export function placeFenceDevicesLast(
  old: XmlElement,
  upgraded: XmlElement,
  notes: UpgradeNotes,
): XmlElement {
  return mapChild(upgraded, "configuration", (configuration) => {
    if (!isBalanced(configuration)) return configuration;
    return mapChild(configuration, "resources", (resources) => {
      const devices = resources.children.filter(
        (resource) => isFencing(resource) && !hasPriority(resource),
      );
      if (devices.length === 0) return resources;
      const priority = String(Math.min(0, ...priorities(resources)) - 1);
      notes.add(
        placeOf(old),
        `priority=${priority} was set for ${namesOf(devices)}: fence devices get their place after everything else, so that a` +
          " node with nothing but fence devices counts as an idle spare",
      );
      return mapChildren(resources, (resource) => [
        devices.includes(resource) ? withPriority(resource, priority) : resource,
      ]);
    });
  });
}

/** Of the resources in the old document. */
function placeOf(old: XmlElement): Position {
  const top: Position = { element: old, above: null };
  const configuration = child(old, "configuration");
  const resources = configuration === null ? null : child(configuration, "resources");
  return configuration === null || resources === null
    ? top
    : below(below(top, configuration), resources);
}

function withPriority(resource: XmlElement, priority: string): XmlElement {
  const set = makeElement("meta_attributes", { id: "" }, [makeNvpair("", "priority", priority)]);
  return withChildren(resource, [...resource.children, set]);
}

function isBalanced(configuration: XmlElement): boolean {
  const sets = child(configuration, "crm_config")?.children ?? [];
  const strategies = sets
    .flatMap(pairs)
    .filter((pair) => attribute(pair, "name") === "placement-strategy");
  return (
    strategies.length > 0 && strategies.every((pair) => attribute(pair, "value") === "balanced")
  );
}

/** A fence device, or a clone or group of nothing else. */
function isFencing(resource: XmlElement): boolean {
  const primitives = [...descendants(resource)].filter(({ name }) => name === "primitive");
  return primitives.length > 0 && primitives.every((one) => attribute(one, "class") === "stonith");
}

function hasPriority(resource: XmlElement): boolean {
  return definesName(resource, "meta_attributes", "priority");
}

function priorities(resources: XmlElement): number[] {
  const sets = [...descendants(resources)].filter(({ name }) => name === "meta_attributes");
  const found = sets.flatMap(pairs).filter((pair) => attribute(pair, "name") === "priority");
  return found.map((pair) => parseScore(attribute(pair, "value")));
}

function namesOf(devices: readonly XmlElement[]): string {
  const named = devices.slice(0, NAMED_MAX).map((device) => attribute(device, "id") ?? "");
  const more = devices.length - named.length;
  return more === 0 ? named.join(", ") : `${named.join(", ")} and ${more} more`;
}
