/**
 * Adds the waits of a running cluster to a change: around a deletion, before a renaming, and after
 * maintenance begins.
 */
import type { Cib } from "@quorate/cib";
import { type Issue, QuorateError, isQuorateError, stopWaitSeconds } from "@quorate/core";
import { failedAs } from "./failure-details.ts";
import { warningOf } from "./change-refused.ts";
import { conditionalHost, isConditional } from "./conditional-change.ts";
import { refuseBlockedStops, removesAll, unfinishedStop } from "./deleted-stops.ts";
import type { Intent } from "./intent.ts";
import { type LiveCluster, type Observation, pollLive } from "./live-cluster.ts";
import { asksForMaintenance, maintenanceProgress } from "./maintenance.ts";
import {
  type Deletion,
  deletionOf,
  deletionStep,
  sparesUsers,
  stopsBefore,
  stopsFirst,
} from "./ordered-deletion.ts";
import type { ChangeHost, ChangeRequest, Performed, Prepared } from "./change.ts";
import { performAtOnce } from "./perform.ts";
import type { WrittenPair } from "./planning.ts";
import { refuse } from "./refusal.ts";
import { renameObstacle } from "./rename-obstacle.ts";
import { type Survivors, survivorsOf } from "./surviving-members.ts";
import { undoIntents } from "./temporary-stop.ts";
import { successorWarnings } from "./waiting-successors.ts";

type LiveHost = ChangeHost & { readonly live: LiveCluster };

/** Clients wait 15 s for the answer to a routine change. */
const ROUTINE_SECONDS = 10;
/** Only the command performs statements, so no call's timeout limits their wait. */
const STATEMENT_SECONDS = 600;
/** The attempt for which a host reads the latest CIB. */
const LATEST = 2;

/** Cancels an attempt to delete resources that may be active. */
class NotStopped extends Error {
  readonly deletion: Deletion;
  readonly prepared: Prepared;

  constructor(deletion: Deletion, prepared: Prepared) {
    super("resources must stop first");
    this.deletion = deletion;
    this.prepared = prepared;
  }
}

/** @throws Refusal, ChangeRefused, QUORATE_TIMEOUT, QUORATE_UNSAFE, or the host's errors */
export async function performChange(request: ChangeRequest, host: ChangeHost): Promise<Performed> {
  const { live } = host;
  if (live === undefined) return performAtOnce(request, host);
  if (request.dryRun) {
    const tried = withSuccessorWarnings(await tryChange(request, host), host);
    const change = { before: tried.before.root, after: tried.root };
    const stops = stopsBefore(request.intents, change, host.factsOf(tried.before));
    return { ...tried, stops, sparesUsers: sparesUsers(request.intents) };
  }
  await awaitRenameable(request.intents, { ...host, live });
  // Two standbys at the same time must not each count on the other's node
  const isOnTop = request.refusesOutages === true || request.intents.some(isConditional);
  const done = await (mayDelete(request)
    ? deleteAndWait(request, { ...host, live })
    : performAtOnce(request, isOnTop ? conditionalHost(host) : host));
  const { issues } = withSuccessorWarnings(done, host);
  return { ...done, issues: [...issues, ...(await awaitMaintenance(request.intents, host))] };
}

function withSuccessorWarnings(done: Performed, host: ChangeHost): Performed {
  const warnings = successorWarnings(done.before, done.root, host.factsOf(done.before));
  return { ...done, issues: [...done.issues, ...warnings.map(warningOf)] };
}

/**
 * If the stored intents begin maintenance, waits until the monitors are cancelled. Returns warnings.
 * @throws QuorateError QUORATE_TIMEOUT
 */
export async function awaitMaintenance(
  intents: readonly Intent[],
  host: ChangeHost,
): Promise<readonly Issue[]> {
  const { live } = host;
  if (live === undefined || !intents.some(asksForMaintenance)) return [];
  let monitored: readonly string[] = ["resources"];
  const isDone = await pollLive(live, live.nowMs() + ROUTINE_SECONDS * 1_000, async () => {
    const progress = maintenanceProgress(await observe({ ...host, live }));
    ({ monitored } = progress);
    return monitored.length === 0 && progress.isQuiet;
  });
  if (isDone) return [];
  const late = `maintenance is set, but after ${ROUTINE_SECONDS} s`;
  const advice = "Repeat the request before you touch the resources";
  if (monitored.length === 0)
    return [warningOf(`${late} an action may still be running. ${advice}`)];
  const more = monitored.length > 1 ? ` and ${monitored.length - 1} more` : "";
  throw new QuorateError(
    "QUORATE_TIMEOUT",
    `${late} ${monitored[0]}${more} may still be monitored. ${advice}`,
    failedAs("failed-wait"),
  );
}

