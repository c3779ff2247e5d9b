/** Waits until the resources of PVFS2 servers have stopped or started. */
import { compareVersions, configurationOf, topIdOf } from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, activityOf, fetchCib, pollUntil } from "@quorate/cli";
import { type Observation, currentWork, deletionStep, someOf } from "@quorate/operations";
import { withProgress } from "../../output/progress.ts";
import { dcWorkOf, factsOf } from "../../targets/local-host.ts";

export interface Wait {
  readonly seconds: number;
  readonly signal: AbortSignal;
}

/** @throws CommandFailure unless all are disabled and inactive, with no action pending */
export function awaitStops(cli: Cli, ids: readonly string[], wait: Wait): Promise<void> {
  const stops = new Map(ids.map((id) => [id, []]));
  return awaitStep(cli, `Stopping ${someOf(ids)}`, wait, async (seen) => {
    const step = deletionStep(stops, { ...seen, hasDisabled: true });
    if (step.kind === "refuse") throw new CommandFailure(EXIT.error, step.why);
    return step.kind === "delete";
  });
}

/** @throws CommandFailure as soon as the cluster has given up */
export function awaitStarts(cli: Cli, ids: readonly string[], wait: Wait): Promise<void> {
  return awaitStep(cli, `Starting ${someOf(ids)}`, wait, async (seen) => {
    const { running } = activityOf(cli, seen.cib, ids);
    const stopped = ids.filter((id) => !running.includes(id));
    if (stopped.length === 0) return true;
    const { isIdle = false, version = null } = currentWork(seen) ?? {};
    if (!isIdle || version === null || compareVersions(version, seen.cib.version) !== 0)
      return false;
    const topOf = (id: string): string => topIdOf(configurationOf(seen.cib.root), id);
    const { failedOperations } = await (await cli.client()).status();
    const reasons = failedOperations
      .filter(({ exitReason }) => exitReason !== "")
      .filter(({ resource }) => stopped.some((id) => topOf(id) === topOf(resource)))
      .map(({ resource, exitReason }) => `${resource}: ${exitReason}`);
    const summary = `${someOf(stopped)} did not start. See \`quorate why ${stopped[0]}\``;
    throw new CommandFailure(EXIT.error, [summary, ...new Set(reasons)].join("\n  "));
  });
}

async function awaitStep(
  cli: Cli,
  step: string,
  wait: Wait,
  isDone: (seen: Observation) => Promise<boolean>,
): Promise<void> {
  const client = await cli.client();
  const poll = async (): Promise<true | null> => {
    const cib = await fetchCib(client, { latest: true });
    return (await isDone({ cib, facts: factsOf(cli, cib), work: await dcWorkOf(client) })) || null;
  };
  if (await withProgress(cli, step, pollUntil(poll, wait))) return;
  throw wait.signal.aborted
    ? new CommandFailure(EXIT.interrupted, "interrupted")
    : new CommandFailure(
        EXIT.timeout,
        `${step} takes more than ${wait.seconds} s. See \`quorate status\``,
      );
}
