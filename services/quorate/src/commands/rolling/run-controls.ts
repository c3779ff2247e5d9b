/** The subcommands and options that every kind of rolling run has. */
import {
  type Cli,
  EXIT,
  type OutputAs,
  addChangeAction,
  parseDuration,
  withOutputAs,
} from "@quorate/cli";
import type { RollingRun, RunControl, RunRequest } from "@quorate/client";
import { QuorateError } from "@quorate/core";
import { type Command, InvalidArgumentError } from "commander";
import { adviceOf, renderRun, stateText } from "../../output/render-run.ts";
import { followRun } from "./follow-run.ts";

export interface RunFlags {
  readonly settle?: number;
  readonly timeout?: number;
  readonly dryRun?: true;
  readonly detach?: true;
}

const DETACH = "return at once, instead of showing the progress";
const CONTROLS: Readonly<Record<RunControl, string>> = {
  pause: "finish the node that is drained, and begin no other",
  resume: "continue a paused or halted run",
  abort: "end the run, and put a drained node back into service",
};

/** Adds the options of `RunFlags` to the command that starts a run. */
export function withRunFlags(command: Command): Command {
  return command
    .option("--settle <duration>", "how long to wait after each node (default: 30s)", parseTime)
    .option("--timeout <duration>", "halt if any wait takes longer (default: 20min)", parseTime)
    .option("--dry-run", "show the order, the moves and any obstacles, but change nothing")
    .option("--detach", DETACH);
}

export function timesOf({ settle, timeout }: RunFlags): Pick<RunRequest, "settleMs" | "timeoutMs"> {
  return {
    ...(settle === undefined ? {} : { settleMs: settle }),
    ...(timeout === undefined ? {} : { timeoutMs: timeout }),
  };
}

export function parseTime(text: string): number {
  const ms = parseDuration(text, { bareUnitMs: 1_000 });
  if (ms === null || ms < 0 || !Number.isSafeInteger(Math.round(ms)))
    throw new InvalidArgumentError("A duration looks like 90s or 5min.");
  return Math.round(ms);
}

/** Adds `status`, `pause`, `resume` and `abort`. They act on the cluster's one run, of any kind. */
export function addRunControls(parent: Command, cli: Cli): void {
  const status = parent
    .command("status")
    .description("show the current run, or the last one; exit with 1 if it has halted")
    .option("--follow", "then show its progress, and exit with 0 only if it completes");
  withOutputAs(status).action(cli.action((flags: StatusFlags) => showStatus(cli, flags)));
  for (const control of ["pause", "resume", "abort"] as const) {
    const command = parent.command(control).description(CONTROLS[control]);
    if (control === "resume") command.option("--detach", DETACH);
    addChangeAction(cli, command, (on, flags: ControlFlags) => controlRun(on, control, flags));
  }
}

/** Adds `resume` and `abort`, which act only on a database run. */
export function addDatabaseRunControls(parent: Command, cli: Cli): void {
  const commands = {
    resume: parent.command("resume").description("continue a database command that has halted"),
    abort: parent
      .command("abort")
      .description("end a database command, and undo its steps")
      .option("--force", "skip the undo steps that fail, or whose node is down"),
  };
  for (const control of ["resume", "abort"] as const) {
    const command = commands[control].option("--detach", DETACH);
    addChangeAction(cli, command, async (on, flags: ControlFlags) => {
      const run = await (await on.client()).getRun();
      if (!run?.work) throw new QuorateError("QUORATE_NOT_FOUND", "no database run is in progress");
      return controlRun(on, control, flags);
    });
  }
}

interface ControlFlags {
  readonly detach?: true;
  readonly force?: true;
}

async function controlRun(cli: Cli, control: RunControl, flags: ControlFlags): Promise<number> {
  const request = { control, by: cli.environment.user, force: flags.force === true };
  const client = await cli.client();
  const knownResults = (await client.getRun())?.work?.resultCount ?? 0;
  const run = await client.controlRun(request);
  for (const line of [stateText(run), ...adviceOf(run)]) cli.printLine(line);
  cli.note({ run });
  if (flags.detach) return EXIT.ok;
  if (run.work?.isUndoing) return followRun(cli, run, { goal: "aborted", knownResults });
  return control === "resume" ? followRun(cli, run, { knownResults }) : EXIT.ok;
}

interface StatusFlags {
  readonly outputAs: OutputAs;
  readonly follow?: true;
}

async function showStatus(cli: Cli, { outputAs, follow }: StatusFlags): Promise<number> {
  const client = await cli.client();
  const run = await client.getRun();
  const exitOf = (one: RollingRun | null): number =>
    one?.state === "halted" ? EXIT.error : EXIT.ok;
  if (outputAs === "json") {
    const quiet = { ...cli, printLine: () => {} };
    const exit = run !== null && follow ? await followRun(quiet, run) : exitOf(run);
    cli.printJson({ run: follow ? await client.getRun() : run });
    return exit;
  }
  const lines = run === null ? ["There has been no rolling run"] : renderRun(run, Date.now());
  for (const line of lines) cli.printLine(line);
  if (run === null || !follow || run.state === "halted") return exitOf(run);
  return followRun(cli, run, { knownResults: run.work?.resultCount ?? 0 });
}
