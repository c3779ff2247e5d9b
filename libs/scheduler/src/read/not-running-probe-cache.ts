/**
 * Fast path for "not running" probe results. A large cluster records one for almost every resource
 * on every node, and these thousands of entries rarely change. The resource index of each entry is
 * therefore cached for as long as the list of resources stays the same.
 */
import type { Cluster } from "../model/cluster.ts";
import type { ResourceList } from "../model/resource-definition-types.ts";
import type { Resource } from "../model/working-types.ts";
import { agentChanged } from "./resource-definition.ts";
import type { NodeRecord, RecordedHistory } from "./history/recorded-history.ts";

/** Returns the current resource list. Reuses the previous decision's object if nothing changed. */
export function resourceListOf({ definitions, allResources }: Cluster): ResourceList {
  const last = definitions.resourceList;
  if (last !== null && matchesResources(last, allResources)) return last;
  return (definitions.resourceList = {
    members: allResources.map(({ definition, instance }) => ({ definition, instance })),
  });
}

function matchesResources({ members }: ResourceList, resources: readonly Resource[]): boolean {
  return (
    members.length === resources.length &&
    members.every(
      ({ definition, instance }, at) =>
        resources[at]!.definition === definition && resources[at]!.instance === instance,
    )
  );
}

/**
 * Returns one number for each resource history on a node. The number is the resource's index if the
 * history is just a "not running" probe and the agent is unchanged. Otherwise the number is -1.
 */
export function absencesIn(
  cluster: Cluster,
  record: NodeRecord,
  resourceList: ResourceList,
): Int32Array {
  if (record.absences?.resourceList !== resourceList) {
    record.absences = {
      resourceList,
      resources: Int32Array.from(record.histories, (history) =>
        absentIn(cluster, history, resourceList.members.length),
      ),
    };
  }
  return record.absences.resources;
}

function absentIn(
  { byId }: Cluster,
  { plainAbsence, element }: RecordedHistory,
  configured: number,
): number {
  const resource = plainAbsence ? byId.get(element.attributes["id"] ?? "") : undefined;
  if (
    resource === undefined ||
    resource.index >= configured ||
    resource.kind !== "primitive" ||
    !resource.unique ||
    resource.orphan
  )
    return -1;
  return agentChanged(element, resource.agent) ? -1 : resource.index;
}

/**
 * Tracks the resources for which another "not running" probe result only marks the resource's state
 * as known and changes nothing else. The class uses an array of flags, because inspecting thousands
 * of resource objects would dominate the run time.
 */
export class AbsenceFastPath {
  readonly #cluster: Cluster;
  /** 1 if the fast path applies to the resource, indexed by `Resource.index`. */
  readonly #flags: Uint8Array;
  #actionsSeen: number;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#flags = Uint8Array.from(cluster.allResources, (resource) =>
      Number(resource.role === "Stopped" && isUnaffectedByAbsence(resource)),
    );
    this.#actionsSeen = cluster.actions.all.length;
  }

  has(resource: number): boolean {
    this.#followActions();
    return this.#flags[resource] === 1;
  }

  /**
   * Recomputes whether the fast path applies to the resource. Call this after replaying any history
   * that may have changed the resource.
   */
  refresh(resource: Resource): void {
    this.#followActions();
    this.#flags[resource.index] = Number(isUnaffectedByAbsence(resource));
  }

  /**
   * Disables the fast path for every resource that has gained an action. Reading one resource's
   * history can plan actions for other resources.
   */
  #followActions(): void {
    const { all } = this.#cluster.actions;
    for (; this.#actionsSeen < all.length; this.#actionsSeen++) {
      const { resource } = all[this.#actionsSeen]!;
      if (resource !== null) this.#flags[resource.index] = 0;
    }
  }
}

/**
 * True if a "not running" probe result (see `concludeAbsence`) would only mark the resource's state
 * as known. This requires that there is no stop to make optional, no partial migration, and no next
 * role to reset.
 */
function isUnaffectedByAbsence(resource: Resource): boolean {
  return (
    isPlain(resource) &&
    resource.partialMigration === null &&
    resource.nextRole === resource.targetRole &&
    resource.role !== "Unknown" &&
    !resource.actions.some(({ task }) => task === "stop")
  );
}

/** True if the resource has no failure-timeout and is not a connection. */
export function isPlain(resource: Resource): boolean {
  return resource.failureTimeoutMs === 0 && resource.remoteNode === null;
}
