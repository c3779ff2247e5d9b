/**
 * Facts from the log that complement the holder ledger. Snapshots have them, but a release before
 * 0.8.0 drops them. So replicas do not compare them, no command's outcome may depend on them, and
 * they need no feature level. Source: docs/internals/interlock.md.
 */
import type { BootId, NodeName, ResourceId, WallMs } from "@quorate/core";
import type { Blocking, Operation, StartFailure } from "@quorate/executor";
import type { FormerOrder } from "./former-orders.ts";

export interface Place {
  readonly resource: ResourceId;
  readonly node: NodeName;
}

/** Each value is the last transition that began before the maintenance ended. */
export interface Rechecks {
  /** These primitives are probed on all nodes. */
  readonly primitives: Map<ResourceId, number>;
  /** All primitives are probed on these nodes. */
  readonly nodes: Map<NodeName, number>;
  /** The primitives to probe on each node that is leaving or lost. See departure-rechecks.ts. */
  readonly departures: Map<NodeName, ReadonlyMap<ResourceId, number>>;
}

/** A copy whose last probe has failed, or whose definition the agent has rejected. */
export interface DoubtfulCopy extends Place {
  readonly bootId: BootId | null;
  /** True if the resource was not known on the node before that failure. */
  readonly isUnexpected: boolean;
  /** When a failure of its stop blocks the resource, instead of having the node fenced. */
  readonly blocks: Extract<Blocking, "always" | "rejection"> | null;
  /** Set if the doubt began with a start: one that the agent has rejected, or any other failure. */
  readonly followsStart?: "rejected" | "failed";
  /** The digest of the parameters under which its probe has first failed. */
  readonly digest?: string;
  /** True if its stop has failed, and is tried again when another node needs the resource. */
  readonly isDeferred?: true;
  /** True if the probe that first failed followed maintenance. */
  readonly followsMaintenance?: true;
  /** True if its stop has failed, and `on-fail` asks for the fencing of the node. */
  readonly isFatal?: true;
}

/** See holder-definitions.ts. */
export interface HolderDefinition extends Pick<Operation, "agent" | "parameters">, Place {
  readonly bootId: BootId | null;
}

/** See last-disks.ts. */
export interface LastDisk {
  readonly node: NodeName;
  /** The parameter `device`. */
  readonly device: string;
  /** The agent's report. */
  readonly disk: string;
}

/** See disk-records.ts. */
export interface DiskRecord extends Pick<LastDisk, "device" | "disk"> {
  /** The number of the last start on each file system, newest first. */
  readonly numbers: readonly { readonly uuid: string; readonly number: number }[];
  /** True if the resource has been disabled and stopped since it last ran. */
  readonly wasDisabled?: true;
}

/** A holder that a recurring monitor has found not running. */
export interface CrashedCopy extends Place {
  readonly role: "started" | "promoted";
  /** The call id of that monitor. */
  readonly callId: number;
  /** True if someone may have migrated it by hand. */
  readonly mayMigrate?: true;
  /** True if its monitors were cancelled, as in maintenance, and no stop has followed. */
  readonly isUnwatched?: boolean;
}

/** The failed migrations of a resource that has stayed on `node`. See failed-migrations.ts. */
export interface FailedMigration extends Place {
  /** The nodes that the current round has tried, with their boots. The last one failed last. */
  readonly targets: readonly { readonly node: NodeName; readonly bootId: BootId | null }[];
  /** A new round begins when a target fails again. */
  readonly rounds: number;
  /** When the last failure was logged. */
  readonly atMs: WallMs;
  readonly transitionKey: string;
  readonly exitReason: string;
}

/** See last-roles.ts. */
export interface LastRoles {
  /** When the primitive's last holder ended. Null while it has one. */
  readonly stoppedAtMs: WallMs | null;
  /** The same for the promoted role. Absent if it has never been promoted. */
  readonly demotedAtMs?: WallMs | null;
  /** The node of the last primary, until a plain copy starts on another one. */
  readonly primaryNode?: NodeName;
  /** The node on which a migratable resource has crashed, until it runs again. */
  readonly crashedOn?: NodeName;
}

/** The last failed start or promotion of a resource on a node. See failed-starts.ts. */
export interface FailedStart extends Place {
  readonly bootId: BootId | null;
  readonly task: string;
  readonly kind: StartFailure;
  readonly beganAtMs: WallMs;
  readonly failedAtMs: WallMs;
  /** The retries count from this time. */
  readonly sinceMs: WallMs;
  /** True if the attempt was a retry. */
  readonly isRetry: boolean;
  /** When a retry last started the resource on this node. */
  readonly restartedAtMs?: WallMs;
}

export interface FailedStarts {
  /** The role without which the primitive does not serve. */
  readonly role: "started" | "promoted";
  /** The last refusal. It outlasts its node's boot, because it may concern the data. */
  readonly refusal?: Pick<FailedStart, "node" | "failedAtMs">;
  /** Oldest first. Never empty. */
  readonly failures: readonly FailedStart[];
}

/** See failure-streaks.ts. */
export interface RestartLoop extends Place {
  readonly bootId: BootId | null;
}

/** See used-copies.ts. */
export interface UsedInBoot {
  readonly bootId: BootId | null;
  readonly primitives: Set<ResourceId>;
}

interface InconclusiveProbe extends Place {
  /** The parameter whose secret the probe has lacked, and why. */
  readonly lack?: string;
}

