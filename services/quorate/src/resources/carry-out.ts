/**
 * Moves a resource: sets the constraint, waits until it has done its work, and removes it again.
 */
import {
  type Cib,
  type CibOperation,
  type MoveWish,
  type XmlElement,
  applyOperation,
  endOfMove,
  findById,
  moveConstraint,
  moveId,
  moveOperations,
  nodeOfMove,
  putConstraint,
  removeConstraints,
} from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { type Cli, CommandFailure, EXIT, fetchCib, lookUntil } from "@quorate/cli";
import { localMomentText } from "@quorate/terminal";
import { placeOfMove } from "@quorate/status-view";
import { QuorateError, isQuorateError } from "@quorate/core";
import {
  type MoveOutlook,
  explainResource,
  explanationLines,
  moveOutlook,
} from "@quorate/scheduler";

export interface Move {
  readonly cli: Cli;
  readonly client: QuorateClient;
  readonly wish: MoveWish;
}

/** Sets the constraint and leaves it. */
export async function keepThere(move: Move, cib: Cib): Promise<number> {
  const { cli, wish } = move;
  const { resource, node, kind, endMs } = wish;
  await send(move, moveOperations(cib.root, wish, cli.environment.wallMs()));
  const now = kind === "ban" ? `avoids ${node}` : `prefers ${node}`;
  const until = endMs === null ? "" : ` until ${endText(move)}`;
  const how = `Let it go where it wants again with: quorate resource clear ${resource}`;
  cli.printText(`${resource} now ${now}${until}. ${how}`);
  return EXIT.ok;
}

/**
 * The constraint has its end from the start: whatever becomes of this command, nothing stays for
 * good. It is removed when the resource is where it was sent and stays there, or cannot come there.
 */
export async function moveAndWait(move: Move, cib: Cib, seconds: number): Promise<number> {
  const { cli, client, wish } = move;
  const { environment } = cli;
  const operations = moveOperations(cib.root, wish, environment.wallMs());
  const wished = operations.reduce(changed, cib);
  const { kind } = moveOutlook(wished, environment.wallMs(), wish);
  if (kind === "refused") {
    const why = whyNot(wished, move);
    if (wish.kind === "ban") throw new CommandFailure(EXIT.error, `${why}\nNothing was changed`);
    // Scripts move first, and end the standby of the node afterwards
    await send(move, operations);
    cli.printText(`Not yet: ${why}\n${leftText(move)}`);
    if (seconds === 0) return EXIT.ok;
    const [reason = ""] = why.split("\n");
    throw new CommandFailure(EXIT.error, `${reason} With --no-wait this is no error`);
  }
  const stop = new AbortController();
  const forget = environment.onInterrupt(() => stop.abort());
  let isSet = false;
  try {
    await send(move, operations.slice(0, 1));
    isSet = true;
    await send(move, operations.slice(1));
    const isAwaited = seconds > 0 && kind !== "disabled";
    if (!isAwaited) return leave(move, kind);
    const patience = { seconds, signal: stop.signal };
    const found = await lookUntil(watchOf(move), patience);
    if (found !== null) return await finish(move, found);
    if (stop.signal.aborted) {
      const still = `${wish.resource} may still be on its way ${directionOf(wish)}`;
      environment.writeError(`quorate: interrupted: ${still}.\n${leftText(move)}\n`);
      return EXIT.interrupted;
    }
    const why = whyNot(await fetchCib(client), move);
    const late = `not done after ${seconds} s, and still being tried. ${why}`;
    throw new CommandFailure(EXIT.timeout, `${late}\n${leftText(move)}`);
  } catch (error) {
    const isRefused = isQuorateError(error) && error.code === "QUORATE_FORBIDDEN" && !isSet;
    if (isQuorateError(error) && !isRefused)
      environment.writeError(`quorate: ${doubtText(move)}\n`);
    throw error;
  } finally {
    forget();
  }
}

async function send({ cli, client }: Move, operations: readonly CibOperation[]): Promise<void> {
  for (const operation of operations) await client.cibApply(operation, cli.environment.user);
}

function changed(cib: Cib, operation: CibOperation): Cib {
  const result = applyOperation(cib, operation);
  if (result.ok) return result.value;
  const { code, issues } = result.error;
  throw new QuorateError(code, issues.map(({ message }) => message).join("; "));
}

/** The constraint does its work without this command. */
function leave(move: Move, kind: MoveOutlook["kind"]): number {
  const { cli, wish } = move;
  const { resource } = wish;
  const goes = `it goes ${directionOf(wish)}`;
  const isOff = `${resource} is disabled. When it is enabled before ${endText(move)}, ${goes}:`;
  if (kind === "disabled") cli.printText(`${isOff}\n  quorate resource enable ${resource}`);
  else cli.printText(`${resource} was not waited for: ${goes}.\n${leftText(move)}`);
  return EXIT.ok;
}

