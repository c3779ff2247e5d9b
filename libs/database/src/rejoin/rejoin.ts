/**
 * Makes a stopped copy able to follow the primary: it is left alone, rewound, or copied in full.
 * The caller holds the agent's lock. A refusal is thrown. The task can be repeated after any call.
 */
import type { Task } from "../task.ts";
import { copyInFull } from "./full-copy.ts";
import { type Copy, type Relation, type Source, host } from "./ports.ts";
import { demand } from "./refusal.ts";
import { rewind } from "./rewind.ts";

export interface RejoinJob {
  readonly node: string;
  readonly data: string;
  /** "automatic" runs for the agent, "manual" without a resource, and "forced" always copies. */
  readonly mode: "automatic" | "manual" | "forced";
  readonly mayRewind: boolean;
  /** The cluster may still be promoting a server. */
  readonly primaryWaitMs: number;
}

export type RejoinOutcome =
  | { readonly kind: "unchanged"; readonly reason: string }
  | { readonly kind: "rewound" | "copied"; readonly kept: string };

interface Need {
  readonly kind: "needed";
  readonly copy: Copy;
  readonly source: Source;
  readonly relation: Relation;
}

const POLL_MS = 1000;

export function* rejoin(job: RejoinJob): Task<RejoinOutcome> {
  const need = yield* assess(job);
  if (need.kind !== "needed") return need;
  if (job.mode !== "automatic") return yield* replace(job, need);
  // A rewind can fail, so it is tried only where a full copy could follow
  if (job.mayRewind && need.relation === "diverged" && !need.copy.hasLinkedParts) {
    const saved = yield* rewind(job.node, need.copy, need.source);
    if (saved.ok) return { kind: "rewound", kept: saved.value };
    yield* host.say(`It is not rewound: ${saved.error}`);
  }
  try {
    yield* host.takeTurn();
    const stillNeeded = yield* assess(job);
    return stillNeeded.kind === "needed" ? yield* replace(job, stillNeeded) : stillNeeded;
  } finally {
    yield* host.endTurn();
  }
}

function* assess(job: RejoinJob): Task<Need | RejoinOutcome> {
  const copy = yield* readWholeCopy();
  const unchanged = (reason: string): RejoinOutcome => {
    demand(job.mode !== "forced" && !copy.isHalfRewound, reason);
    return { kind: "unchanged", reason };
  };
  if (copy.isRunning) return unchanged("PostgreSQL is running");
  const mayBeDamaged = job.mode === "forced" || copy.isHalfRewound;
  const system = copy.control?.system ?? (mayBeDamaged ? yield* host.readRecordedSystem() : null);
  demand(system !== null, "its system identifier cannot be read");
  demand(copy.hasConninfo, "primary_conninfo is not set");

  // An election may need this copy, so the agent's job waits only if it could not start anyway
  const isWorthWaiting =
    copy.isHalfRewound || (copy.hasCrashedAsPrimary && job.mode !== "automatic");
  const source = yield* awaitPrimary(isWorthWaiting ? job.primaryWaitMs : 0);
  if (source === null) return unchanged("no primary answers");
  demand(source.system === system, "the primary has another system identifier");
  const relation = job.mode === "forced" ? "diverged" : yield* host.compare();
  if (relation === "follows") return unchanged("it can follow the primary");
  demand(relation === "diverged" || relation === "gap", "it cannot be compared with the primary");
  demand(
    source.isProven || !needsProof(job, relation),
    "it may have commits that the primary lacks. To replace it nevertheless, use --force",
  );
  return { kind: "needed", copy, source, relation };
}

/** Reads the copy after undoing what an interruption has left. */
function* readWholeCopy(): Task<Copy> {
  yield* host.finishReplacement();
  const copy = yield* host.readCopy();
  if (!copy.isHalfRewound || copy.isRunning) return copy;
  yield* host.restoreLocalFiles();
  return yield* host.readCopy();
}

function* awaitPrimary(waitMs: number): Task<Source | null> {
  const endMs = (yield* host.nowMs()) + waitMs;
  for (;;) {
    const source = yield* host.readSource();
    if (source !== null || (yield* host.nowMs()) >= endMs) return source;
    yield* host.sleep(POLL_MS);
  }
}

function* replace(job: RejoinJob, { copy, source, relation }: Need): Task<RejoinOutcome> {
  demand(
    !copy.hasLinkedParts,
    "it is a mount point, or has tablespaces or a linked pg_wal. Copy it with pg_basebackup",
  );
  const full = { data: job.data, system: source.system, needsProof: needsProof(job, relation) };
  return { kind: "copied", kept: yield* copyInFull(full) };
}

/** Replacing diverged data makes a wrong promotion final. */
function needsProof({ mode }: RejoinJob, relation: Relation): boolean {
  return mode === "automatic" && relation === "diverged";
}
