/**
 * Performs a resource move: sets the constraint, waits for the move, and removes the constraint.
 */
import {
  type Cib,
  type MoveSpec,
  type XmlElement,
  endOfMove,
  findById,
  makeCib,
  moveId,
  nodeOfMove,
} from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type PollOptions,
  fetchCib,
  pollUntil,
  writeWarnings,
} from "@quorate/cli";
import { localMomentText } from "@quorate/terminal";
import { placeOfMove } from "@quorate/status-view";
import { isQuorateError } from "@quorate/core";
import { blocksWork, decisionFindings } from "@quorate/health";
import {
  type Decision,
  type MoveOutlook,
  afterDrbdResync,
  moveOutlook,
  nodesOf,
  placementsOf,
} from "@quorate/scheduler";
import {
  Draft,
  type Intent,
  type MoveIntent,
  promotionScores,
  promotionVeto,
  undoMoveIntent,
} from "@quorate/operations";
import { planTransition, explainWithHolds, unmovedText } from "@quorate/policy-engine";
import { configuredId } from "@quorate/replica";
import { dcWorkOf, factsOf, planIntents } from "../../targets/local-host.ts";
import { checkTargets, warnOfUnfitTarget } from "../../targets/move-targets.ts";
import { performRoutine } from "../../targets/perform-intents.ts";
import { hasNode } from "../../targets/planned-by-command.ts";
import { unacceptedBlockers } from "../status/wait-blockers.ts";
import { awaitIdleGuests, hasDeclined, isAnyBusy } from "./await-idle-guests.ts";
import { awaitCurrentCopies, warnOfLaterSwitchover } from "./await-current-copies.ts";
import {
  type MigrationOutcome,
  failedMigrationsText,
  migrationOutcomes,
  movedGuests,
  pausedMigrationsText,
} from "./migration-outcome.ts";
import { refuseUnsafeStop } from "./refuse-unsafe-stop.ts";
import { ScoreSettling } from "./score-settling.ts";

interface Move {
  readonly cli: Cli;
  readonly client: QuorateClient;
  readonly request: MoveSpec;
}

interface AwaitedMove extends Move {
  readonly migrationsIn: (cib: Cib) => readonly MigrationOutcome[];
}

const UNFIT_ADVICE =
  "Nothing was changed. Repair that copy, or use --force to risk an outage or lost data";
const LATE_SCORE_NOTE = "A copy that has just started may have to wait for the next monitor";

/** Implements `--keep`: sets the move constraint and returns without waiting for the move. */
export async function moveAndKeep(
  cli: Cli,
  intent: MoveIntent,
  { force }: { readonly force: boolean },
): Promise<number> {
  if (intent.kind === "move") await warnOfUnfitTarget(cli, await cli.client(), intent);
  const refusesOutages = !force && (intent.kind === "ban" || intent.node === null);
  const request = (await performRoutine(cli, [intent], { refusesOutages })).moves[0]!;
  const move = { cli, client: await cli.client(), request };
  const { resource, node, kind, endMs } = request;
  const now = kind === "ban" ? `avoids ${node}` : `prefers ${node}`;
  const until = endMs === null ? "" : ` until ${endText(move)}`;
  const how = `To undo: quorate resource clear ${resource}`;
  cli.printText(`${resource} now ${now}${until}. ${how}`);
  return EXIT.ok;
}

/**
 * Sets the move constraint and waits for the resource to move. The constraint has an expiry time,
 * so an interrupted command leaves nothing permanent. The constraint is removed early if the
 * resource cannot move, or if the resource has moved and would stay on the new node without the
 * constraint.
 */
