/** Shows or starts the plan of a database run, and follows it. */
import { randomBytes } from "node:crypto";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import type { Plan } from "@quorate/database";
import { isOpenRun, openRunText, runStatusCommand, runTitle } from "@quorate/replica";
import type { Command } from "commander";
import { followRun } from "../rolling/follow-run.ts";

export interface WorkFlags {
  readonly dryRun?: true;
  readonly detach?: true;
}

export function withWorkFlags(command: Command): Command {
  return command
    .option("--dry-run", "show the steps or the obstacles, but change nothing")
    .option("--detach", "return at once, instead of showing the progress");
}

export function newJobId(): string {
  return randomBytes(8).toString("hex");
}

export function refuse(reasons: readonly string[]): never {
  const lines = reasons.length === 1 ? reasons : ["nothing was changed:", ...reasons];
  throw new CommandFailure(EXIT.unsafe, lines.join("\n  "));
}

/** The nodes' answers would describe the work of the open run. */
export async function requireNoRun(cli: Cli): Promise<void> {
  const run = await (await cli.client()).getRun();
  if (run !== null && isOpenRun(run)) refuse([openRunText(run)]);
}

/** `onStart` is called once the cluster has taken the run. */
export async function startWork(
  cli: Cli,
  plan: Plan,
  { dryRun, detach, onStart }: WorkFlags & { readonly onStart?: () => void },
): Promise<number> {
  if (plan.kind === "refused") refuse(plan.reasons);
  const { work, notes } = plan;
  for (const note of notes) cli.printLine(note);
  cli.note({ notes });
  if (dryRun) {
    const steps = work.steps.map(({ node, text }) => ({ node, text }));
    const width = Math.max(...steps.map(({ node }) => node.length));
    for (const { node, text } of steps) cli.printLine(`${node.padEnd(width)}  ${text}`);
    cli.printLine("Nothing was changed (--dry-run).");
    cli.note({ steps });
    return EXIT.ok;
  }
  const run = await (await cli.client()).startDatabaseRun({ work, by: cli.environment.user });
  cli.note({ run });
  onStart?.();
  if (!detach) return followRun(cli, run);
  cli.printLine(`The ${runTitle(run)} has begun: see \`${runStatusCommand(run)}\``);
  return EXIT.ok;
}
