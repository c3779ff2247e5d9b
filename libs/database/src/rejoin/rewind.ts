/**
 * Rewinds a stopped copy to the primary's history. Invariant: from before `pg_rewind` begins until
 * its result is verified and on disk, the copy is marked, so it never starts.
 */
import { type Result, err, ok, reasonOf } from "@quorate/core";
import { segmentName } from "../lineage.ts";
import type { Task } from "../task.ts";
import {
  type Copy,
  type Route,
  type Source,
  type SourceState,
  type WalPiece,
  host,
} from "./ports.ts";
import { demand } from "./refusal.ts";
import { type RewindPlan, planRewind } from "./rewind-rules.ts";

const STANDBY_WAIT_MS = 15_000;
/** The checkpoint after a promotion is spread over most of `checkpoint_timeout`. */
const CHECKPOINT_WAIT_MS = 330_000;
const POLL_MS = 250;

interface Rewind extends RewindPlan {
  readonly node: string;
  readonly source: Source;
  readonly route: Route;
}

/** Returns the directory with the saved WAL, or the reason for a full copy. */
export function* rewind(node: string, copy: Copy, source: Source): Task<Result<string, string>> {
  const plan = planRewind(copy, source);
  if (!plan.ok) return plan;
  try {
    const job = { ...plan.value, node, source, route: yield* chooseRoute(source) };
    return yield* replacePages(job, yield* prepare(job, copy));
  } catch (error) {
    return err(reasonOf(error));
  }
}

/** The floating address could lead `pg_rewind` to a later primary, which was never judged. */
function* chooseRoute(source: Source): Task<Route> {
  const { startedAt } = yield* host.askSource(null);
  try {
    const own = yield* host.resolve(source.node);
    return own !== null && (yield* host.askSource(own)).startedAt === startedAt ? own : null;
  } catch (error) {
    yield* host.say(`${source.node} does not answer under its name: ${reasonOf(error)}`);
    return null;
  }
}

interface Prepared {
  readonly saved: string;
  /** The saved segments that end before the fork. */
  readonly common: readonly string[];
}

/** Nothing here needs the marker: a crash recovery can be repeated, and removes no WAL. */
function* prepare(job: Rewind, copy: Copy): Task<Prepared> {
  const wal = yield* host.readWal(job.fork);
  // Its pages may be newer than its WAL, and pg_rewind would not replace them
  demand(wal.end >= job.fork, "its WAL ends before the fork");
  const { walBytes } = yield* awaitSource(job);
  const digest = yield* digestSource(job);
  const own = yield* host.digestLocalWal(pieceBeforeFork(job, job));
  demand(own === digest, "its WAL differs from the primary's before the fork");

  yield* host.keepUnarchivedWal();
  const segments = segmentsBetween(job, wal.redo, wal.end + job.segmentBytes - 1n);
  // pg_rewind fetches all of the source's WAL before it removes any file
  const neededBytes = segments.length * Number(job.segmentBytes) + walBytes;
  demand((yield* host.freeBytes()) > neededBytes, "the disk has no room for the WAL");
  const summary = `Commits after the fork, which the primary lacks: ${wal.commitsAfterFork}`;
  const saved = yield* host.save(segments, summary);
  yield* host.say(summary);
  if (copy.hasCrashedAsPrimary) yield* host.recoverFromCrash();
  return { saved, common: segmentsBetween(job, wal.redo, job.fork) };
}

function* replacePages(job: Rewind, { saved, common }: Prepared): Task<Result<string, string>> {
  const { control, isRunning } = yield* host.readCopy();
  demand(!isRunning, "PostgreSQL was started");
  // Before PostgreSQL 16, pg_rewind takes the timeline from the last checkpoint
  const isOnOwnTimeline = control?.checkpointTimeline === job.lineage.at(-1)!.timeline;
  demand(isOnOwnTimeline, "it has no checkpoint on its timeline");
  yield* demandSameSource(job.source);

  yield* host.mark(saved);
  const result = yield* host.runRewind(job.route);
  if (result.kind === "untouched") {
    yield* host.unmark();
    return err(result.reason);
  }
  yield* host.restoreLocalFiles();
  demand(result.fork === job.fork, "pg_rewind has found another fork");
  yield* demandSameSource(job.source);
  const { branches } = yield* host.readCopy();
  demand(branches.at(-1) === job.source.lineage.at(-1)!.name, "it got another timeline");
  // The source recycles its oldest segments first, so the copy then has all later ones
  yield* digestSource(job);
  yield* host.completeRewind(common);
  yield* host.say(`Rewound it, and copied ${result.copied}`);
  return ok(yield* host.unmark());
}

/** Waits until another standby is current, and the source's control file has its timeline. */
function* awaitSource({ node, source, route }: Rewind): Task<SourceState> {
  const { timeline, fork } = source.lineage.at(-1)!;
  const others = new Set(source.standbys.map((name) => name.toLowerCase()));
  others.delete(node.toLowerCase());
  demand(others.size > 0, "the primary has no other standby");
  const beganMs = yield* host.nowMs();
  let hasAskedForCheckpoint = false;
  for (;;) {
    const state = yield* host.askSource(route);
    demand(!state.isSuperuser, "the role in primary_conninfo is a superuser");
    demand(state.seesStandbys, "the role in primary_conninfo lacks pg_read_all_stats");
    const hasStandby = state.streaming.some(
      ({ name, flushed }) => others.has(name.toLowerCase()) && flushed > fork,
    );
    const hasTimeline = state.controlTimeline === timeline;
    if (hasStandby && hasTimeline) return state;
    const waitedMs = (yield* host.nowMs()) - beganMs;
    demand(hasStandby || waitedMs < STANDBY_WAIT_MS, "no other standby is current");
    demand(waitedMs < CHECKPOINT_WAIT_MS, "the primary has made no checkpoint");
    if (hasTimeline || hasAskedForCheckpoint) {
      yield* host.sleep(Math.max(POLL_MS, waitedMs / 10));
    } else {
      hasAskedForCheckpoint = true;
      yield* requestCheckpoint(route);
    }
  }
}

/** Before PostgreSQL 15, only a superuser may do this. */
function* requestCheckpoint(route: Route): Task {
  try {
    yield* host.checkpointSource(route);
  } catch (error) {
    yield* host.say(`Waiting for the primary's own checkpoint: ${reasonOf(error)}`);
  }
}

function* digestSource(job: Rewind): Task<string> {
  const digest = yield* host.digestSourceWal(job.route, pieceBeforeFork(job, job.source));
  demand(digest !== null, "the primary no longer has the WAL at the fork");
  return digest;
}

function* demandSameSource(source: Source): Task {
  const now = yield* host.readSource();
  const isSame =
    now?.isProven === true &&
    now.generation === source.generation &&
    now.lineage.at(-1)!.name === source.lineage.at(-1)!.name;
  demand(isSame, "the primary has changed");
}

function pieceBeforeFork(
  { fork, segmentBytes }: RewindPlan,
  { lineage }: Pick<RewindPlan, "lineage">,
): WalPiece {
  const last = fork - 1n;
  return { segment: segmentName(lineage, last, segmentBytes), bytes: (last % segmentBytes) + 1n };
}

/** Returns the local segments from the one with `first`, as far as they end by `end`. */
function segmentsBetween(plan: RewindPlan, first: bigint, end: bigint): readonly string[] {
  const { lineage, segmentBytes } = plan;
  const names = [];
  for (let at = first - (first % segmentBytes); at + segmentBytes <= end; at += segmentBytes) {
    names.push(segmentName(lineage, at, segmentBytes));
  }
  return names;
}
