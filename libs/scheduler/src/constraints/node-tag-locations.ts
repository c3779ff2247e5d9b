/**
 * Converts the `quorate-prefer-tag` meta attribute to location constraints for the tagged nodes.
 * Pacemaker has no equivalent.
 */
import { PREFER_TAG, findTag, parsePreferredTag } from "@quorate/cib";
import type { Cluster } from "../model/cluster.ts";
import { findNode } from "../model/find-node.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { DISCOVERY } from "../model/score-table.ts";

export function addTagPreferences(cluster: Cluster): void {
  for (const resource of cluster.resources) addPreference(cluster, resource, undefined);
}

/**
 * Adds the location constraints for a resource's `quorate-prefer-tag`. A member that only inherits
 * the tag from its group or clone gets no constraints of its own.
 */
function addPreference(cluster: Cluster, resource: Resource, inherited: string | undefined): void {
  const value = resource.meta.get(PREFER_TAG);
  const preferred =
    value === undefined || value === inherited || resource.orphan ? null : parsePreferredTag(value);
  const nodes = preferred === null ? [] : taggedNodes(cluster, preferred.tag);
  if (preferred !== null && nodes.length > 0) {
    const { tag, score } = preferred;
    const verb = score < 0 ? "avoids" : "prefers";
    cluster.locations.push({
      id: PREFER_TAG,
      resource,
      scores: nodes.map((node) => ({ node, score })),
      role: "Unknown",
      discovery: DISCOVERY.always,
      text: `${resource.configId} ${verb} nodes with tag ${tag} (${PREFER_TAG})`,
    });
  }
  // Skip a bundle's children, because the resource inside a bundle can run only on the bundle's own
  // guest nodes.
  if (resource.kind === "bundle") return;
  for (const inner of resource.children) addPreference(cluster, inner, value);
}

function taggedNodes(cluster: Cluster, id: string): readonly Node[] {
  return (findTag(cluster.root, id) ?? []).flatMap((name) => findNode(cluster, name) ?? []);
}
