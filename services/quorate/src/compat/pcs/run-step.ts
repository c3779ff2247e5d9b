/** Plans one step of a pcs command against the current CIB, and stores its edit. */
import {
  type XmlElement,
  changedResources,
  configurationOf,
  equalElements,
  formatVersion,
  makeCib,
  movesInForce,
  withSection,
} from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, fetchCib, writeWarnings } from "@quorate/cli";
import { type PcsLine, type PcsStep, type PcsStepResult, planPcsStep } from "@quorate/dialects";
import { missingCommunityWarnings } from "@quorate/fencing-gateway";
import { conflictWarnings } from "@quorate/health";
import {
  ATTEMPTS_MAX,
  ChangeRefused,
  type Refusal,
  changesBetween,
  enablesTwoNode,
  overriddenWrites,
} from "@quorate/operations";
import { visibleLine } from "@quorate/terminal";
import { introducedIssues, refusals } from "@quorate/agent-discovery";
import type { Issue } from "@quorate/core";
import { refuseIfForbidden, replaceCib } from "../../targets/local-host.ts";
import { warnOfUnfitTarget } from "../../targets/move-targets.ts";
import { fetchNodeEvidence } from "../../targets/node-evidence.ts";
import { predictOutages } from "../../targets/outage-warnings.ts";
import { perform } from "../../targets/perform-intents.ts";
import { switchoverWarnings } from "../../targets/switchover-warnings.ts";
import type { Target } from "../../targets/cib-target.ts";
import { twoNodeWarnings } from "../../commands/configuration/two-node-warnings.ts";
import { type MachineFacts, MissingFact } from "./machine-facts.ts";
import { pcsWorld } from "./world.ts";
import { warnOfHolds } from "../../targets/hold-warnings.ts";
import { environmentWith, witnessesAmong } from "../../targets/witnesses.ts";

/** The most agents and files that one step may ask for. */
const FACTS_MAX = 100;

export function failureOf({ exit, message, code }: Refusal): CommandFailure {
  return new CommandFailure(exit, message, code);
}

export interface StepInput {
  readonly target: Target;
  readonly line: PcsLine;
  readonly facts: MachineFacts;
  /** Undefined for the first step. */
  readonly step: PcsStep | undefined;
  readonly isSettled: boolean;
  readonly waitSeconds: number;
}

/**
 * Returns the step's plan, after storing its edit if it has one. The step is planned again if
 * another client changes the CIB meanwhile.
 */
