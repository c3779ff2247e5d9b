/** `quorate resource rebalance`. It plans each move anew, from the state after the previous one. */
import { type Cib, leasedConstraint, leasedMoves, makeCib, putConstraint } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  type PollOptions,
  fetchCib,
  parseSeconds,
  pollUntil,
  reportChange,
  withChangeFormat,
} from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import { Draft, promotionScores } from "@quorate/operations";
import {
  type RebalancePlan,
  type RebalanceStep,
  type Relocation,
  isSettled,
  nextRebalanceStep,
  planRebalance,
  stepState,
  wouldRevert,
  planTransition,
} from "@quorate/policy-engine";
import { isOpenRun, openRunText } from "@quorate/replica";
import { type ClusterState, readState } from "@quorate/scheduler";
import type { Command } from "commander";
import { dcWorkOf, factsOf, planIntents } from "../../targets/local-host.ts";
import { awaitCurrentCopies } from "./await-current-copies.ts";
import { MoveLease, refuseClockSkew } from "./move-lease.ts";
import { whyNoStandby } from "./perform-move.ts";
import { ScoreSettling } from "./score-settling.ts";

const WAIT_SECONDS = 600;

interface RebalanceOptions {
  readonly dryRun?: boolean;
  readonly outputAs?: OutputAs;
  readonly wait: number;
}

export function addRebalanceCommand(resource: Command, cli: Cli): void {
  const command = resource
    .command("rebalance")
    .description("move resources to their preferred nodes, one at a time, and leave no constraint")
    .option("--wait <seconds>", "how long to wait for each move", parseSeconds, WAIT_SECONDS);
  withChangeFormat(cli, command)
    .option("--dry-run", "list the moves, without changing anything")
    .action(
      cli.action((options: RebalanceOptions) =>
        reportChange(cli, options, (on) => (options.dryRun ? preview : rebalance)(on, options)),
      ),
    );
}

async function preview(cli: Cli, { outputAs }: RebalanceOptions): Promise<number> {
  const client = await cli.client();
  const [cib, nowMs] = [await fetchCib(client), cli.environment.wallMs()];
  await refuseOtherWork(client, cib, nowMs);
  const { steps, skipped } = planRebalance(cib, nowMs);
  for (const { move } of steps) {
    const operations = [putConstraint(cib.root, leasedConstraint(move, nowMs))];
    await client.cibCheck({ operations, calls: [] });
  }
  if (outputAs === "json") cli.printJson({ moves: steps.map(stepJson), skipped });
  else {
    for (const step of steps) printStep(cli, "Would move", step);
    printSkipped(cli, { steps, skipped });
  }
  return EXIT.ok;
}

async function rebalance(cli: Cli, { wait: seconds }: RebalanceOptions): Promise<number> {
  if (seconds === 0) throw new CommandFailure(EXIT.usage, "--wait: expected at least 1 second");
  const { environment } = cli;
  const client = await cli.client();
  const stop = new AbortController();
  const options = { seconds, signal: stop.signal };
  const steps: RebalanceStep[] = [];
  const forget = environment.onInterrupt(() => stop.abort());
  try {
    // Fails at once without a DC, where a wait would keep trying
    await refuseOtherWork(client, await fetchCib(client, { latest: true }), environment.wallMs());
    await refuseClockSkew(cli);
    for (;;) {
      cli.note({ moves: steps.map(stepJson) });
      const cib = await waitFor("the cluster to settle", options, async () => {
        const [read, nowMs] = [await fetchCib(client, { latest: true }), environment.wallMs()];
        await refuseOtherWork(client, read, nowMs);
        return isSettled(planTransition(read, nowMs, "none")) ? read : null;
      });
      const { steps: next, skipped } = nextRebalanceStep(cib, environment.wallMs(), steps);
      const [step] = next;
      if (step === undefined) {
        cli.note({ skipped });
        printSkipped(cli, { steps, skipped });
        if (steps.length > 0) cli.printText("Done");
        return EXIT.ok;
      }
      printStep(cli, "Moving", step);
      await performStep(cli, cib, step, options);
      steps.push(step);
    }
  } finally {
    forget();
  }
}

