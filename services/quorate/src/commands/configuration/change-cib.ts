/** Makes one validated change of the configuration, and prints the result or the dry run. */
import { formatVersion } from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, type OutputAs, writeWarnings } from "@quorate/cli";
import { type Issue, QuorateError } from "@quorate/core";
import type { ReadStatements } from "@quorate/dialects";
import {
  type ChangeMode,
  ChangeRefused,
  FORCE_ADVICE,
  type Intent,
  StatementsRefused,
} from "@quorate/operations";
import { countText, issueLine } from "@quorate/terminal";
import { effectJson, effectLines } from "../../output/render-effect.ts";
import { writeFindings } from "../../output/write-findings.ts";
import type { Target } from "../../targets/cib-target.ts";
import { type ChangeReport, perform } from "../../targets/perform-intents.ts";
import { twoNodeWarnings } from "./two-node-warnings.ts";
import { warnOfHolds } from "../../targets/hold-warnings.ts";

export interface ChangeOptions {
  /** The name of the input, for messages. */
  readonly name: string;
  readonly dryRun: boolean;
  /** The output format of a dry run. Default: text. */
  readonly outputAs?: OutputAs;
  /**
   * Present only for commands such as `resource create`, which reject likely mistakes unless
   * `force` is true. For statements they are warnings, so that existing scripts keep working.
   */
  readonly typed?: { readonly force: boolean };
}

export async function applyStatements(
  cli: Cli,
  target: Target,
  {
    read,
    mode,
    ...options
  }: ChangeOptions & { readonly read: ReadStatements; readonly mode: ChangeMode },
): Promise<number> {
  const { statements, issues } = read;
  writeIssues(cli, issues, options, target);
  if (issues.some(({ severity }) => severity === "error")) throw invalid(options, issues);
  if (statements.length === 0) {
    const message = `${options.name} contains no statements; nothing was changed`;
    throw new CommandFailure(EXIT.badData, message);
  }
  return changeCib(cli, target, { ...options, intents: [{ kind: "define", statements, mode }] });
}

type Change = ChangeOptions & { readonly intents: readonly Intent[] };

/** Prints the findings only if they refuse the change. */
export async function performOrExplain(
  cli: Cli,
  target: Target,
  { intents, ...options }: Change,
): Promise<ChangeReport> {
  const { name, dryRun, typed } = options;
  const refuses = typed?.force === false ? "mistakes" : "nothing";
  try {
    return await perform(cli, target, { intents, refuses, dryRun });
  } catch (error) {
    if (!(error instanceof ChangeRefused || error instanceof StatementsRefused)) throw error;
    const { code, issues } = error;
    if (error instanceof StatementsRefused && issues.length === 1 && issues[0]?.place === null)
      throw error;
    writeIssues(cli, issues, options, target);
    if (error instanceof StatementsRefused)
      throw new QuorateError(code, `${name} cannot be applied (${countText(issues)})`);
    throw error.isForcible
      ? new CommandFailure(EXIT.badData, FORCE_ADVICE)
      : invalid(options, issues);
  }
}

export async function changeCib(cli: Cli, target: Target, options: Change): Promise<number> {
  const { dryRun, outputAs = "text" } = options;
  const report = await performOrExplain(cli, target, options);
  const { version, summary, issues, effect, enablesTwoNode } = report;
  writeIssues(cli, issues, options, target);
  const nowMs = cli.environment.wallMs();
  if (dryRun && outputAs === "json") {
    cli.printJson({ configuration: summary, ...effectJson(effect, nowMs) });
    return EXIT.ok;
  }
  for (const line of summary) cli.printLine(`  * ${line}`);
  if (effect !== null) {
    const lines = effectLines(effect, nowMs);
    cli.print(
      lines.length === 0 ? "Nothing would start, stop or move" : "What the cluster would do:",
    );
    for (const line of lines) cli.printLine(`  * ${line}`);
    writeWarnings(cli, effect.warnings);
  }
  if (summary.length === 0) cli.print("No changes needed");
  else if (version === null) cli.print("Dry run: nothing was changed");
  else cli.print(`CIB version is now ${formatVersion(version)}`);
  if (enablesTwoNode && !dryRun && target.file === null)
    writeWarnings(cli, await twoNodeWarnings(target.client));
  if (version !== null) await warnOfHolds(cli, target.client);
  return EXIT.ok;
}

function invalid({ name }: ChangeOptions, issues: readonly Issue[]): QuorateError {
  return new QuorateError("QUORATE_CIB_INVALID", `${name} is not valid (${countText(issues)})`);
}

function writeIssues(
  cli: Cli,
  issues: readonly Issue[],
  { name, typed }: ChangeOptions,
  { file }: Target,
): void {
  if (typed !== undefined) return writeFindings(cli, issues);
  for (const issue of issues) {
    const isOfText = issue.place !== null || issue.path === "";
    const place = isOfText ? name : (file ?? "live CIB");
    cli.environment.writeError(`${issueLine(place, issue)}\n`);
  }
}
