/**
 * A rolling run takes the nodes down one at a time, to reboot or to test them (ADR 0040). The state
 * records how far the run has come. The DC decides what happens next: see the folder `rolling` of
 * @quorate/policy-engine. A database run instead follows a list of steps: see run-work.ts.
 */
import type { BootId, LogIndex, NodeName, ResourceId, WallMs } from "@quorate/core";
import type { RunWork, Work, WorkMove } from "./run-work.ts";

export const RUN_KINDS = ["reboot", "drill", "database"] as const;
export type RunKindName = (typeof RUN_KINDS)[number];

/**
 * - `paused`: the node that is drained is finished, and no other node is begun.
 * - `halted`: something failed. The run waits to be resumed or aborted.
 * - `aborting`: aborted during a step, which has to end first. A database run undoes its steps.
 */
export const RUN_STATES = [
  "running",
  "paused",
  "halted",
  "aborting",
  "completed",
  "aborted",
] as const;
export type RunState = (typeof RUN_STATES)[number];

/** The phases of one node's turn, in order. */
export const RUN_PHASES = [
  "prepare",
  "check",
  "drain",
  "step",
  "return",
  "restore",
  "verify",
  "settle",
] as const;
export type RunPhase = (typeof RUN_PHASES)[number];

export const NODE_OUTCOMES = ["pending", "done", "skipped"] as const;
export const TASK_ACTIONS = ["health", "needed", "hook", "reboot", "database"] as const;
export type TaskAction = (typeof TASK_ACTIONS)[number];

/** `no` is the answer of a task that asks a question: not healthy, or not needed. */
export const TASK_OUTCOMES = ["started", "ok", "no", "failed"] as const;

export interface RunOptions {
  /** The name of the hook that runs on each drained node, or an empty string. */
  readonly hook: string;
  /** Skips nodes that need no work, and reboots that are not needed. */
  readonly ifNeeded: boolean;
  /** How long the cluster must stay healthy after each node. */
  readonly settleMs: number;
  /** The limit of every wait, except the wait for the hook. */
  readonly timeoutMs: number;
  readonly hookTimeoutMs: number;
}

export interface RunNode {
  readonly node: NodeName;
  readonly outcome: (typeof NODE_OUTCOMES)[number];
  readonly detail: string;
}

/** Work that the nodes do themselves, and answer with a `TaskReport`. */
export interface NodeTask {
  /** Unique in the cluster's life: the revision of the run when the task was ordered. */
  readonly id: LogIndex;
  readonly action: TaskAction;
  readonly nodes: readonly NodeName[];
}

export interface TaskReport {
  readonly node: NodeName;
  readonly outcome: (typeof TASK_OUTCOMES)[number];
  readonly detail: string;
}

export interface RunMove {
  /** A top-level resource other than a clone. */
  readonly resource: ResourceId;
  readonly node: NodeName;
}

/** The work on one node. */
export interface RunTurn {
  readonly node: NodeName;
  /** The node's boot before the step. */
  readonly bootId: BootId;
  readonly phase: RunPhase;
  /** The position within the phase. Empty when the phase begins. */
  readonly step: string;
  readonly isDrained: boolean;
  /** The run's current activity or wait, for display. */
  readonly activity: string;
  readonly task: NodeTask | null;
  /** The resources that the run keeps on certain nodes. */
  readonly moves: readonly RunMove[];
  /** The instances that ran before the drain, and must run again afterwards. */
  readonly expected: readonly string[];
  /** The failures from before the drain. Any other failure halts the run. */
  readonly knownFailures: readonly string[];
}

export interface RollingRun {
  /** The index of the entry that started the run. */
  readonly id: LogIndex;
  /** The index of the last entry that changed the run, not counting reports. */
  readonly revision: LogIndex;
  readonly kind: RunKindName;
  readonly by: string;
  readonly startedAtMs: WallMs;
  readonly endedAtMs: WallMs | null;
  readonly options: RunOptions;
  readonly state: RunState;
  /** Why the run is not running. Empty while it runs, and after it has completed. */
  readonly reason: string;
  /** How often the run was resumed. */
  readonly resumes: number;
  readonly nodes: readonly RunNode[];
  /** Null between two nodes, and after the end. */
  readonly turn: RunTurn | null;
  /** The answers to the task of `turn`. */
  readonly reports: readonly TaskReport[];
  /** Findings that only this kind of run understands. */
  readonly facts: Readonly<Record<string, string>>;
  /** Null unless the kind is `database`. */
  readonly work: RunWork | null;
}

/** The state of the run and the view on which a decision rests. It is void if either changes. */
export interface RunBasis {
  readonly revision: LogIndex;
  readonly view: LogIndex;
}

export interface RunProgress {
  readonly kind: "progress";
  readonly basis: RunBasis;
  readonly state: RunState;
  readonly reason: string;
  readonly turn: RunTurn | null;
  /** The node whose turn ends with this change. */
  readonly finished: RunNode | null;
  readonly facts: RollingRun["facts"];
  /** Only in a database run. */
  readonly move?: WorkMove;
}

export const RUN_CONTROLS = ["pause", "resume", "abort"] as const;
export type RunControl = (typeof RUN_CONTROLS)[number];

export type RunChange =
  | {
      readonly kind: "start";
      readonly runKind: RunKindName;
      readonly options: RunOptions;
      readonly nodes: readonly NodeName[];
      readonly work?: Work;
    }
  | {
      readonly kind: "control";
      readonly run: LogIndex;
      readonly control: RunControl;
      /** For the abort of a database run: see `RunWork`. */
      readonly isForced?: boolean;
    }
  | RunProgress
  | {
      readonly kind: "report";
      readonly task: LogIndex;
      /** Checked only for the outcome `started`, which is the permission to begin. */
      readonly basis: RunBasis;
      readonly report: TaskReport;
      /** The findings of a database run's step. */
      readonly facts?: RollingRun["facts"];
    };

/** True if there is a run that has not ended. A paused or halted run has not. */
export function isOpenRun(run: Pick<RollingRun, "state"> | null): boolean {
  return run !== null && run.state !== "completed" && run.state !== "aborted";
}

/** True if the run waits for an administrator. A paused run first finishes a drained node. */
export function isAtRest({ state, turn }: Pick<RollingRun, "state" | "turn">): boolean {
  if (state !== "paused") return state === "halted";
  return turn === null || (!turn.isDrained && ["prepare", "check"].includes(turn.phase));
}

/** Returns the run's name for messages, to follow "the". */
export function runTitle(run: Pick<RollingRun, "kind"> & { readonly work?: Work | null }): string {
  const { kind, work } = run;
  if (work) return `database ${work.verb} of ${work.database}`;
  return kind === "drill" ? "drill" : "rolling reboot";
}

/** Returns the refusal of other work while this run is open. */
export function openRunText(run: Parameters<typeof runTitle>[0] & Pick<RollingRun, "by">): string {
  const advice = `see \`${runStatusCommand(run)}\``;
  return `the ${runTitle(run)} that ${run.by} started has not ended: ${advice}`;
}

/** Returns the command whose subcommands control the run. */
export function runCommand({ kind }: Pick<RollingRun, "kind">): string {
  return `quorate ${kind === "reboot" ? "rolling" : kind}`;
}

/** Returns the command that shows the run. `quorate database status` shows databases instead. */
export function runStatusCommand({ kind }: Pick<RollingRun, "kind">): string {
  return `quorate ${kind === "drill" ? "drill" : "rolling"} status`;
}
