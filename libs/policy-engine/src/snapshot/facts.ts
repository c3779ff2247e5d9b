/**
 * The facts are what the planner knows beyond the configuration and the operation history. They
 * travel with the CIB as one attribute of its status section, so that threads, the history of
 * decisions and simulated transitions keep them. The attribute is never replicated, and only this
 * file reads it.
 */
import { type Cib, child, makeElement, memoized, withAttribute, withSection } from "@quorate/cib";
import { FEATURE_LEVEL, type NodeName, type ResourceId, type WallMs } from "@quorate/core";
import type { PossibleCopy, Role } from "@quorate/interlock";
import { type Copy, type CopyRule, type Place, isUnconfirmed } from "@quorate/replica";

export type { Place };

/** A copy that the operation history does not describe well enough. See copy-facts.ts. */
export interface ListedCopy extends Copy {
  /** The state that the scheduler must assume. `stopped` means that the copy is outweighed. */
  readonly assumed?: "stopped" | "active";
  /** What resolves its state, unless the scheduler finds that in the history. */
  readonly needs?: NonNullable<CopyRule["resolvedBy"]>;
}

/** A stop, demotion or migration. */
export interface Interruption extends Place {
  readonly task: string;
}

/** A node that the DC cannot command. */
export interface UnreachableNode {
  readonly node: NodeName;
  readonly isLost: boolean;
  /** False if the ledger does not know what the node holds. */
  readonly isCovered: boolean;
  /** The holders on the node, and the targets of its migrations. */
  readonly holders: readonly PossibleCopy[];
}

/** A member that does not answer, and that the DC still waits for. */
export interface UnresponsiveNode {
  readonly node: NodeName;
  /** The resources that it may be changing without the DC's knowledge. */
  readonly unseen: readonly ResourceId[] | "any";
  /** The primitives that run nowhere else, and that an earlier DC may be stopping there. */
  readonly stopping: readonly ResourceId[];
}

/** The target of a `migrate_to` that has no result yet. */
export interface Arrival {
  readonly node: NodeName;
  readonly source: NodeName;
  readonly isSourceLost: boolean;
}

/** A migration that has ended on its source, and whose outcome the target has yet to show. */
export interface OpenMigration {
  readonly resource: ResourceId;
  readonly source: NodeName;
  readonly target: NodeName;
}

/** A resource whose last migration from this node has failed. */
export interface FailedDeparture extends Place {
  /** The nodes that are not tried again before `retryAtMs`. */
  readonly targets: readonly NodeName[];
  readonly retryAtMs: WallMs;
  /** Describes the last failure. */
  readonly detail: string;
  /** The node of the ledger's only holder, or null if it has none or several. */
  readonly onlyHolder: NodeName | null;
}

/** A primitive that may be a deleted one under a new name. */
export interface Successor {
  readonly id: ResourceId;
  /** `deleted`: it is neither probed nor started. `renamed`: it may be probed. */
  readonly rule: "deleted" | "renamed";
  /** The copies of deleted primitives that it waits for. */
  readonly holders: readonly PossibleCopy[];
}

/** A role that a primitive has had, and that none of its copies has now. */
export interface LostRole {
  readonly resource: ResourceId;
  readonly role: Role;
  readonly atMs: WallMs;
}

/** A failed start or promotion whose fail count stands. */
export interface Retry extends Place {
  /** When it is tried next and last, and until when a try may begin. Absent if it is not. */
  readonly times?: {
    readonly dueAtMs: WallMs;
    readonly lastAtMs: WallMs;
    readonly untilMs: WallMs;
  };
}

/** The facts that follow from the holder ledger and its notes. */
export interface LedgerFacts {
  readonly unreachable: readonly UnreachableNode[];
  readonly unresponsive: readonly UnresponsiveNode[];
  readonly arrivals: readonly Arrival[];
  readonly openMigrations: readonly OpenMigration[];
  readonly failedDepartures: readonly FailedDeparture[];
  readonly successors: readonly Successor[];
  /** The deleted primitives that have yet to stop. */
  readonly deleted: readonly ResourceId[];
}