function mayDelete({ intents }: ChangeRequest): boolean {
  return intents.some(stopsFirst);
}

async function tryChange(request: ChangeRequest, host: ChangeHost): Promise<Performed> {
  const tried = await performAtOnce(request, host);
  if (!mayDelete(request)) return tried;
  const survivors = survivorsIn(tried, host);
  if (survivors.intents.length === 0) return withWarnings(tried, survivors);
  const intents = [...request.intents, ...survivors.intents];
  return withWarnings(await performAtOnce({ ...request, intents }, host), survivors);
}

function survivorsIn({ before, root }: Prepared, host: ChangeHost): Survivors {
  return survivorsOf(before.root, root, host.factsOf(before));
}

function withWarnings(done: Performed, { warnings }: Survivors): Performed {
  return { ...done, issues: [...done.issues, ...warnings.map(warningOf)] };
}

async function awaitRenameable(intents: readonly Intent[], host: LiveHost): Promise<void> {
  if (!intents.some(({ kind }) => kind === "rename")) return;
  // Without quorum, this first read fails as the change would
  let why = renameObstacle(intents, await observe(host));
  const isFree = async (): Promise<boolean> => {
    why = renameObstacle(intents, await observe(host));
    return why === null;
  };
  const endMs = host.live.nowMs() + ROUTINE_SECONDS * 1_000;
  if (why === null || (await pollLive(host.live, endMs, isFree))) return;
  refuse(
    "unsafe",
    `nothing was renamed: ${why}. Disable the resource, and wait until it has stopped`,
  );
}

/** Makes one write where the cluster allows it, so that an interruption leaves nothing disabled. */
async function deleteAndWait(request: ChangeRequest, host: LiveHost): Promise<Performed> {
  let deletion: Deletion = new Map();
  const requireStoppable = async (prepared: Prepared): Promise<void> => {
    const { before, root } = prepared;
    const facts = host.factsOf(before);
    deletion = deletionOf(before.root, root, facts) ?? new Map();
    if (deletion.size === 0) return;
    if (!removesAll(deletion, root)) throw new NotStopped(deletion, prepared);
    await host.live.authorize(prepared);
    refuseBlockedStops(deletion, { before: before.root, after: root }, facts);
  };
  try {
    const done = await performAtOnce(request, host, requireStoppable);
    if (deletion.size > 0) await awaitStops(deletion, secondsOf(request), host);
    return withWarnings(done, survivorsIn(done, host));
  } catch (error) {
    if (error instanceof NotStopped) return stopAndDelete(request, host);
    throw error;
  }
}

async function awaitStops(deletion: Deletion, seconds: number, host: LiveHost): Promise<void> {
  const failure = (code: "QUORATE_UNSAFE" | "QUORATE_TIMEOUT", text: string): QuorateError => {
    const message = `the deletion is stored, but ${text}. See \`quorate status\``;
    return new QuorateError(code, message, failedAs("failed-wait"));
  };
  let why = "the cluster does not answer";
  const hasStopped = async (): Promise<boolean> => {
    const stop = unfinishedStop(deletion, await observe(host));
    if (stop === null) return true;
    if (stop.isFinal) throw failure("QUORATE_UNSAFE", stop.why);
    ({ why } = stop);
    return false;
  };
  if (!(await pollLive(host.live, host.live.nowMs() + seconds * 1_000, hasStopped)))
    throw failure("QUORATE_TIMEOUT", `after ${seconds} s, ${why}`);
}

