/**
 * Finds the resources that cannot be active on a node that is leaving the view. These resources can
 * be started without waiting for that node's fencing.
 */
import { type XmlElement, attribute, child, children, parseBoolean } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { isActive } from "./resource-activity.ts";
import type { Replica } from "./replica.ts";
import { resourceIndex } from "./resource-index.ts";
import { historyOf, nodeState } from "./status-section.ts";
import { isUnverified } from "./unverified-history.ts";

const COPIED: ReadonlySet<string> = new Set(["clone", "master", "bundle"]);

/**
 * Returns the sorted ids of the primitives that are certainly not active on the node `lost`, which
 * is leaving the view now.
 */
export function absentFrom(replica: Replica, lost: NodeName): readonly ResourceId[] {
  const { topOf, elementOf } = resourceIndex(replica);
  const here = new Set(
    idsOn(replica, lost, (history) => isActive(history) || isUnverified(history)),
  );
  const elsewhere = new Set(
    [...replica.nodes.keys()]
      .filter((node) => node !== lost)
      .flatMap((node) => idsOn(replica, node, isActive)),
  );
  if (mayMigrateByDefault(replica)) return [];
  const isSingle = (id: ResourceId): boolean => {
    const top = elementOf.get(topOf.get(id) ?? "");
    return top !== undefined && !COPIED.has(top.name) && !mayMigrate(top);
  };
  return [...elsewhere].filter((id) => !here.has(id) && isSingle(id)).sort();
}

function idsOn(
  replica: Replica,
  node: NodeName,
  matches: (history: XmlElement) => boolean,
): ResourceId[] {
  const state = nodeState(replica.cib, node);
  if (state === null) return [];
  return historyOf(state).flatMap((history) => {
    const id = attribute(history, "id");
    const counts = id !== null && attribute(history, "class") !== "stonith" && matches(history);
    return counts ? [id] : [];
  });
}

/** True if `rsc_defaults` or any template allows migration. */
function mayMigrateByDefault({ cib }: Replica): boolean {
  const configuration = child(cib.root, "configuration");
  const resources = configuration === null ? null : child(configuration, "resources");
  return [
    ...(configuration === null ? [] : children(configuration, "rsc_defaults")),
    ...(resources === null ? [] : children(resources, "template")),
  ].some(mayMigrate);
}

function mayMigrate(element: XmlElement): boolean {
  const named = attribute(element, "name") === "allow-migrate";
  if (named && parseBoolean(attribute(element, "value") ?? "") !== false) return true;
  return element.children.some(mayMigrate);
}
