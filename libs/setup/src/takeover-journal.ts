/**
 * The step machine of `quorate takeover` and its journal, of which every node has a copy. Pure.
 *
 * The journal names a step before the step changes anything, and every step can be repeated. An
 * interrupted run therefore continues with the step in the journal, and an undo reverts every step
 * that was ever begun. Source: docs/adr/0031-takeover.md.
 */
import { type Result, err, ok } from "@quorate/core";

export const TAKEOVER_STEPS = [
  "hold-pacemaker",
  "save-pacemaker",
  "write-files",
  "stop-pacemaker",
  "start-quorate",
  "copy-to-quorate",
  "release-quorate",
] as const;
export const UNDO_STEPS = [
  "hold-quorate",
  "save-quorate",
  "stop-quorate",
  "restore-files",
  "start-pacemaker",
  "copy-to-pacemaker",
  "release-pacemaker",
] as const;
export type TakeoverStep = (typeof TAKEOVER_STEPS)[number];
export type UndoStep = (typeof UNDO_STEPS)[number];
export type JournalStep = TakeoverStep | UndoStep;

/** An undo needs a step only if the takeover has begun this one. */
const NEEDED_FROM: Readonly<Record<UndoStep, TakeoverStep>> = {
  // Until Quorate has started on all nodes, Pacemaker's own CIB is still the current one
  "hold-quorate": "copy-to-quorate",
  "save-quorate": "copy-to-quorate",
  "stop-quorate": "start-quorate",
  "restore-files": "write-files",
  "start-pacemaker": "stop-pacemaker",
  "copy-to-pacemaker": "stop-pacemaker",
  "release-pacemaker": "hold-pacemaker",
};
const FORMAT = 1;

export interface UnitState {
  readonly name: string;
  readonly isActive: boolean;
  readonly isEnabled: boolean;
  readonly isMasked: boolean;
}

/** A node as it was before the takeover. */
export interface JournalNode {
  readonly name: string;
  /** The installed units that the takeover stops. */
  readonly units: readonly UnitState[];
  /** The agents' packages that apt or dnf would remove together with Pacemaker. */
  readonly automaticPackages: readonly string[];
}

export interface TransientAttribute {
  readonly node: string;
  readonly name: string;
  readonly value: string;
}

/** The state of the outgoing cluster manager, once it is in maintenance mode and idle. */
export interface Snapshot {
  readonly cib: string;
  readonly attributes: readonly TransientAttribute[];
  /** The boot id of each node when `attributes` were read. */
  readonly bootIds: Readonly<Record<string, string>>;
}

/** Holds secrets: the CIBs and the key. */
export interface Journal {
  readonly format: typeof FORMAT;
  /** Grows with every write, also across takeovers. The copy with the highest revision counts. */
  readonly revision: number;
  readonly direction: "takeover" | "undo";
  /** The step that has begun and not finished, or null when all steps have finished. */
  readonly step: JournalStep | null;
  /** The furthest step that the takeover has begun. */
  readonly reached: TakeoverStep;
  readonly nodes: readonly JournalNode[];
  /** The value of `maintenance-mode` to leave behind; null if the property was not set. */
  readonly maintenance: string | null;
  /** The random input of the cluster key. Empty once the files are no longer written. */
  readonly key: string;
  readonly snapshot: Snapshot | null;
  /** Pacemaker's last CIB. */
  readonly original: string | null;
  /** The CIB for Pacemaker, or null if Pacemaker keeps its own. */
  readonly handBack: string | null;
}

/** `previous` is the journal of an earlier takeover that was undone. */
export function beginTakeover(
  previous: Journal | null,
  start: Pick<Journal, "nodes" | "maintenance" | "key">,
): Journal {
  const [step] = TAKEOVER_STEPS;
  const empty = { snapshot: null, original: null, handBack: null };
  const revision = previous?.revision ?? 0;
  return {
    format: FORMAT,
    revision,
    direction: "takeover",
    step,
    reached: step,
    ...start,
    ...empty,
  };
}

/** Turns a takeover, finished or not, into an undo at its first step. */
export function beginUndo(journal: Journal): Journal {
  const undo: Journal = { ...journal, direction: "undo", key: "" };
  return { ...undo, step: stepsOf(undo)[0] ?? null };
}

export function stepsOf(journal: Journal): readonly JournalStep[] {
  if (journal.direction === "takeover") return TAKEOVER_STEPS;
  return UNDO_STEPS.filter((step) => hasReached(journal, NEEDED_FROM[step]));
}

export function hasReached({ reached }: Journal, step: TakeoverStep): boolean {
  return TAKEOVER_STEPS.indexOf(reached) >= TAKEOVER_STEPS.indexOf(step);
}

/** Finishes the current step and begins the next one. */
export function nextStep(journal: Journal): Journal {
  if (journal.step === null) return journal;
  const steps = stepsOf(journal);
  const step = steps[steps.indexOf(journal.step) + 1] ?? null;
  const further = TAKEOVER_STEPS.find((one) => one === step && !hasReached(journal, one));
  const key = step === null ? "" : journal.key;
  return { ...journal, step, reached: further ?? journal.reached, key };
}

/**
 * True if an interrupted run must go back to its first step. While the outgoing manager still has
 * the whole cluster, its configuration and state may have changed since they were saved.
 */
export function mustStartOver(journal: Journal, isOutgoingOnAllNodes: boolean): boolean {
  const steps = stepsOf(journal);
  const stop = steps.indexOf(journal.direction === "takeover" ? "stop-pacemaker" : "stop-quorate");
  if (journal.step === null || stop < 0) return false;
  const at = steps.indexOf(journal.step);
  return at < stop || (at === stop && isOutgoingOnAllNodes);
}

export function startOver(journal: Journal): Journal {
  return { ...journal, step: stepsOf(journal)[0] ?? null };
}

/** Leaves out the attributes of nodes that have rebooted, because a reboot clears them. */
export function attributesToCopy(
  { attributes, bootIds }: Snapshot,
  bootIdsNow: Readonly<Record<string, string>>,
): readonly TransientAttribute[] {
  return attributes.filter(({ node }) => node in bootIds && bootIds[node] === bootIdsNow[node]);
}

export function newestJournal(copies: readonly (Journal | null)[]): Journal | null {
  const found = copies.filter((copy) => copy !== null);
  return found.toSorted((a, b) => b.revision - a.revision)[0] ?? null;
}

/** The error never quotes the text, which holds secrets. */
export function parseJournal(text: string): Result<Journal, string> {
  let value: Partial<Journal> | null;
  try {
    value = JSON.parse(text) as Partial<Journal> | null;
  } catch {
    return err("it is not valid JSON");
  }
  if (value?.format !== FORMAT) return err("another version of Quorate wrote it");
  const steps: readonly unknown[] = value.direction === "undo" ? UNDO_STEPS : TAKEOVER_STEPS;
  const isComplete =
    Number.isInteger(value.revision) &&
    (value.direction === "takeover" || value.direction === "undo") &&
    (value.step === null || steps.includes(value.step)) &&
    TAKEOVER_STEPS.some((step) => step === value.reached) &&
    Array.isArray(value.nodes);
  return isComplete ? ok(value as Journal) : err("it is incomplete");
}
