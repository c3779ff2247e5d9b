/** Finds the code of a step. */
import { QuorateError } from "@quorate/core";
import type { Job } from "../job.ts";
import type { Task } from "../task.ts";
import { catchUpAndStop, copyAndFollow } from "./first-copy.ts";
import { beforeHandOver, handOver, readyHandOver, undoNode } from "./hand-over.ts";
import {
  admitNode,
  awaitUnrecorded,
  completeExclusion,
  copyToNewNode,
  discardDownload,
  excludeNode,
  listNodes,
  reloadServer,
} from "./node-list.ts";
import { prepareNode } from "./prepare-node.ts";
import { prepareSource } from "./prepare-source.ts";
import {
  recordRestored,
  recover,
  replaceNewerCopy,
  startRestored,
  stopAll,
  undoRestore,
} from "./restore.ts";
import {
  awaitCommit,
  awaitCurrent,
  awaitSpare,
  awaitScore,
  requireDispensable,
  awaitReplacement,
  recopy,
} from "./running-copies.ts";
import type { Step, StepInput, StepResult } from "./step.ts";

type Verb = Job["verb"];
type Table<V extends Verb> = Readonly<Record<string, Step<Job & { readonly verb: V }>>>;

const STEPS: { readonly [V in Verb]: Table<V> } = {
  create: {
    prepare: beforeHandOver(prepareNode),
    source: beforeHandOver(prepareSource),
    copy: beforeHandOver(copyAndFollow),
    ready: beforeHandOver(readyHandOver),
    "catch-up": beforeHandOver(catchUpAndStop),
    "hand-over": beforeHandOver(handOver),
    "await-commit": awaitCommit,
    undo: beforeHandOver(undoNode, "undid nothing: the cluster has taken the database over"),
  },
  "add-node": {
    copy: copyToNewNode,
    list: listNodes,
    reload: reloadServer,
    admit: admitNode,
    "await-current": awaitCurrent,
    "await-score": awaitScore,
    discard: discardDownload,
    exclude: excludeNode,
  },
  "remove-node": {
    exclude: excludeNode,
    reload: reloadServer,
    "await-record": awaitUnrecorded,
    undo: completeExclusion,
  },
  restart: {
    "await-spare": awaitSpare,
    stop: awaitReplacement,
    "await-current": awaitCurrent,
    "await-score": awaitScore,
  },
  recopy: {
    check: requireDispensable,
    recopy,
    "await-current": awaitCurrent,
    "await-score": awaitScore,
  },
  restore: {
    "stop-all": stopAll,
    recover,
    record: recordRestored,
    start: startRestored,
    check: requireDispensable,
    recopy: replaceNewerCopy,
    "await-current": awaitCurrent,
    "await-score": awaitScore,
    undo: undoRestore,
  },
};

export function runStep(action: string, input: StepInput<Job>): Task<StepResult> {
  const table = STEPS[input.job.verb] as Readonly<Record<string, Step<Job>>> | undefined;
  if (table === undefined || !Object.hasOwn(table, action))
    throw new QuorateError("QUORATE_USAGE", `this version does not know the step ${action}`);
  return table[action]!(input);
}

/** A hand-over that ended halfway would leave an adopted database down. */
export function isInterruptible(action: string): boolean {
  return action !== "hand-over";
}
