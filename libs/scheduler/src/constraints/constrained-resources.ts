/**
 * Resolves the resources that a constraint refers to by id, tag, template or resource set (see
 * libs/scheduler/rules/2-assignment.md C7, D3).
 */
import type { XmlElement } from "@quorate/cib";
import { child, descendants, findTag } from "@quorate/cib";
import type { Cluster } from "../model/cluster.ts";
import type { Resource } from "../model/working-types.ts";
import { topOf } from "../model/resource.ts";
import { parseRole } from "../model/role.ts";
import type { Role } from "../types.ts";

/**
 * Finds a resource by id. If the id is the name of a clone instance in the operation history,
 * returns the whole clone.
 */
export function findConstrained(cluster: Cluster, id: string): Resource | null {
  const exact = cluster.byId.get(id);
  if (exact !== undefined) return exact;
  const renamed = cluster.allResources.find((resource) => resource.historyName === id);
  return renamed === undefined ? null : topOf(renamed);
}

/**
 * Expands an id to resource ids. `several` is true if the id names a tag or a template, even if
 * that tag or template covers only one resource.
 */
export function expandReference(
  cluster: Cluster,
  id: string,
): { readonly ids: readonly string[]; readonly several: boolean } {
  if (findConstrained(cluster, id) !== null) return { ids: [id], several: false };
  const configuration = child(cluster.root, "configuration");
  if (configuration === null) return { ids: [], several: false };
  const tagged = findTag(configuration, id);
  if (tagged !== null) return { ids: tagged, several: true };
  const resources = child(configuration, "resources");
  const ids =
    resources === null
      ? []
      : [...descendants(resources)].flatMap((element) =>
          element.name === "primitive" && element.attributes["template"] === id
            ? (element.attributes["id"] ?? [])
            : [],
        );
  return { ids, several: ids.length > 0 };
}

/** A parsed `resource_set` element of a constraint. */
export interface ResourceSet {
  readonly id: string;
  readonly resources: readonly Resource[];
  readonly element: XmlElement;
  readonly role: Role | null;
  readonly action: string | null;
  /** The `sequential` attribute, or null if it is absent. */
  readonly sequential: string | null;
}

export function readSetsOf(cluster: Cluster, constraint: XmlElement): ResourceSet[] {
  return constraint.children.flatMap((item) => {
    const element = item.name === "resource_set" ? cluster.ids.resolve(item) : null;
    if (element === null) return [];
    const ids = element.children.flatMap((reference) => {
      const id = reference.attributes["id"];
      return reference.name !== "resource_ref" || id === undefined
        ? []
        : expandReference(cluster, id).ids;
    });
    return [
      {
        id: element.attributes["id"] ?? "",
        resources: ids.flatMap((id) => findConstrained(cluster, id) ?? []),
        element,
        role:
          element.attributes["role"] === undefined ? null : parseRole(element.attributes["role"]),
        action: element.attributes["action"] ?? null,
        sequential: element.attributes["sequential"] ?? null,
      },
    ];
  });
}