interface Found {
  readonly cib: Cib;
  readonly outlook: MoveOutlook;
}

/** Looks once; null while it is on its way, which a terminal is told. */
function watchOf({ cli, client, wish }: Move): () => Promise<Found | null> {
  let told = "";
  return async () => {
    const cib = await fetchCib(client);
    const outlook = moveOutlook(cib, cli.environment.wallMs(), wish);
    if (outlook.kind !== "coming") return { cib, outlook };
    const { progress } = outlook;
    if (cli.environment.isTerminal && progress !== told) {
      cli.printText(`${wish.resource} is ${progress}`);
    }
    told = progress;
    return null;
  };
}

async function finish(move: Move, { cib, outlook }: Found): Promise<number> {
  const { cli, wish } = move;
  const { resource, role } = wish;
  const places = outlook.places.join(", ");
  const runs = `${resource} ${role === "Promoted" ? "is promoted" : "runs"}`;
  if (!isOurs(findById(cib.root, moveId(wish)), wish)) {
    const other = "somebody else has moved it or cleared the move meanwhile";
    const now = places === "" ? "is to run nowhere" : `has its place on ${places}`;
    const text = `${resource} ${now}: ${other}`;
    if (outlook.kind !== "there") throw new CommandFailure(EXIT.error, text);
    cli.printText(text);
    return EXIT.ok;
  }
  const removal = removeConstraints([moveId(wish)]);
  if (outlook.kind !== "there") {
    await remove(move, removal);
    throw new CommandFailure(EXIT.error, `${whyNot(cib, move)}\nNothing is left of the move`);
  }
  const later = moveOutlook(changed(cib, removal), cli.environment.wallMs(), wish);
  if (later.kind === "there") {
    await remove(move, removal);
    cli.printText(`${runs} on ${places}, and stays there`);
    return EXIT.ok;
  }
  const back = later.places.join(", ");
  if (back === "") {
    // It would be stopped in the midst of its work when the time is over
    const lasting = { ...move, wish: { ...wish, endMs: null } };
    await send(lasting, [putConstraint(cib.root, moveConstraint(lasting.wish))]);
    const why = "Without the constraint of the move no node may run it";
    cli.printText(`${runs} on ${places}. ${why}, so that stays.\n${leftText(lasting)}`);
    return EXIT.ok;
  }
  const why = `Its stickiness is too low: it would go back to ${back} at once`;
  cli.printText(`${runs} on ${places}. ${why}.\n${leftText(move)}`);
  return EXIT.ok;
}

/** Somebody may have cleared it since it was looked at. */
async function remove(move: Move, removal: CibOperation): Promise<void> {
  await send(move, [removal]).catch((error: unknown) => {
    if (!isQuorateError(error) || error.code !== "QUORATE_NOT_FOUND") throw error;
  });
}

/** Whoever moved the resource meanwhile wrote another one under the same id. */
function isOurs(constraint: XmlElement | null, { node, endMs }: MoveWish): boolean {
  return constraint !== null && nodeOfMove(constraint) === node && endOfMove(constraint) === endMs;
}

/** What `quorate why` says first, and how to hear the rest. */
function whyNot(cib: Cib, { cli, wish }: Move): string {
  const { resource, kind, node } = wish;
  const question = { resource, node: kind === "ban" ? null : node, trialsMax: 0 };
  const explained = explainResource(cib, cli.environment.wallMs(), question);
  const [why = ""] = explained.ok ? explanationLines(explained.value) : [explained.error];
  const more = `quorate why ${resource}${kind === "ban" ? "" : ` --node ${node}`}`;
  return `${why}.\nMore about it: ${more}`;
}

function directionOf({ kind, node }: MoveWish): string {
  return kind === "ban" ? `away from ${node}` : `to ${node}`;
}

function endText({ cli, wish: { endMs } }: Move): string {
  if (endMs === null) return "it is cleared";
  return localMomentText(endMs, cli.environment.wallMs());
}

/** What stays in the CIB, until when, and how to end it sooner. */
function leftText(move: Move): string {
  const { resource, role, endMs } = move.wish;
  const place = placeOfMove({ ...move.wish, isPromotedOnly: role === "Promoted" });
  const how = endMs === null ? "To end that" : "To end that sooner";
  return `It is kept ${place} until ${endText(move)}. ${how}:\n  quorate resource clear ${resource}`;
}

/** After an error nobody knows whether the constraint was written or removed. */
function doubtText(move: Move): string {
  const { resource } = move.wish;
  const end = endText(move);
  return `the constraint of the move may be left, until ${end}: quorate resource clear ${resource}`;
}
