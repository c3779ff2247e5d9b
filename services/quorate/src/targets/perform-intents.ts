/**
 * Sends intents to the node, which plans, validates and stores them. This file alone decides when
 * the command does that work itself instead.
 */
import { type CibVersion, formatVersion } from "@quorate/cib";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { type Issue, type QuorateErrorCode, isQuorateError } from "@quorate/core";
import {
  type ChangeDetails,
  ChangeRefused,
  type ChangeRequest,
  type Intent,
  Refusal,
  changeFailureOf,
  detailsOf,
  performChange,
  warningOf,
} from "@quorate/operations";
import { type ChangeEffect, predictEffect } from "@quorate/policy-engine";
import { visibleLine } from "@quorate/terminal";
import type { Finding } from "@quorate/health";
import type { Target } from "./cib-target.ts";
import { failureOf, localHost } from "./local-host.ts";
import { warnOfHolds } from "./hold-warnings.ts";

export interface ChangeReport extends ChangeDetails {
  /** Null if nothing was stored. */
  readonly version: CibVersion | null;
  /** One line for each changed object. */
  readonly summary: readonly string[];
  readonly issues: readonly Issue[];
  /** Null unless this is a dry run that changes something in a cluster with online nodes. */
  readonly effect: ChangeEffect | null;
}

/** A node's messages with these codes are the planner's, and need no further advice. */
const REFUSALS: ReadonlySet<QuorateErrorCode> = new Set([
  "QUORATE_USAGE",
  "QUORATE_NOT_FOUND",
  "QUORATE_EXISTS",
  "QUORATE_CIB_INVALID",
]);

interface RoutineOptions extends Pick<ChangeRequest, "refusesDoubleMounts" | "refusesOutages"> {
  /** Default: the cluster. */
  readonly target?: Target;
}

/** Makes a routine change, such as a move, and prints its warnings. */
export async function performRoutine(
  cli: Cli,
  intents: readonly Intent[],
  { target: given, ...refusals }: RoutineOptions = {},
): Promise<ChangeReport & { readonly holds: readonly Finding[] }> {
  const target = given ?? { client: await cli.client(), file: null };
  const request = { intents, refuses: "unchecked", ...refusals, dryRun: false } as const;
  const report = await perform(cli, target, request);
  for (const { message } of report.issues)
    cli.environment.writeError(`warning: ${visibleLine(message)}\n`);
  return { ...report, holds: await warnOfHolds(cli, target.client) };
}

/** @throws CommandFailure, ChangeRefused, StatementsRefused, or the cluster's errors */
export async function perform(
  cli: Cli,
  target: Target,
  request: ChangeRequest,
): Promise<ChangeReport> {
  // The messages about statements cite lines of a text that only the command has
  const hasText = request.intents.some(({ kind }) => kind === "define");
  try {
    const onNode = hasText ? null : await askNode(cli, target, request);
    return onNode ?? (await performHere(cli, target, { ...request, validates: !hasText }));
  } catch (error) {
    if (
      error instanceof Refusal ||
      (isQuorateError(error) && changeFailureOf(error) === "failed-wait")
    )
      throw failureOf(error);
    if (!isQuorateError(error) || error.code !== "QUORATE_CIB_STALE") throw error;
    throw new CommandFailure(EXIT.error, error.message);
  }
}

/** Returns null if there is no node, or it is too busy or unable to plan the change. */
async function askNode(
  cli: Cli,
  { client }: Target,
  request: ChangeRequest,
): Promise<ChangeReport | null> {
  try {
    const answer = await client.perform({ ...request, by: cli.environment.user });
    const { version, summary, warnings, json } = answer;
    if (version !== null) cli.note({ cib: formatVersion(version) });
    const details = JSON.parse(json) as ChangeDetails & Pick<ChangeReport, "effect">;
    return { ...details, version, summary, issues: warnings.map(warningOf) };
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    const { code } = error;
    if (code === "QUORATE_UNSAFE" && changeFailureOf(error) === "refused") throw failureOf(error);
    const isBeyond = code === "QUORATE_OVERLOADED" || changeFailureOf(error) === "beyond-node";
    if (isBeyond) return null;
    throw ChangeRefused.fromRemote(error) ?? (REFUSALS.has(code) ? failureOf(error) : error);
  }
}

async function performHere(
  cli: Cli,
  target: Target,
  { validates, ...request }: ChangeRequest & { readonly validates: boolean },
): Promise<ChangeReport> {
  const done = await performChange(request, localHost(cli, target, { validates }));
  const { before, version, summary, issues, changes } = done;
  const isTried = request.dryRun && changes.length > 0;
  if (isTried) await target.client.cibCheck({ operations: changes, calls: [] });
  const effect = isTried ? predictEffect(before, cli.environment.wallMs(), done) : null;
  return { ...detailsOf(done), version, summary, issues, effect };
}