export async function moveAndWait(
  cli: Cli,
  intent: MoveIntent,
  { seconds, force }: { readonly seconds: number; readonly force: boolean },
): Promise<number> {
  const { environment } = cli;
  const client = await cli.client();
  const before = await awaitIdleGuests(cli, intent, seconds);
  const planned = planIntents(cli, before, [intent]);
  const [request, withConstraint] = [planned.moves[0]!, makeCib(planned.root)];
  const decision = planTransition(withConstraint, environment.wallMs(), "none");
  const actions = addedActions(
    decision,
    planTransition(before, environment.wallMs(), "none"),
    request,
  );
  const guests = movedGuests(before, actions);
  const migrationsIn: AwaitedMove["migrationsIn"] = (after) =>
    migrationOutcomes(guests, { before, after, nowMs: environment.wallMs() });
  const move = { cli, client, request, migrationsIn };
  if (seconds > 0 && !force) refuseIfVetoed(move, withConstraint);
  const { kind } = outlookOf(move, withConstraint);
  if (seconds > 0 && kind !== "there" && isHeld(withConstraint, move))
    throw new CommandFailure(EXIT.error, `${whyNot(withConstraint, move)}\nNothing was changed`);
  if (kind === "refused") {
    const why = whyNot(withConstraint, move);
    if (request.kind === "ban") throw new CommandFailure(EXIT.error, `${why}\nNothing was changed`);
    if (seconds > 0 && !force) {
      // DRBD's ban must not turn a move to its stale copy into one that happens later, unchecked
      const later = planTransition(afterDrbdResync(withConstraint), environment.wallMs(), "none");
      await awaitCurrentCopies(cli, later, { seconds: 0, advice: UNFIT_ADVICE });
    }
    // Set the constraint although the resource cannot move yet. Scripts often request the move
    // first, and then take the node out of standby
    warnOfLaterSwitchover(cli, withConstraint);
    await send(move);
    cli.printText(`Cannot move yet: ${why}\n${remainingConstraintText(move)}`);
    if (seconds === 0) return EXIT.ok;
    const [reason = ""] = why.split("\n");
    throw new CommandFailure(EXIT.error, `${reason} Use --no-wait to treat this as success`);
  }
  if (seconds > 0 && !force) {
    await refuseUnsafeStop(cli, decision);
    await awaitCurrentCopies(cli, decision, { seconds, advice: UNFIT_ADVICE });
  }
  const arrivals = actions.flatMap(({ resource, from, to }) =>
    to === null || to === from ? [] : { resource: configuredId(resource), node: to },
  );
  await checkTargets(cli, arrivals, { refuses: seconds > 0 && !force && guests.length > 0 });
  const stop = new AbortController();
  const forget = environment.onInterrupt(() => stop.abort());
  let isSet = false;
  try {
    await send(move);
    isSet = true;
    const isAwaited = seconds > 0 && kind !== "disabled";
    if (!isAwaited) return leave(move, kind);
    const primary = switchedResource(move, withConstraint);
    const found = await awaitMove(move, primary, { seconds, signal: stop.signal });
    if (found !== null) return await finishMigrations(move, found);
    if (stop.signal.aborted) {
      const still = `${request.resource} may still be moving ${directionOf(request)}`;
      environment.writeError(`quorate: interrupted: ${still}.\n${remainingConstraintText(move)}\n`);
      return EXIT.interrupted;
    }
    const cib = await fetchCib(client);
    const failure = failedMigrationsText(migrationsIn(cib));
    const why = failure === null ? whyNot(cib, move) : `Meanwhile, ${failure}`;
    const late = `the move is still in progress after ${seconds} s. ${why}`;
    throw new CommandFailure(EXIT.timeout, `${late}\n${remainingConstraintText(move)}`);
  } catch (error) {
    const isRefused = isQuorateError(error) && error.code === "QUORATE_FORBIDDEN" && !isSet;
    if (isQuorateError(error) && !isRefused)
      environment.writeError(`quorate: ${unknownOutcomeText(move)}\n`);
    throw error;
  } finally {
    forget();
  }
}

/** Leaves out the actions that the cluster has planned for other resources anyway. */
function addedActions(
  withMove: Decision,
  without: Decision,
  request: MoveSpec,
): Decision["actions"] {
  const planned = new Map(without.actions.map(({ resource, to }) => [resource, to]));
  return withMove.actions.filter(
    ({ resource, to }) => resource === request.resource || planned.get(resource) !== to,
  );
}

