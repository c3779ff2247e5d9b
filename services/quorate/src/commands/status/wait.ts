/** `quorate wait`: blocks until the cluster is healthy, a resource runs or a node is online. */
import { type Cli, CommandFailure, EXIT, fetchCib, parseDuration, pollUntil } from "@quorate/cli";
import { isQuorateError, isSameNode, reasonOf } from "@quorate/core";
import {
  blocksWork,
  judgeServices,
  rootCauses,
  shortfallFinding,
  unacceptedFindings,
} from "@quorate/health";
import type { ClusterStatus, ResourceStatus } from "@quorate/wire";
import { type Command, InvalidArgumentError, Option } from "commander";
import { unacceptedBlockers } from "./wait-blockers.ts";
import { type WaitGoal, unmetCondition } from "./wait-goal.ts";
import { fetchHolds } from "../../targets/hold-warnings.ts";

const TIMEOUT_MS = 60_000;
/** `reboot` returns at once, and the node announces its leave only a moment later. */
const STABLE_MS = 3_000;

interface Times {
  readonly timeout: number;
  /** How long the goal must hold without a break. */
  readonly stable?: number;
}

/** Returns the goal, given the first status that the cluster gives. */
type GoalOf = (first: ClusterStatus) => WaitGoal;

export function addWaitCommands(program: Command, cli: Cli): void {
  const wait = program
    .command("wait")
    .description("wait until the cluster, a resource or a node is ready (for scripts)");
  const add = (
    words: string,
    about: string,
    goalOf: (name: string, first: ClusterStatus) => WaitGoal,
  ): Command => {
    const command = wait.command(words).description(about);
    command.addOption(
      new Option("--timeout <duration>", "how long to wait before exiting with 124: 90s, 5min")
        .argParser(parseTimeout)
        .default(TIMEOUT_MS, "60s"),
    );
    // `wait healthy` takes no name argument, so for that command commander passes the options
    // object as `name`
    return command.action(
      cli.action((name: unknown) =>
        waitFor(cli, (first) => goalOf(String(name), first), command.opts<Times>()),
      ),
    );
  };
  add(
    "healthy",
    "wait until there is quorum, all nodes are online, all wanted resources run, no " +
      "action is in progress, every standby is current and can be promoted, and two-node mode, if it is on, is ready",
    () => ({
      kind: "healthy",
    }),
  ).addOption(
    new Option("--stable <duration>", "how long that must hold without a break")
      .argParser(parseStable)
      .default(STABLE_MS, "3s"),
  );
  add("resource <resource>", "wait until a resource and all its members are running", (name) => ({
    kind: "resource",
    name,
  }));
  add("node <node>", "wait until a node is online", (name) => ({ kind: "node", name }));
  add(
    "reboot <node>",
    "wait until a node that is about to reboot has done so, and the cluster is healthy",
    (name, { nodes }) => ({
      kind: "reboot",
      name,
      bootId: nodes.find((node) => isSameNode(node.name, name))?.bootId ?? null,
    }),
  );
}

async function waitFor(cli: Cli, goalOf: GoalOf, times: Times): Promise<number> {
  const { timeout: timeoutMs, stable: stableMs = 0 } = times;
  let goal: WaitGoal | null = null;
  let metSinceMs: number | null = null;
  let lack = "the cluster has not answered yet";
  const poll = async (): Promise<true | null> => {
    try {
      const status = await (await cli.client()).status();
      goal ??= goalOf(status);
      const found =
        unmetCondition(goal, status) ??
        (await whyHeld(cli, goal, status)) ??
        (await whyUnserved(cli, goal, status));
      metSinceMs = found === null ? (metSinceMs ?? performance.now()) : null;
      if (found === null) return performance.now() - metSinceMs! >= stableMs || null;
      lack = found;
      return null;
    } catch (error) {
      if (isQuorateError(error) && error.code === "QUORATE_FORBIDDEN") {
        throw new CommandFailure(4, error.message, error.code);
      }
      [lack, metSinceMs] = [reasonOf(error), null];
      throw error; // the poll loop retries service errors, such as "not started yet"
    }
  };
  const stop = new AbortController();
  const forget = cli.environment.onInterrupt(() => stop.abort());
  const found = await pollUntil(poll, { seconds: timeoutMs / 1000, signal: stop.signal });
  forget();
  if (found !== null) return EXIT.ok;
  if (stop.signal.aborted) return EXIT.interrupted;
  // The timeout cuts `--stable` short
  if (metSinceMs !== null) return EXIT.ok;
  throw new CommandFailure(EXIT.timeout, `timed out after ${timeoutMs / 1000} s: ${lack}`);
}

async function whyHeld(
  cli: Cli,
  { kind }: WaitGoal,
  status: ClusterStatus,
): Promise<string | null> {
  if (kind === "node" || kind === "resource") return null;
  const [hold] = await fetchHolds(await cli.client(), status);
  return hold?.text ?? null;
}

/**
 * The status lists an outage or an unfit standby only after a delay, so this applies its rules now.
 */
async function whyUnserved(
  cli: Cli,
  { kind }: WaitGoal,
  { resources, atMs }: ClusterStatus,
): Promise<string | null> {
  if (kind === "node" || kind === "resource") return null;
  const hasPrimaries = resources.some(isPromotable);
  if (!hasPrimaries && !resources.some(hasStoppedPart)) return null;
  const [client, { planTransition }] = await Promise.all([
    cli.client(),
    import("@quorate/policy-engine"),
  ]);
  const decision = planTransition(await fetchCib(client), atMs, "none");
  const outage = rootCauses(judgeServices(decision)).find(({ needs }) => needs !== undefined);
  if (outage !== undefined) return shortfallFinding(outage).summary;
  if (!hasPrimaries) return null;
  const [blocker] = await unacceptedBlockers(client, decision, atMs);
  if (blocker !== undefined) return blocker.summary;
  return unacceptedFindings(await client.replication()).find(blocksWork)?.summary ?? null;
}

function hasStoppedPart({ disabled, nodes, children }: ResourceStatus): boolean {
  return !disabled && (nodes.length === 0 || children.some(hasStoppedPart));
}

function isPromotable({ promotable, children }: ResourceStatus): boolean {
  return promotable || children.some(isPromotable);
}

function parseTimeout(text: string): number {
  const ms = parseDuration(text, { bareUnitMs: 1_000 });
  if (ms === null || ms <= 0) throw new InvalidArgumentError("A duration looks like 90s or 5min.");
  return ms;
}

function parseStable(text: string): number {
  const ms = parseDuration(text, { bareUnitMs: 1_000 });
  if (ms === null || ms < 0) throw new InvalidArgumentError("A duration looks like 0 or 10s.");
  return ms;
}
