/**
 * Finds the resources that run elsewhere when a node leaves the view. They need not wait for its
 * fencing, if the holder ledger also shows that it has no copy of them.
 */
import { type XmlElement, attribute, child, children, parseBoolean } from "@quorate/cib";
import { INTERLOCK_LEVEL, type NodeName, type ResourceId } from "@quorate/core";
import { allHolders, isObserved } from "./holder-ledger.ts";
import { isActive } from "./resource-activity.ts";
import type { Replica } from "./replica.ts";
import { resourceIndex } from "./resource-index.ts";
import { historyOf, nodeState } from "./status-section.ts";
import { isUnverified } from "./unverified-history.ts";

const COPIED: ReadonlySet<string> = new Set(["clone", "master", "bundle"]);

/** Returns the sorted ids of the uncloned primitives that run on other nodes than `lost`. */
export function absentFrom(replica: Replica, lost: NodeName): readonly ResourceId[] {
  const { topOf, elementOf } = resourceIndex(replica);
  const here = new Set(
    idsOn(replica, lost, (history) => isActive(history) || isUnverified(history)),
  );
  const elsewhere = new Set(runningBeside(replica, lost));
  if (mayMigrateByDefault(replica)) return [];
  const isSingle = (id: ResourceId): boolean => {
    const top = elementOf.get(topOf.get(id) ?? "");
    return top !== undefined && !COPIED.has(top.name) && !mayMigrate(top);
  };
  return [...elsewhere].filter((id) => !here.has(id) && isSingle(id)).sort();
}

function runningBeside(replica: Replica, lost: NodeName): readonly ResourceId[] {
  if (replica.featureLevel >= INTERLOCK_LEVEL)
    return allHolders(replica.ledger)
      .filter((one) => isObserved(one) && one.node !== lost)
      .map(({ resource }) => resource);
  const others = [...replica.nodes.keys()].filter((node) => node !== lost);
  return others.flatMap((node) => idsOn(replica, node, isActive));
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