/**
 * A preference outweighs the agent's score. A ban does not, so the scheduler refuses that itself.
 */
function refuseIfVetoed({ cli, request }: Move, cib: Cib): void {
  if (request.kind === "ban") return;
  const veto = promotionVeto(new Draft(cib.root), request, factsOf(cli, cib));
  if (veto === null) return;
  throw new CommandFailure(EXIT.unsafe, `${veto}. ${LATE_SCORE_NOTE}. ${UNFIT_ADVICE}`);
}

async function send({ cli, request: { kind, ...request } }: Move): Promise<void> {
  await performRoutine(cli, [{ kind: kind === "ban" ? kind : "move", ...request }]);
}

/**
 * Prints that the move will happen only after this command has exited, because the resource is
 * disabled or the command does not wait.
 */
function leave(move: Move, kind: MoveOutlook["kind"]): number {
  const { cli, request } = move;
  const { resource } = request;
  const goes = `it will move ${directionOf(request)}`;
  const isOff = `${resource} is disabled. If you enable it before ${endText(move)}, ${goes}:`;
  if (kind === "disabled") cli.printText(`${isOff}\n  quorate resource enable ${resource}`);
  else cli.printText(`Not waiting for ${resource}: ${goes}.\n${remainingConstraintText(move)}`);
  return EXIT.ok;
}

function outlookOf({ cli, request }: Pick<Move, "cli" | "request">, cib: Cib): MoveOutlook {
  return moveOutlook(planTransition(cib, cli.environment.wallMs(), "acted"), request);
}

interface Found {
  readonly cib: Cib;
  readonly outlook: MoveOutlook;
}

/** Returns the primitive that the move promotes, also through a colocation, or else the moved one. */
function switchedResource({ cli, request }: Move, cib: Cib): string {
  if (request.role === "Promoted") return request.resource;
  const { state, assignments } = planTransition(cib, cli.environment.wallMs(), "all");
  const next = new Set(assignments.flatMap((one) => (one.role === "Promoted" ? one.resource : [])));
  const promoted = state.resources.find(({ id, role }) => role !== "Promoted" && next.has(id));
  return promoted?.configId ?? request.resource;
}

/**
 * Waits for the move, and then for a primary's scores and a promotable standby. Returns null if
 * interrupted or unfinished.
 */
async function awaitMove(
  move: AwaitedMove,
  primary: string,
  options: PollOptions,
): Promise<Found | null> {
  const { cli, client, request } = move;
  const poll = movePoller(move);
  let settling: ScoreSettling | null = null;
  let found = null as Found | null;
  let isWaiting = false;
  const settled = await pollUntil(async () => {
    found = await poll();
    if (found?.outlook.kind !== "there" || !hasNode(client)) return found;
    const { cib, outlook } = found;
    if (!isOurs(findById(cib.root, moveId(request)), request)) return found;
    const scores = promotionScores(new Draft(cib.root), primary, factsOf(cli, cib));
    if (scores === null) return found;
    if (settling === null && cli.environment.isTerminal)
      cli.printText(
        `Promoted on ${outlook.places.join(", ")}. Waiting for the promotion scores to settle`,
      );
    settling ??= new ScoreSettling();
    const work = await dcWorkOf(client);
    const isBusy = scores.primitives.some((id) => work?.resources.includes(id));
    if (!settling.isSettled(scores, { nowMs: performance.now(), isBusy })) return null;
    const lack = await whyNoStandby(move, primary, cib);
    if (lack !== null && !isWaiting) cli.printText(`Waiting for a promotable standby: ${lack}`);
    isWaiting = lack !== null;
    return isWaiting ? null : found;
  }, options);
  const { cib, outlook } = found ?? {};
  const lack =
    settled === null && outlook?.kind === "there" ? await whyNoStandby(move, primary, cib!) : null;
  if (lack !== null) cli.printText(`Warning: a failover would find no promotable standby: ${lack}`);
  // If only the scores have outlasted the wait, the move has succeeded, and the latest ones decide
  return options.signal?.aborted === true ? settled : found;
}

