/**
 * Converts the replicated state to and from the plain data of a snapshot. Replicas with the same
 * log produce the same data. The format must stay readable: later versions may add fields, and must
 * accept older snapshots.
 */
import { type XmlElement, makeCib } from "@quorate/cib";
import {
  FEATURE_LEVEL,
  GUARDED_SNAPSHOTS_LEVEL,
  INTERLOCK_LEVEL,
  QuorateError,
} from "@quorate/core";
import { NO_DRILLS, isEmpty } from "./drill-state.ts";
import type { Replica } from "./replica.ts";
import type { RollingRun } from "./rolling-run.ts";
import type { RunWork } from "./run-work.ts";
import { seedDeletions } from "./seed-deletions.ts";
import { type StoredNotes, restoredNotes, storedNotes } from "./ledger-notes.ts";
import { seedLedger } from "./seed-ledger.ts";
import { type Tree, elementOf, treeOf } from "./tree-patch.ts";

type Entries<M> = M extends ReadonlyMap<infer K, infer V> ? readonly (readonly [K, V])[] : never;
type Kept =
  | "applied"
  | "featureLevel"
  | "roster"
  | "view"
  | "fences"
  | "outbox"
  | "transition"
  | "lastChange";
type Listed = "nodes" | "cursors" | "decisions" | "displaced" | "failureRows" | "requests";

/** `work` is absent unless the run is a database run, which needs feature level 10. */
type StoredRun = Omit<RollingRun, "work"> & { readonly work?: RunWork };

/** The replicated state as a snapshot stores it, using only JSON values. */
export type ReplicaState = Readonly<Pick<Replica, Kept>> & {
  readonly [K in Listed]: Entries<Replica[K]>;
} & {
  readonly format: number;
  readonly cib: Tree;
  readonly fencedBootIds: readonly string[];
  /** Absent until the first drill. */
  readonly drills?: Replica["drills"];
  /** Absent until the first reading, which needs feature level 10. */
  readonly plugs?: Entries<Replica["plugs"]>;
  readonly unreached: readonly string[];
  /** The following fields are absent in snapshots from versions before feature level 4. */
  readonly founding?: string;
  readonly documents?: Entries<Replica["documents"]>;
  readonly incidents?: Entries<Replica["incidents"]>;
  readonly deadLetters?: Replica["deadLetters"];
  /** Absent before feature level 5. */
  readonly cibHistory?: Replica["cibHistory"];
  /** Absent unless a patch is unfinished. */
  readonly stagedPatches?: Entries<Replica["stagedPatches"]>;
  /** Absent before feature level 8, and unless a deleted resource has a holder. */
  readonly deletions?: Replica["deletions"];
  /** Absent in snapshots from releases before 0.8.0. */
  readonly notes?: StoredNotes;
  /** Absent before the first rolling run. */
  readonly run?: StoredRun;
  /** Absent before feature level 8. */
  readonly ledger?: {
    readonly holders: Entries<Replica["ledger"]["holders"]>;
    readonly covered: readonly string[];
  };
};

/** Like `ReplicaState`, but the CIB has yet to be converted. */
export type CapturedState = Omit<ReplicaState, "cib"> & { readonly cib: XmlElement };

/**
 * Both formats have the same fields. Release 0.8.0 checks only the format, so format 2 keeps it
 * from continuing with the state of a level whose rules it lacks.
 */
function formatAt(featureLevel: number): number {
  return featureLevel < GUARDED_SNAPSHOTS_LEVEL ? 1 : 2;
}

/** Returns the replica's state for a snapshot. */
export function stateOf(replica: Replica): ReplicaState {
  return { ...captureState(replica), cib: treeOf(replica.cib.root) };
}

/**
 * Later entries do not change the result: it has copies of the replica's collections, whose items
 * are immutable.
 */
