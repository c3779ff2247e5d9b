/**
 * Which resources there are, from one decision to the next. A large cluster records that each
 * resource is not on each node: thousands of entries that mean the same every time. As long as the
 * resources are the same, their numbers are too, and these entries need not be looked up.
 */
import type { Cluster } from "../model/cluster.ts";
import type { Roster } from "../model/definition.ts";
import type { Resource } from "../model/objects.ts";
import { agentChanged } from "./definition.ts";
import type { NodeRecord, RecordedHistory } from "./history/recorded-history.ts";

/** That of the last decision when they are the same. */
export function rosterOf({ definitions, allResources }: Cluster): Roster {
  const last = definitions.roster;
  if (last !== null && isRosterOf(last, allResources)) return last;
  return (definitions.roster = {
    members: allResources.map(({ definition, instance }) => ({ definition, instance })),
  });
}

function isRosterOf({ members }: Roster, resources: readonly Resource[]): boolean {
  return (
    members.length === resources.length &&
    members.every(
      ({ definition, instance }, at) =>
        resources[at]!.definition === definition && resources[at]!.instance === instance,
    )
  );
}

/**
 * For each history of a node the number of its resource, if all that it says is that the resource
 * is not there, and it is defined as it was; else -1.
 */
export function absencesIn(cluster: Cluster, record: NodeRecord, roster: Roster): Int32Array {
  if (record.absences?.roster !== roster) {
    record.absences = {
      roster,
      resources: Int32Array.from(record.histories, (history) =>
        absentIn(cluster, history, roster.members.length),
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
 * Resources for which it means nothing more that they are not on one node more, beside that this is
 * known. Found by number, because to ask thousands of objects takes longer than all else that is to
 * be done.
 */
export class Settled {
  readonly #cluster: Cluster;
  /** By `Resource.index`. */
  readonly #flags: Uint8Array;
  #actionsSeen: number;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#flags = Uint8Array.from(cluster.allResources, (resource) =>
      Number(resource.role === "Stopped" && isSettled(resource)),
    );
    this.#actionsSeen = cluster.actions.all.length;
  }

  has(resource: number): boolean {
    this.#followActions();
    return this.#flags[resource] === 1;
  }

  /** To be told after each history that may have changed the resource. */
  judge(resource: Resource): void {
    this.#followActions();
    this.#flags[resource.index] = Number(isSettled(resource));
  }

  /** A history may have actions of other resources planned. */
  #followActions(): void {
    const { all } = this.#cluster.actions;
    for (; this.#actionsSeen < all.length; this.#actionsSeen++) {
      const { resource } = all[this.#actionsSeen]!;
      if (resource !== null) this.#flags[resource.index] = 0;
    }
  }
}

/**
 * Such an entry withdraws the stop on its node, ends a migration, and gives back the role that is
 * asked for: see `concludeAbsence`.
 */
function isSettled(resource: Resource): boolean {
  return (
    isPlain(resource) &&
    resource.partialMigration === null &&
    resource.nextRole === resource.targetRole &&
    resource.role !== "Unknown" &&
    !resource.actions.some(({ task }) => task === "stop")
  );
}

/** Nothing of it expires, and it is no connection. */
export function isPlain(resource: Resource): boolean {
  return resource.failureTimeoutMs === 0 && resource.remoteNode === null;
}