/** Returns null if a standby can be promoted, none is meant to be, or their state is accepted. */
export async function whyNoStandby(
  { cli, client }: Pick<Move, "cli" | "client">,
  primary: string,
  cib: Cib,
): Promise<string | null> {
  const nowMs = cli.environment.wallMs();
  const decision = planTransition(cib, nowMs, "none");
  const [top, placement] =
    [...placementsOf(decision)].find(
      ([id, { primitives }]) => id === primary || primitives.has(primary),
    ) ?? [];
  const unfit = decisionFindings(decision).filter((one) => one.resource === top && blocksWork(one));
  if (unfit.length === 0 || unfit.length + placement!.promotedOn.length < nodesOf(placement!).size)
    return null;
  const blockers = await unacceptedBlockers(client, decision, nowMs);
  return blockers.find(({ resource }) => resource === top)?.summary ?? null;
}

/**
 * Returns a poll function that returns null while the move is in progress. On a terminal, the
 * function also prints the progress.
 */
function movePoller({
  cli,
  client,
  request,
  migrationsIn,
}: AwaitedMove): () => Promise<Found | null> {
  let printed = "";
  return async () => {
    const cib = await fetchCib(client);
    const outlook = outlookOf({ cli, request }, cib);
    const migrations = migrationsIn(cib);
    const guests = migrations.map(({ guest }) => guest);
    const hasFailed = migrations.some(({ failure }) => failure !== null);
    // Only the DC knows whether it is still migrating a guest, or looking for it after a failure
    const isOver = outlook.kind !== "coming" || hasFailed;
    if (isOver && guests.length === 0) return { cib, outlook };
    if (isOver) {
      if (await isAnyBusy(client, guests)) return null;
      const latest = await fetchCib(client, { latest: true });
      const found = { cib: latest, outlook: outlookOf({ cli, request }, latest) };
      return hasFailed || found.outlook.kind !== "coming" ? found : null;
    }
    // The CIB does not show the pause after a failed migration
    const mayPause = migrations.some(({ earlierFailure }) => earlierFailure !== null);
    if (mayPause && (await hasDeclined(client, guests, cib))) return { cib, outlook };
    const progress = guests.includes(request.resource)
      ? `moving to ${outlook.places.join(", ")}`
      : outlook.progress;
    if (cli.environment.isTerminal && progress !== printed) {
      cli.printText(`${request.resource} is ${progress}`);
    }
    printed = progress;
    return null;
  };
}

/** A failed migration fails the move, even if the resource has reached its target another way. */
async function finishMigrations(move: AwaitedMove, found: Found): Promise<number> {
  const { cli, request, migrationsIn } = move;
  const migrations = migrationsIn(found.cib);
  const restarted = migrations.filter(({ wasRestarted }) => wasRestarted);
  if (restarted.length > 0) cli.note({ restarted: restarted.map(({ guest }) => guest) });
  writeWarnings(
    cli,
    restarted.flatMap(({ failure, location }) => (failure === null ? location : [])),
  );
  const failure =
    failedMigrationsText(migrations) ??
    (found.outlook.kind === "coming" ? pausedMigrationsText(migrations) : null);
  if (failure === null) return finish(move, found);
  if (found.outlook.kind === "there") await finish(move, found);
  else if (isOurs(findById(found.cib.root, moveId(request)), request)) {
    await remove(cli, undoMoveIntent(request));
    throw new CommandFailure(EXIT.error, `${failure}\nThe move constraint was removed`);
  }
  throw new CommandFailure(EXIT.error, failure);
}

