/** Shows the progress of a rolling run until it ends or halts. The run does not depend on this. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import type { RollingRun } from "@quorate/client";
import { isQuorateError } from "@quorate/core";
import { isOpenRun, runStatusCommand, runTitle } from "@quorate/replica";
import { adviceOf, nodeText, stateText } from "../../output/render-run.ts";
import { workLines } from "./work-lines.ts";

const POLL_MS = 200;
const WORK_POLL_MS = 100;

export interface FollowOptions {
  readonly goal?: "completed" | "aborted";
  /** The number of a database run's results that need not be printed. */
  readonly knownResults?: number;
}

/** Returns the exit code: 0 only if the run ends in the state `goal`. */
export async function followRun(
  cli: Cli,
  first: RollingRun,
  { goal = "completed", knownResults = 0 }: FollowOptions = {},
): Promise<number> {
  const stop = new AbortController();
  const forget = cli.environment.onInterrupt(() => stop.abort());
  const later = `\`${runStatusCommand(first)}\``;
  try {
    let run = first;
    const linesOfWork = first.work ? workLines(first, knownResults) : null;
    for (const line of linesOfWork?.(first, performance.now()) ?? []) cli.printLine(line);
    while (isOpenRun(run) && run.state !== "halted") {
      const next = await nextState(cli, run, stop.signal);
      if (next === null) {
        cli.printLine(`The ${runTitle(run)} continues in the cluster: see ${later}`);
        return EXIT.interrupted;
      }
      if (next.id !== run.id)
        throw new CommandFailure(EXIT.error, `another run has begun meanwhile: see ${later}`);
      const lines =
        linesOfWork?.(next, performance.now()) ??
        changesOf(run, next).map((line) => `${clockText(new Date())} ${line}`);
      for (const line of lines) cli.printLine(line);
      run = next;
    }
    for (const line of adviceOf(run)) cli.printLine(line);
    cli.note({ run });
    return run.state === goal ? EXIT.ok : EXIT.error;
  } finally {
    forget();
  }
}

/** Waits for a newer state, also while the node that answers reboots. Null if interrupted. */
async function nextState(cli: Cli, run: RollingRun, stop: AbortSignal): Promise<RollingRun | null> {
  let answeredMs = performance.now();
  if (run.work) await sleep(WORK_POLL_MS);
  while (!stop.aborted) {
    try {
      const found = await (await cli.client()).getRun();
      if (found !== null && isNews(found, run)) return found;
      answeredMs = performance.now();
    } catch (error) {
      const isPassing = isQuorateError(error) && error.code !== "QUORATE_FORBIDDEN";
      if (!isPassing || performance.now() - answeredMs > run.options.timeoutMs) throw error;
    }
    await sleep(POLL_MS);
  }
  return null;
}

/** The progress and the results of a database run's step do not change the revision. */
function isNews(found: RollingRun, run: RollingRun): boolean {
  if (found.revision !== run.revision || !found.work) return found.revision > run.revision;
  return found.work.resultCount >= run.work!.resultCount;
}

function changesOf(before: RollingRun, run: RollingRun): readonly string[] {
  const finished = run.nodes.filter((one, at) => one.outcome !== before.nodes[at]?.outcome);
  const { turn } = run;
  const isNew = turn?.node !== before.turn?.node || turn?.activity !== before.turn?.activity;
  return [
    ...finished.map(({ node }) => `${node}: ${nodeText(run, node)}`),
    ...(isNew && turn?.activity ? [`${turn.node}: ${turn.activity}`] : []),
    ...(run.state === before.state ? [] : [stateText(run)]),
  ];
}

function clockText(now: Date): string {
  return now.toTimeString().slice(0, "00:00:00".length);
}