export interface Facts extends LedgerFacts {
  /** A dry run applies its commands at this level. */
  readonly featureLevel: number;
  /** True for a plan that the DC will carry out, if all executors answer looks. */
  readonly needsLooks: boolean;
  readonly copies: readonly ListedCopy[];
  /** See `witnessesIn`. The CIB shows them like nodes that have left. */
  readonly witnesses: readonly NodeName[];
  /** For a confirming plan: the interruptions of the earlier ones. */
  readonly interrupted: readonly Interruption[];
  readonly lostRoles: readonly LostRole[];
  /** The node on which each primitive was last promoted. */
  readonly lastPrimaries: readonly Place[];
  /** The node on which each migratable resource that runs nowhere has crashed. */
  readonly crashedGuests: readonly Place[];
  /** For a prediction: the starts that would fail, for a reason that the CIB does not show. */
  readonly failingStarts: readonly Place[];
  readonly serversOfDeadDisks: readonly ResourceId[];
  readonly retries: readonly Retry[];
  /** The copies that have failed soon after each start, and have not been started since. */
  readonly restartLoops: readonly Place[];
}

export const NO_LEDGER_FACTS: LedgerFacts = {
  unreachable: [],
  unresponsive: [],
  arrivals: [],
  openMigrations: [],
  failedDepartures: [],
  successors: [],
  deleted: [],
};

const NO_FACTS: Facts = {
  ...NO_LEDGER_FACTS,
  featureLevel: FEATURE_LEVEL,
  needsLooks: false,
  copies: [],
  witnesses: [],
  interrupted: [],
  lostRoles: [],
  lastPrimaries: [],
  crashedGuests: [],
  failingStarts: [],
  serversOfDeadDisks: [],
  retries: [],
  restartLoops: [],
};
const ATTRIBUTE = "quorate-facts";

const factsIn = memoized(({ attributes }): Facts => {
  const text = attributes[ATTRIBUTE];
  return text === undefined ? NO_FACTS : { ...NO_FACTS, ...(JSON.parse(text) as Partial<Facts>) };
});

export function factsOf({ root }: Cib): Facts {
  const status = child(root, "status");
  return status === null ? NO_FACTS : factsIn(status);
}

/** Replaces the given facts, and keeps the others. */
export function withFacts(cib: Cib, facts: Partial<Facts>): Cib {
  const status = child(cib.root, "status") ?? makeElement("status", {});
  const known = Object.entries({ ...factsOf(cib), ...facts }).filter(([name, fact]) =>
    typeof fact === "object" ? fact.length > 0 : fact !== NO_FACTS[name as keyof Facts],
  );
  const text = JSON.stringify(Object.fromEntries(known));
  if (text === (status.attributes[ATTRIBUTE] ?? "{}")) return cib;
  return { ...cib, root: withSection(cib.root, withAttribute(status, ATTRIBUTE, text)) };
}

/** Returns the facts as they are once these nodes are known to be off. */
export function withNodesOff(cib: Cib, nodes: readonly NodeName[]): Cib {
  const { unreachable, arrivals, copies } = factsOf(cib);
  return withFacts(cib, {
    unreachable: unreachable.filter(({ node }) => !nodes.includes(node)),
    copies: copies.filter(({ node }) => !nodes.includes(node)),
    arrivals: arrivals.filter(({ source }) => !nodes.includes(source)),
  });
}

/** Returns the facts as they are while no operation can resolve a copy on this node. */
export function withNodeOutOfReach(cib: Cib, node: NodeName): Cib {
  const copies = factsOf(cib).copies.flatMap((copy) => {
    if (copy.node !== node) return copy;
    const { needs: _needs, ...unresolved } = copy;
    return copy.assumed === "stopped" && !isUnconfirmed(copy) ? unresolved : [];
  });
  return withFacts(cib, { copies });
}

export function placeKey({ resource, node }: Place): string {
  return `${resource} ${node}`;
}

export function placesOf(places: readonly Place[]): { has(place: Place): boolean } {
  const keys = new Set(places.map(placeKey));
  return { has: (place) => keys.size > 0 && keys.has(placeKey(place)) };
}
