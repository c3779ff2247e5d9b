/** Shows the progress of a rolling run until it ends or halts. The run does not depend on this. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import type { RollingRun } from "@quorate/client";
import { isQuorateError } from "@quorate/core";
import { isOpenRun, runCommand, runTitle } from "@quorate/replica";
import { adviceOf, nodeText, stateText } from "../../output/render-run.ts";

const POLL_MS = 200;

/** Returns the exit code: 0 only if the run has completed. */
export async function followRun(cli: Cli, first: RollingRun): Promise<number> {
  const stop = new AbortController();
  const forget = cli.environment.onInterrupt(() => stop.abort());
  const later = `\`${runCommand(first)} status\``;
  try {
    let run = first;
    while (isOpenRun(run) && run.state !== "halted") {
      const next = await nextState(cli, run, stop.signal);
      if (next === null) {
        cli.printLine(`The ${runTitle(run)} continues in the cluster: see ${later}`);
        return EXIT.interrupted;
      }
      if (next.id !== run.id)
        throw new CommandFailure(EXIT.error, `another run has begun meanwhile: see ${later}`);
      for (const line of changesOf(run, next)) cli.printLine(`${clockText(new Date())} ${line}`);
      run = next;
    }
    for (const line of adviceOf(run)) cli.printLine(line);
    cli.note({ run });
    return run.state === "completed" ? EXIT.ok : EXIT.error;
  } finally {
    forget();
  }
}

/** Waits for a newer state, also while the node that answers reboots. Null if interrupted. */
async function nextState(cli: Cli, run: RollingRun, stop: AbortSignal): Promise<RollingRun | null> {
  let answeredMs = performance.now();
  while (!stop.aborted) {
    try {
      const found = await (await cli.client()).getRun();
      if (found !== null && found.revision > run.revision) return found;
      answeredMs = performance.now();
    } catch (error) {
      const isPassing = isQuorateError(error) && error.code !== "QUORATE_FORBIDDEN";
      if (!isPassing || performance.now() - answeredMs > run.options.timeoutMs) throw error;
    }
    await sleep(POLL_MS);
  }
  return null;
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
