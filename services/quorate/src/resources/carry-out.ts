/**
 * Performs a resource move: sets the constraint, waits for the move, and removes the constraint.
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
import { type Cli, CommandFailure, EXIT, fetchCib, pollUntil } from "@quorate/cli";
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

/** Sets the constraint and returns without waiting (`--keep`). */
export async function keepThere(move: Move, cib: Cib): Promise<number> {
  const { cli, wish } = move;
  const { resource, node, kind, endMs } = wish;
  await send(move, moveOperations(cib.root, wish, cli.environment.wallMs()));
  const now = kind === "ban" ? `avoids ${node}` : `prefers ${node}`;
  const until = endMs === null ? "" : ` until ${endText(move)}`;
  const how = `To undo: quorate resource clear ${resource}`;
  cli.printText(`${resource} now ${now}${until}. ${how}`);
  return EXIT.ok;
}

/**
 * The constraint is created with an expiry, so an interrupted command leaves nothing permanent. It
 * is removed early if the resource arrives and would stay without it, or cannot arrive.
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
    // Set the constraint anyway: scripts often move first, then take the node out of standby
    await send(move, operations);
    cli.printText(`Cannot move yet: ${why}\n${leftText(move)}`);
    if (seconds === 0) return EXIT.ok;
    const [reason = ""] = why.split("\n");
    throw new CommandFailure(EXIT.error, `${reason} Use --no-wait to treat this as success`);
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
    const found = await pollUntil(watchOf(move), patience);
    if (found !== null) return await finish(move, found);
    if (stop.signal.aborted) {
      const still = `${wish.resource} may still be moving ${directionOf(wish)}`;
      environment.writeError(`quorate: interrupted: ${still}.\n${leftText(move)}\n`);
      return EXIT.interrupted;
    }
    const why = whyNot(await fetchCib(client), move);
    const late = `the move is still in progress after ${seconds} s. ${why}`;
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

/** Reports that the move will happen after this command exits. */
function leave(move: Move, kind: MoveOutlook["kind"]): number {
  const { cli, wish } = move;
  const { resource } = wish;
  const goes = `it will move ${directionOf(wish)}`;
  const isOff = `${resource} is disabled. If you enable it before ${endText(move)}, ${goes}:`;
  if (kind === "disabled") cli.printText(`${isOff}\n  quorate resource enable ${resource}`);
  else cli.printText(`Not waiting for ${resource}: ${goes}.\n${leftText(move)}`);
  return EXIT.ok;
}

interface Found {
  readonly cib: Cib;
  readonly outlook: MoveOutlook;
}

/** Returns a poll function that yields null during the move, and prints progress on a terminal. */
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
    const other = "another user changed or cleared the move";
    const now = places === "" ? "is not assigned to any node" : `is assigned to ${places}`;
    const text = `${resource} ${now}: ${other}`;
    if (outlook.kind !== "there") throw new CommandFailure(EXIT.error, text);
    cli.printText(text);
    return EXIT.ok;
  }
  const removal = removeConstraints([moveId(wish)]);
  if (outlook.kind !== "there") {
    await remove(move, removal);
    throw new CommandFailure(EXIT.error, `${whyNot(cib, move)}\nThe move constraint was removed`);
  }
  const later = moveOutlook(changed(cib, removal), cli.environment.wallMs(), wish);
  if (later.kind === "there") {
    await remove(move, removal);
    cli.printText(`${runs} on ${places}, and stays there`);
    return EXIT.ok;
  }
  const back = later.places.join(", ");
  if (back === "") {
    // Make the constraint permanent, or the resource would be stopped when it expires
    const lasting = { ...move, wish: { ...wish, endMs: null } };
    await send(lasting, [putConstraint(cib.root, moveConstraint(lasting.wish))]);
    const why = "No node may run it without the move constraint";
    cli.printText(`${runs} on ${places}. ${why}, so the constraint is kept.\n${leftText(lasting)}`);
    return EXIT.ok;
  }
  const why = `Its stickiness is too low, so it would move straight back to ${back}`;
  cli.printText(`${runs} on ${places}. ${why}.\n${leftText(move)}`);
  return EXIT.ok;
}

/**
 * Ignores "not found", because another user may have cleared the constraint since the last poll.
 */
async function remove(move: Move, removal: CibOperation): Promise<void> {
  await send(move, [removal]).catch((error: unknown) => {
    if (!isQuorateError(error) || error.code !== "QUORATE_NOT_FOUND") throw error;
  });
}

/** False if another move has since replaced the constraint, which has the same id. */
function isOurs(constraint: XmlElement | null, { node, endMs }: MoveWish): boolean {
  return constraint !== null && nodeOfMove(constraint) === node && endOfMove(constraint) === endMs;
}

/** Returns the first line of `quorate why`, and the command that prints the rest. */
function whyNot(cib: Cib, { cli, wish }: Move): string {
  const { resource, kind, node } = wish;
  const question = { resource, node: kind === "ban" ? null : node, trialsMax: 0 };
  const explained = explainResource(cib, cli.environment.wallMs(), question);
  const [why = ""] = explained.ok ? explanationLines(explained.value) : [explained.error];
  const more = `quorate why ${resource}${kind === "ban" ? "" : ` --node ${node}`}`;
  return `${why}.\nFor details: ${more}`;
}

function directionOf({ kind, node }: MoveWish): string {
  return kind === "ban" ? `away from ${node}` : `to ${node}`;
}

function endText({ cli, wish: { endMs } }: Move): string {
  if (endMs === null) return "it is cleared";
  return localMomentText(endMs, cli.environment.wallMs());
}

/** Describes the remaining constraint, its expiry and how to clear it. */
function leftText(move: Move): string {
  const { resource, role, endMs } = move.wish;
  const place = placeOfMove({ ...move.wish, isPromotedOnly: role === "Promoted" });
  const how = endMs === null ? "To end that" : "To end that sooner";
  return `It is kept ${place} until ${endText(move)}. ${how}:\n  quorate resource clear ${resource}`;
}

/** After an error, it is unknown whether the constraint was written or removed. */
function doubtText(move: Move): string {
  const { resource } = move.wish;
  const end = endText(move);
  return `the move constraint may remain until ${end}. To remove it: quorate resource clear ${resource}`;
}
