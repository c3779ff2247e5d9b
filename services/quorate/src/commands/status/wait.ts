/** `quorate wait`: blocks until the cluster is healthy, a resource runs or a node is online. */
import { type Cli, CommandFailure, EXIT, pollUntil, parseDuration } from "@quorate/cli";
import { isQuorateError, reasonOf } from "@quorate/core";
import { type Command, InvalidArgumentError, Option } from "commander";
import { type WaitGoal, unmetCondition } from "./wait-goal.ts";

const TIMEOUT_MS = 60_000;

export function addWaitCommands(program: Command, cli: Cli): void {
  const wait = program
    .command("wait")
    .description("wait until the cluster, a resource or a node is ready (for scripts)");
  const add = (words: string, about: string, goalOf: (name: string) => WaitGoal): void => {
    const command = wait.command(words).description(about);
    command.addOption(
      new Option("--timeout <duration>", "how long to wait before exiting with 124: 90s, 5min")
        .argParser(parseTimeout)
        .default(TIMEOUT_MS, "60s"),
    );
    // `wait healthy` takes no name argument, so for that command commander passes the options
    // object as `name`
    command.action(
      cli.action((name: unknown) =>
        waitFor(cli, goalOf(String(name)), command.opts<{ readonly timeout: number }>().timeout),
      ),
    );
  };
  add(
    "healthy",
    "wait until there is quorum, all nodes are online, all enabled resources run, no " +
      "action is in progress, and two-node mode, if it is on, is ready",
    () => ({
      kind: "healthy",
    }),
  );
  add("resource <resource>", "wait until a resource and all its members are running", (name) => ({
    kind: "resource",
    name,
  }));
  add("node <node>", "wait until a node is online", (name) => ({ kind: "node", name }));
}

async function waitFor(cli: Cli, goal: WaitGoal, timeoutMs: number): Promise<number> {
  let lack = "the cluster has not answered yet";
  const poll = async (): Promise<true | null> => {
    try {
      const found = unmetCondition(goal, await (await cli.client()).status());
      if (found === null) return true;
      if (found.unknown) throw new CommandFailure(EXIT.notFound, found.text);
      lack = found.text;
      return null;
    } catch (error) {
      if (isQuorateError(error) && error.code === "QUORATE_FORBIDDEN") {
        throw new CommandFailure(4, error.message, error.code);
      }
      lack = reasonOf(error);
      throw error; // the poll loop retries service errors, such as "not started yet"
    }
  };
  const stop = new AbortController();
  const forget = cli.environment.onInterrupt(() => stop.abort());
  const found = await pollUntil(poll, { seconds: timeoutMs / 1000, signal: stop.signal });
  forget();
  if (found !== null) return EXIT.ok;
  if (stop.signal.aborted) return EXIT.interrupted;
  throw new CommandFailure(EXIT.timeout, `timed out after ${timeoutMs / 1000} s: ${lack}`);
}

function parseTimeout(text: string): number {
  const ms = parseDuration(text, { bareUnitMs: 1_000 });
  if (ms === null || ms <= 0) throw new InvalidArgumentError("A duration looks like 90s or 5min.");
  return ms;
}
