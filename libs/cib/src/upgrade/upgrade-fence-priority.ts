/**
 * Preserves Heartbeat 2's "spares first" behaviour, where a lost node's resources go to an idle
 * node. The scheduler balances by the number of resources already assigned to each node, so a node
 * with only a fence device would not look idle. This upgrade step therefore gives fence devices the
 * lowest priority, so that they are assigned last. Unlike setting node capacities, this method also
 * works for nodes that join later.
 */
import type { Position } from "../check/issue-list.ts";
import type { XmlElement } from "../types.ts";
import { parseScore } from "../values.ts";
import { attribute, child, descendants, makeElement, withChildren } from "../xml/element.ts";
import { below, definesName, makeNvpair, mapChild, mapChildren, pairs } from "./upgrade-notes.ts";
import type { UpgradeNotes } from "./upgrade-notes.ts";

/** The maximum number of fence devices named in an upgrade warning. */
const NAMED_MAX = 5;

/**
 * Gives fence devices the lowest priority, unless they have an explicit priority. Does nothing
 * unless the placement strategy is `balanced`. `old` is the original CIB, and `upgraded` is the
 * result of the earlier upgrade steps.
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
        `priority=${priority} was set for ${namesOf(devices)}: fence devices are placed last, ` +
          "so that a node with only fence devices counts as an idle spare",
      );
      return mapChildren(resources, (resource) => [
        devices.includes(resource) ? withPriority(resource, priority) : resource,
      ]);
    });
  });
}

/** Returns the position of the `resources` section in the original document. */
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

/** True for a fence device, or a clone or group that contains only fence devices. */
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