export function captureState(replica: Replica): CapturedState {
  const { applied, featureLevel, roster, view, fences, outbox, transition, lastChange } = replica;
  const { founding, deadLetters, cibHistory, stagedPatches, deletions, run } = replica;
  const ledger = { holders: [...replica.ledger.holders], covered: [...replica.ledger.covered] };
  return {
    format: formatAt(featureLevel),
    applied,
    featureLevel,
    ...(founding === null ? {} : { founding }),
    roster,
    cib: replica.cib.root,
    view,
    nodes: [...replica.nodes],
    fences: [...fences],
    fencedBootIds: [...replica.fencedBootIds],
    ...(isEmpty(replica.drills) ? {} : { drills: replica.drills }),
    ...(replica.plugs.size === 0 ? {} : { plugs: [...replica.plugs] }),
    outbox: [...outbox],
    cursors: [...replica.cursors],
    decisions: [...replica.decisions],
    displaced: [...replica.displaced],
    unreached: [...replica.unreached],
    failureRows: [...replica.failureRows],
    documents: [...replica.documents],
    incidents: [...replica.incidents],
    ...(deadLetters.length === 0 ? {} : { deadLetters: [...deadLetters] }),
    ...(cibHistory.length === 0 ? {} : { cibHistory: [...cibHistory] }),
    ...(stagedPatches.size === 0 ? {} : { stagedPatches: [...stagedPatches] }),
    ...(deletions.length === 0 || featureLevel < INTERLOCK_LEVEL ? {} : { deletions }),
    ...(run === null ? {} : { run: storedRun(run) }),
    ...(featureLevel < INTERLOCK_LEVEL ? {} : { ledger }),
    notes: storedNotes(replica.notes),
    transition,
    lastChange,
    requests: [...replica.requests],
  };
}

function storedRun({ work, ...run }: RollingRun): StoredRun {
  return work === null ? run : { ...run, work };
}

/** Replaces the replica's contents in place, because other objects hold references to it. */
export function restoreReplica(replica: Replica, state: ReplicaState): void {
  const { format, applied, featureLevel, roster, view, transition, lastChange } = state;
  if (featureLevel > FEATURE_LEVEL || format !== formatAt(featureLevel)) {
    const message =
      `the snapshot has format ${format} and feature level ${featureLevel}, but this version ` +
      `supports up to format ${formatAt(FEATURE_LEVEL)} and level ${FEATURE_LEVEL}: upgrade Quorate`;
    throw new QuorateError("QUORATE_WIRE_INVALID", message);
  }
  const { founding = null } = state;
  const run = state.run ? { ...state.run, work: state.run.work ?? null } : null;
  const cib = makeCib(elementOf(state.cib));
  Object.assign(replica, {
    applied,
    featureLevel,
    founding,
    roster,
    cib,
    view,
    run,
    transition,
    lastChange,
    index: null,
    localMarks: new Map(),
  });
  replica.deletions = state.deletions ?? [];
  replica.notes = restoredNotes(state.notes);
  replica.drills = state.drills ?? NO_DRILLS;
  replica.plugs = new Map(state.plugs ?? []);
  replica.fences.splice(0, Infinity, ...state.fences);
  replica.deadLetters.splice(0, Infinity, ...(state.deadLetters ?? []));
  replica.cibHistory.splice(0, Infinity, ...(state.cibHistory ?? []));
  replica.outbox.length = 0;
  // the events are too many for `push(...state.outbox)`
  for (const event of state.outbox) replica.outbox.push(event);
  refill(replica.nodes, state.nodes);
  refill(replica.cursors, state.cursors);
  refill(replica.decisions, state.decisions);
  refill(replica.displaced, state.displaced);
  refill(replica.failureRows, state.failureRows);
  refill(replica.requests, state.requests);
  refill(replica.documents, state.documents ?? []);
  refill(replica.stagedPatches, state.stagedPatches ?? []);
  refill(replica.incidents, state.incidents ?? []);
  reset(replica.fencedBootIds, state.fencedBootIds);
  reset(replica.unreached, state.unreached);
  const { ledger } = state;
  if (ledger === undefined) {
    seedLedger(replica);
    seedDeletions(replica);
  } else {
    replica.ledger = { holders: new Map(ledger.holders), covered: new Set(ledger.covered) };
  }
}

function refill<K, V>(map: Map<K, V>, entries: readonly (readonly [K, V])[]): void {
  map.clear();
  for (const [key, value] of entries) map.set(key, value);
}

function reset<T>(set: Set<T>, values: readonly T[]): void {
  set.clear();
  for (const value of values) set.add(value);
}

/**
 * Returns the part of the state that replicas compare. Human-readable messages are left out: a new
 * version may reword a message, and each replica keeps the wording of the version that applied the
 * entry.
 */
export function comparableState<State extends ReplicaState | CapturedState>(
  whole: State,
): Omit<State, "notes"> {
  const { notes: _notes, ...state } = whole;
  const blank = <T extends { readonly message: string }>(item: T): T => ({ ...item, message: "" });
  const deadLetters = state.deadLetters?.map((one) => ({ ...one, event: blank(one.event) }));
  return {
    ...state,
    outbox: state.outbox.map(blank),
    requests: state.requests.map(([id, error]) => [id, error === null ? null : blank(error)]),
    ...(deadLetters === undefined ? {} : { deadLetters }),
  };
}