async function stopAndDelete(request: ChangeRequest, host: LiveHost): Promise<Performed> {
  // The first attempt validates the change, so that a mistake leaves nothing disabled
  const first = await deleteIfStopped(request, host, null);
  if (!(first instanceof NotStopped)) return withWarnings(first, survivorsIn(first, host));
  const { deletion, prepared } = first;
  let lastRunning = host.factsOf(prepared.before);
  const seconds = secondsOf(request);
  const written: WrittenPair[] = [];
  let hasDisabled = false;
  let why = "the cluster does not answer";
  const hasStopped = async (): Promise<boolean> => {
    const seen = await observe(host);
    const step = deletionStep(deletion, { ...seen, hasDisabled });
    if (step.kind === "delete") return true;
    if (step.kind === "refuse") throw notDeleted("QUORATE_UNSAFE", step.why, deletion);
    if (step.kind === "disable") {
      const routine = { intents: step.intents, refuses: "unchecked", dryRun: false } as const;
      written.push(...(await performAtOnce(routine, conditionalHost(host))).pairs);
      lastRunning = seen.facts;
      hasDisabled = true;
      return hasStopped();
    }
    // A resource that was disabled from the start must not be disabled again after an enable
    hasDisabled = true;
    ({ why } = step);
    return false;
  };
  const endMs = host.live.nowMs() + seconds * 1_000;
  while (await pollLive(host.live, endMs, hasStopped)) {
    // The members of a deleted clone remain, and start again
    const intents = [
      ...undoIntents(written, { leavesParent: true }),
      ...request.intents,
      ...survivorsOf(prepared.before.root, prepared.root, lastRunning).intents,
    ];
    const done = await deleteIfStopped({ ...request, intents }, host, {
      deletion,
      hasDisabled,
    }).catch((error: unknown) => {
      if (isQuorateError(error) && error.code === "QUORATE_CIB_STALE") return first;
      throw error;
    });
    if (!(done instanceof NotStopped))
      return withWarnings(done, survivorsOf(done.before.root, done.root, lastRunning));
    if ([...done.deletion.keys()].some((id) => !deletion.has(id)))
      throw notDeleted("QUORATE_UNSAFE", "more resources would have to stop now", deletion);
    why = "other clients keep modifying the CIB";
    if (host.live.nowMs() >= endMs) break;
  }
  throw notDeleted("QUORATE_TIMEOUT", `after ${seconds} s, ${why}`, deletion);
}

/**
 * Judges the very CIB that the change replaces, so a concurrent enable or cleanup is never missed.
 */
async function deleteIfStopped(
  request: ChangeRequest,
  host: LiveHost,
  earlier: { readonly deletion: Deletion; readonly hasDisabled: boolean } | null,
): Promise<Performed | NotStopped> {
  const requireStopped = async (prepared: Prepared): Promise<void> => {
    const { before, root } = prepared;
    const found = deletionOf(before.root, root, host.factsOf(before));
    const deletion = new Map([...(found ?? []), ...(earlier?.deletion ?? [])]);
    if (deletion.size === 0) return;
    const seen = { ...(await observe(host, before)), hasDisabled: earlier?.hasDisabled ?? false };
    if (deletionStep(deletion, seen).kind === "delete") return;
    await host.live.authorize(prepared);
    throw new NotStopped(deletion, prepared);
  };
  return performAtOnce(request, host, requireStopped).catch((error: unknown) => {
    if (error instanceof NotStopped) return error;
    throw error;
  });
}

async function observe(host: LiveHost, given?: Cib): Promise<Observation> {
  const cib = given ?? (await host.read(LATEST));
  return { cib, facts: host.factsOf(cib), work: await host.live.work() };
}

function secondsOf({ intents }: ChangeRequest): number {
  const limits = intents
    .filter(stopsFirst)
    .map((one) =>
      stopWaitSeconds(
        one.kind === "delete" || one.kind === "apply" ? one.waitSeconds : STATEMENT_SECONDS,
      ),
    );
  return Math.max(0, ...limits);
}

function notDeleted(
  code: "QUORATE_UNSAFE" | "QUORATE_TIMEOUT",
  why: string,
  deletion: Deletion,
): QuorateError {
  return new QuorateError(
    code,
    `nothing was deleted: ${why}. Disabled for the deletion: ${[...deletion.keys()].join(", ")}. ` +
      "Delete again to continue, or undo that with `quorate resource enable`. " +
      "`quorate resource delete --no-stop` does not wait",
    failedAs("failed-wait"),
  );
}