export async function runStep(cli: Cli, input: StepInput): Promise<PcsStepResult["plan"]> {
  const { target, step } = input;
  const isLive = target.file === null;
  const said = new Set<string>();
  const say = (line: string): void => {
    if (!said.has(line)) cli.environment.writeError(`${visibleLine(line)}\n`);
    said.add(line);
  };
  let checked: XmlElement | null = null;
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt += 1) {
    const latest = isLive && (attempt > 1 || step !== undefined);
    const before = (await fetchCib(target.client, { latest })).root;
    const { plan, root, warnings } = await planned(cli, before, input);
    for (const text of warnings) say(`warning: ${text}`);
    if (plan.kind !== "edit") return plan;
    if (plan.deletion !== undefined && isLive) {
      const intents = [{ ...plan.deletion, waitSeconds: input.waitSeconds }];
      const request = { intents, refuses: "nothing", dryRun: false } as const;
      const { summary, version, issues } = await perform(cli, target, request).catch(asPcsFailure);
      for (const { message } of issues) say(`warning: ${message}`);
      for (const text of summary) cli.printLine(`  * ${text}`);
      if (version !== null) cli.print(`CIB version is now ${formatVersion(version)}`);
      return { kind: "edit" };
    }
    if (root === before) {
      cli.print("No changes needed");
      return plan;
    }
    if (plan.goal !== undefined) await refuseIfForbidden(target.client, plan.goal);
    // The checks are slow. Repeating them would lose the race against a busy cluster every time
    if (checked === null || !equalElements(checked, configurationOf(root))) {
      const severity = input.line.options.has("--force") ? "warning" : "error";
      const evidence = await fetchNodeEvidence(target.client, { before, after: root });
      const change = { before, after: root, isLive, mayWrite: isLive, ...evidence };
      const witnesses = isLive ? await witnessesAmong(cli, before) : [];
      const introduced = await introducedIssues(environmentWith(cli, witnesses), change);
      // pcs refuses a device that lacks a required parameter
      const required = new Set(missingCommunityWarnings(root).map(({ message }) => message));
      const issues = introduced.map((one): Issue =>
        required.has(one.message) ? { ...one, severity } : one,
      );
      const validated = plan.validatesAgents === true ? changedResources(before, root) : [];
      const { wrong, doubtful, unchecked } = await refusals(
        cli.environment,
        root,
        validated,
        change,
      );
      issues.push(...unchecked);
      issues.push(...[...wrong, ...doubtful].map((issue): Issue => ({ ...issue, severity })));
      const isInvalid = issues.some((issue) => issue.severity === "error");
      if (isInvalid) await refuseIfForbidden(target.client, root);
      for (const issue of issues) say(`${issue.severity}: ${issue.message}`);
      if (isInvalid)
        throw new CommandFailure(EXIT.error, "the change was not made", "QUORATE_CIB_INVALID");
      for (const text of [
        ...conflictWarnings(change, cli.environment.wallMs()),
        ...overriddenWrites(change),
      ])
        say(`warning: ${text}`);
      if (checked === null) await warnOfMoves(cli, target, { before, root });
      checked = configurationOf(root);
    }
    const version = await replaceCib(cli, target.client, withSection(before, checked));
    if (version === null) continue;
    for (const text of changesBetween(before, root)) cli.printLine(`  * ${text}`);
    cli.print(`CIB version is now ${formatVersion(version)}`);
    const more = isLive && enablesTwoNode(before, root) ? await twoNodeWarnings(target.client) : [];
    const change = { root, transient: [] };
    const outages = isLive ? await predictOutages(cli, makeCib(before), change) : [];
    for (const text of [...more, ...outages]) say(`warning: ${text}`);
    await warnOfHolds(cli, target.client);
    return plan;
  }
  throw new CommandFailure(EXIT.error, "other clients keep modifying the CIB. Try again");
}

async function warnOfMoves(
  cli: Cli,
  { client }: Target,
  { before, root }: { readonly before: XmlElement; readonly root: XmlElement },
): Promise<void> {
  const earlier = new Map(movesInForce(before).map(({ id, node }) => [id, node]));
  const added = movesInForce(root).filter(({ id, node }) => earlier.get(id) !== node);
  if (added.length === 0) return;
  for (const move of added) if (move.kind === "prefer") await warnOfUnfitTarget(cli, client, move);
  writeWarnings(cli, await switchoverWarnings(cli, client, { before: makeCib(before), root }));
}

/** pcs has one exit code for a resource that does not stop, whatever the reason. */
function asPcsFailure(error: unknown): never {
  if (error instanceof ChangeRefused)
    throw new CommandFailure(EXIT.error, error.toRemote().message, "QUORATE_CIB_INVALID");
  const isLate = error instanceof CommandFailure && error.exit === EXIT.timeout;
  throw isLate ? new CommandFailure(EXIT.unsafe, error.message, "QUORATE_UNSAFE") : error;
}

async function planned(cli: Cli, root: XmlElement, input: StepInput): Promise<PcsStepResult> {
  const { target, line, facts, step, isSettled } = input;
  const nowMs = cli.environment.wallMs();
  const world = pcsWorld(facts, { isLive: target.file === null, isSettled, nowMs });
  for (let count = 0; count <= FACTS_MAX; count += 1) {
    try {
      const result = planPcsStep(line, { root, world, step });
      if (result.ok) return result.value;
      throw failureOf(result.error);
    } catch (error) {
      if (!(error instanceof MissingFact)) throw error;
      await error.load();
    }
  }
  throw new CommandFailure(EXIT.error, `the command involves more than ${FACTS_MAX} agents`);
}