async function performStep(
  cli: Cli,
  before: Cib,
  step: RebalanceStep,
  options: PollOptions,
): Promise<void> {
  const { environment } = cli;
  const client = await cli.client();
  const lease = new MoveLease(cli, step.move);
  const known = failuresOf(readState(before, environment.wallMs()));
  const promotions = [step, ...step.also]
    .filter(({ role }) => role === "Promoted")
    .map(({ resource }) => ({ resource, settling: new ScoreSettling() }));
  const failure = (why: string): CommandFailure => {
    const advice = `For details: quorate why ${step.resource} --node ${step.to}`;
    return new CommandFailure(EXIT.error, `${why}, so nothing more is moved.\n${advice}`);
  };
  const newFailure = (state: ClusterState): string | undefined =>
    [...failuresOf(state)].find(([key]) => !known.has(key))?.[1];
  if (promotions.length > 0) {
    const kind = step.move.kind === "ban" ? "ban" : "move";
    const { root } = planIntents(cli, before, [{ ...step.move, kind, endMs: null }]);
    const decision = planTransition(makeCib(root), environment.wallMs(), "none");
    await awaitCurrentCopies(cli, decision, { ...options, advice: "Nothing more is moved" });
  }
  let isDecided = false;
  const poll = async (): Promise<Cib | null> => {
    const cib = await fetchCib(client, { latest: true });
    if (!lease.isHeldIn(cib)) throw failure("the move was changed or cleared, or has expired");
    const decision = planTransition(cib, environment.wallMs(), "none");
    const state = stepState(decision, step);
    if (state === "diverted") {
      isDecided = true;
      throw failure(newFailure(decision.state) ?? `${step.to} can no longer take ${step.resource}`);
    }
    await lease.hold(cib);
    if (state === "moving") return null;
    const work = await dcWorkOf(client);
    const moment = { nowMs: performance.now(), isBusy: work?.resources.length !== 0 };
    const unsettled = promotions.filter(({ resource, settling }) => {
      const scores = promotionScores(new Draft(cib.root), resource, factsOf(cli, cib));
      return scores !== null && !settling.isSettled(scores, moment);
    });
    isDecided = !moment.isBusy && unsettled.length === 0;
    return isDecided ? cib : null;
  };
  try {
    await lease.hold(before);
    const after = await waitFor(`${step.resource} to move`, options, poll);
    const failed = newFailure(readState(after, environment.wallMs()));
    if (failed !== undefined) throw failure(failed);
    if (wouldRevert(after, environment.wallMs(), step))
      throw failure(`the promotion scores do not keep the primary on ${step.to}`);
  } finally {
    // Until the monitors have run, the scores may still favour the previous primary
    await lease.release((cib) => !isDecided && wouldRevert(cib, environment.wallMs(), step));
  }
  for (const { resource } of promotions) {
    await waitFor(`a promotable standby of ${resource}`, options, async () =>
      (await whyNoStandby({ cli, client }, resource, await fetchCib(client))) === null
        ? true
        : null,
    );
  }
}

async function waitFor<T>(
  what: string,
  options: PollOptions,
  poll: () => Promise<T | null>,
): Promise<T> {
  const found = await pollUntil(poll, options);
  if (options.signal?.aborted === true)
    throw new CommandFailure(EXIT.interrupted, `interrupted while waiting for ${what}`);
  if (found !== null) return found;
  const message = `waited ${options.seconds} s for ${what}. See \`quorate status\`, or raise --wait`;
  throw new CommandFailure(EXIT.timeout, message);
}

async function refuseOtherWork(client: QuorateClient, cib: Cib, nowMs: number): Promise<void> {
  const other = leasedMoves(cib.root).find(({ endMs }) => (endMs ?? 0) > nowMs);
  if (other !== undefined) {
    const message = `another rebalancing is moving ${other.resource}. Try again in a minute`;
    throw new CommandFailure(EXIT.unsafe, message);
  }
  const run = await client.getRun();
  if (run !== null && isOpenRun(run)) throw new CommandFailure(EXIT.unsafe, openRunText(run));
}

/** Returns a description of each failed operation, by a key that differs for a repetition. */
function failuresOf({ failedOperations }: ClusterState): ReadonlyMap<string, string> {
  return new Map(
    failedOperations.map(({ task, resource, node, atMs }) => {
      const text = `${task} of ${resource.replace(/:\d+$/, "")} failed on ${node}`;
      return [`${text} ${atMs}`, text];
    }),
  );
}

function printStep(cli: Cli, verb: string, step: RebalanceStep): void {
  cli.printText(`${verb} ${relocationText(step)}`);
  for (const other of step.also) cli.printLine(`  and with it ${relocationText(other)}`);
  for (const id of step.restarts) cli.printLine(`  which restarts ${id}`);
}

function printSkipped(cli: Cli, { steps, skipped }: Omit<RebalancePlan, "after">): void {
  for (const one of skipped) cli.printText(`Not moving ${relocationText(one)}: ${one.reason}`);
  if (steps.length + skipped.length === 0)
    cli.printText("Nothing to move: stickiness keeps no resource from a better node");
}

function relocationText({ resource, role, from, to }: Relocation): string {
  return `${role === "Promoted" ? "the primary of " : ""}${resource} from ${from} to ${to}`;
}

function stepJson({ resource, role, from, to, also, restarts }: RebalanceStep): object {
  return { resource, role, from, to, also, restarts };
}