export interface LedgerNotes {
  formerOrders: readonly FormerOrder[];
  readonly rechecks: Rechecks;
  /** By resource and node. */
  readonly doubtful: Map<string, DoubtfulCopy>;
  /** The holders whose last probe has proved nothing, by resource and node. */
  readonly inconclusive: Map<string, InconclusiveProbe>;
  /** By resource and node. */
  readonly definitions: Map<string, HolderDefinition>;
  /** The digests of the last definitions under which each primitive has run, newest first. */
  readonly proven: Map<ResourceId, readonly string[]>;
  /** By primitive, with at most one entry for each node, newest first. */
  readonly lastDisks: Map<ResourceId, readonly LastDisk[]>;
  /** By primitive. */
  readonly diskRecords: Map<ResourceId, DiskRecord>;
  /** The number that the starts of the last transition write to their disks. */
  startNumber: number;
  /** See earlier-devices.ts. */
  readonly earlierDevices: Map<ResourceId, string>;
  /** By resource and node. */
  readonly crashed: Map<string, CrashedCopy>;
  /** By primitive. */
  readonly lastRoles: Map<ResourceId, LastRoles>;
  readonly failedMigrations: Map<ResourceId, FailedMigration>;
  /** The node of each primitive. See lost-copies.ts. */
  readonly lostCopies: Map<ResourceId, NodeName>;
  /** The nodes whose current boot is not the first that the cluster has admitted. */
  readonly rebooted: Set<NodeName>;
  /** The primitives for whose failed stop a node was fenced, and that have not run since. */
  readonly fencedStops: Set<ResourceId>;
  readonly used: Map<NodeName, UsedInBoot>;
  /** By primitive. */
  readonly failedStarts: Map<ResourceId, FailedStarts>;
  /** By resource and node. */
  readonly restartLoops: Map<string, RestartLoop>;
}

type Entries<V> = readonly (readonly [string, V])[];

/** The notes as a snapshot stores them. */
export interface StoredNotes {
  readonly formerOrders: readonly FormerOrder[];
  readonly recheckedPrimitives: Entries<number>;
  readonly recheckedNodes: Entries<number>;
  readonly recheckedDepartures: Entries<Entries<number>>;
  readonly doubtful: Entries<DoubtfulCopy>;
  readonly inconclusive: Entries<InconclusiveProbe>;
  readonly definitions: Entries<HolderDefinition>;
  readonly proven: Entries<readonly string[]>;
  readonly lastDisks: Entries<readonly LastDisk[]>;
  readonly diskRecords: Entries<DiskRecord>;
  readonly startNumber: number;
  readonly earlierDevices: Entries<string>;
  readonly crashed: Entries<CrashedCopy>;
  readonly lastRoles: Entries<LastRoles>;
  readonly failedMigrations: Entries<FailedMigration>;
  readonly lostCopies: Entries<NodeName>;
  readonly rebooted: readonly NodeName[];
  readonly fencedStops: readonly ResourceId[];
  readonly used: Entries<{ readonly bootId: BootId | null; readonly ids: readonly ResourceId[] }>;
  readonly failedStarts: Entries<FailedStarts>;
  readonly restartLoops: Entries<RestartLoop>;
}

export function restoredNotes(stored: Partial<StoredNotes> = {}): LedgerNotes {
  return {
    formerOrders: stored.formerOrders ?? [],
    rechecks: {
      primitives: new Map(stored.recheckedPrimitives),
      nodes: new Map(stored.recheckedNodes),
      departures: new Map(stored.recheckedDepartures?.map(([node, ids]) => [node, new Map(ids)])),
    },
    doubtful: new Map(stored.doubtful),
    inconclusive: new Map(stored.inconclusive),
    definitions: new Map(stored.definitions),
    proven: new Map(stored.proven),
    lastDisks: new Map(stored.lastDisks),
    diskRecords: new Map(stored.diskRecords),
    startNumber: stored.startNumber ?? 0,
    earlierDevices: new Map(stored.earlierDevices),
    crashed: new Map(stored.crashed),
    lastRoles: new Map(stored.lastRoles),
    failedMigrations: new Map(stored.failedMigrations),
    lostCopies: new Map(stored.lostCopies),
    rebooted: new Set(stored.rebooted),
    fencedStops: new Set(stored.fencedStops),
    failedStarts: new Map(stored.failedStarts),
    restartLoops: new Map(stored.restartLoops),
    used: new Map(
      stored.used?.map(([node, { bootId, ids }]) => [node, { bootId, primitives: new Set(ids) }]),
    ),
  };
}

export function storedNotes({
  formerOrders,
  rechecks,
  doubtful,
  inconclusive,
  definitions,
  proven,
  lastDisks,
  diskRecords,
  startNumber,
  earlierDevices,
  crashed,
  lastRoles,
  failedMigrations,
  lostCopies,
  rebooted,
  fencedStops,
  used,
  failedStarts,
  restartLoops,
}: LedgerNotes): StoredNotes {
  return {
    formerOrders,
    recheckedPrimitives: [...rechecks.primitives],
    recheckedNodes: [...rechecks.nodes],
    recheckedDepartures: [...rechecks.departures].map(([node, ids]) => [node, [...ids]]),
    doubtful: [...doubtful],
    inconclusive: [...inconclusive],
    definitions: [...definitions],
    proven: [...proven],
    lastDisks: [...lastDisks],
    diskRecords: [...diskRecords],
    startNumber,
    earlierDevices: [...earlierDevices],
    crashed: [...crashed],
    lastRoles: [...lastRoles],
    failedMigrations: [...failedMigrations],
    lostCopies: [...lostCopies],
    rebooted: [...rebooted],
    fencedStops: [...fencedStops],
    failedStarts: [...failedStarts],
    restartLoops: [...restartLoops],
    used: Array.from(used, ([node, { bootId, primitives }]) => [
      node,
      { bootId, ids: [...primitives] },
    ]),
  };
}