async function finish(move: Move, { cib, outlook }: Found): Promise<number> {
  const { cli, request } = move;
  const { resource, role } = request;
  const places = outlook.places.join(", ");
  const runs = `${resource} ${role === "Promoted" ? "is promoted" : "runs"}`;
  if (!isOurs(findById(cib.root, moveId(request)), request)) {
    const other = "another user changed or cleared the move";
    const now = places === "" ? "is not assigned to any node" : `is assigned to ${places}`;
    const text = `${resource} ${now}: ${other}`;
    if (outlook.kind !== "there") throw new CommandFailure(EXIT.error, text);
    cli.printText(text);
    return EXIT.ok;
  }
  const removal = undoMoveIntent(request);
  if (outlook.kind !== "there") {
    await remove(cli, removal);
    throw new CommandFailure(EXIT.error, `${whyNot(cib, move)}\nThe move constraint was removed`);
  }
  const cleared = makeCib(planIntents(cli, cib, [removal]).root);
  const later = outlookOf(move, cleared);
  if (later.kind === "there") {
    await remove(cli, removal);
    cli.printText(`${runs} on ${places}, and stays there`);
    return EXIT.ok;
  }
  const back = later.places.join(", ");
  if (back === "") {
    // Make the constraint permanent. Otherwise the resource would be stopped when the constraint
    // expires
    const lasting = { ...move, request: { ...request, endMs: null } };
    await send(lasting);
    const why = "No node may run it without the move constraint";
    cli.printText(
      `${runs} on ${places}. ${why}, so the constraint is ` +
        `kept.\n${remainingConstraintText(lasting)}`,
    );
    return EXIT.ok;
  }
  const why = `Its stickiness is too low, so it would move straight back to ${back}`;
  cli.printText(`${runs} on ${places}. ${why}.\n${remainingConstraintText(move)}`);
  return EXIT.ok;
}

/**
 * Removes the move constraint. Ignores a "not found" error, because another user may have cleared
 * the constraint since the last poll.
 */
async function remove(cli: Cli, removal: Intent): Promise<void> {
  await performRoutine(cli, [removal]).catch((error: unknown) => {
    const code =
      error instanceof CommandFailure ? error.errorCode : isQuorateError(error) && error.code;
    if (code !== "QUORATE_NOT_FOUND") throw error;
  });
}

/**
 * True if `constraint` is still the constraint that this command set. A later move of the same
 * resource may have replaced it with a different constraint that has the same id.
 */
function isOurs(constraint: XmlElement | null, { node, endMs }: MoveSpec): boolean {
  return constraint !== null && nodeOfMove(constraint) === node && endOfMove(constraint) === endMs;
}

/**
 * Explains why the resource cannot move. Returns the first line of the `quorate why` output, and
 * the command that prints the full explanation.
 */
function whyNot(cib: Cib, { cli, request }: Move): string {
  return unmovedText(cib, cli.environment.wallMs(), request);
}

function isHeld(cib: Cib, { cli, request: { resource } }: Move): boolean {
  const question = { resource, node: null, trialsMax: 0 };
  const explained = explainWithHolds(cib, cli.environment.wallMs(), question);
  if (!explained.ok) return false;
  const { holds = [], now } = explained.value;
  const own = new Set(now.map((one) => configuredId(one.resource)));
  return holds.some((one) => own.has(configuredId(one.resource)));
}

function directionOf({ kind, node }: MoveSpec): string {
  return kind === "ban" ? `away from ${node}` : `to ${node}`;
}

function endText({ cli, request: { endMs } }: Move): string {
  if (endMs === null) return "it is cleared";
  return localMomentText(endMs, cli.environment.wallMs());
}

/**
 * Describes the move constraint that remains in the CIB: when the constraint expires, and how to
 * clear it.
 */
function remainingConstraintText(move: Move): string {
  const { resource, role, endMs } = move.request;
  const place = placeOfMove({ ...move.request, isPromotedOnly: role === "Promoted" });
  const how = endMs === null ? "To end that" : "To end that sooner";
  return (
    `It is kept ${place} until ${endText(move)}. ${how}:\n  ` + `quorate resource clear ${resource}`
  );
}

/**
 * Returns the message for an error after which it is unknown whether the constraint was written or
 * removed.
 */
function unknownOutcomeText(move: Move): string {
  const { resource } = move.request;
  const end = endText(move);
  return (
    `the move constraint may remain until ${end}. To remove it: ` +
    `quorate resource clear ${resource}`
  );
}
