/** Implements `--output-as text|json` for commands that change the cluster. */
import { formatVersion } from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { type Command, Option } from "commander";
import type { Cli, Facts, OutputAs } from "./cli.ts";
import { EXIT, codeOfExit } from "./failure/exit-code.ts";
import { type FailureJson, failureOf } from "./failure/failure-json.ts";

type Change<Args extends readonly unknown[]> = (cli: Cli, ...args: Args) => Promise<number>;

/**
 * Overrides that disable prompts. They apply with JSON output, because the caller is then a script.
 */
const UNATTENDED = { isTerminal: false, isTyped: false, askLine: async () => null } as const;

/**
 * Registers the function `change` as the command's action. The function must use only the `cli`
 * argument that it receives, so that its output can be captured.
 */
export function addChangeAction<Args extends readonly unknown[]>(
  cli: Cli,
  command: Command,
  change: Change<Args>,
): void {
  withChangeFormat(cli, command).action(
    cli.action((...args: Args) => {
      const { outputAs = "text" } = command.opts<{ readonly outputAs?: OutputAs }>();
      return reportChange(cli, { outputAs }, (on) => change(on, ...args));
    }),
  );
}

/** Adds `--output-as`. With `--output-as json`, usage errors are printed as JSON too. */
export function withChangeFormat(cli: Cli, command: Command): Command {
  const format = new Option("--output-as <format>", "output format").choices(["text", "json"]);
  return command.addOption(format).exitOverride((error) => {
    const { outputAs } = command.opts<{ readonly outputAs?: OutputAs }>();
    if (error.exitCode !== 0 && outputAs === "json") cli.printJson({ error: failureOf(error) });
    throw error;
  });
}

/**
 * Runs `change` and prints its result as text or JSON. JSON example: `{ "cib": "0.13.0", "said":
 * ["web now prefers node2"] }`, plus any fields passed to `cli.note`. `cib` is the new CIB version,
 * or null if the configuration did not change. `said` holds the text output. On failure, the JSON
 * gets an `error` field, and the error is also printed to standard error. A dry run must print
 * its own JSON, unless it fails.
 */
export async function reportChange(
  cli: Cli,
  options: { readonly outputAs?: OutputAs; readonly dryRun?: boolean },
  change: (cli: Cli) => Promise<number>,
): Promise<number> {
  const { outputAs = "text", dryRun = false } = options;
  if (dryRun) return withJsonFailure(cli, outputAs, () => change(cli));
  if (outputAs === "text") return change(cli);
  let text = "";
  let cib: string | null = null;
  let facts: Facts = {};
  const write = (more: string): void => void (text += more);
  const print = (line: string): void => write(`${line}\n`);
  const quiet: Cli = {
    ...cli,
    environment: { ...cli.environment, ...UNATTENDED, write },
    print,
    printText: print,
    printLine: print,
    note: (more) => void (facts = { ...facts, ...more }),
    client: async () => trackingVersion(await cli.client(), (version) => (cib = version)),
  };
  const printResult = (error?: FailureJson): void => {
    const said = text.split("\n").filter((line) => line !== "");
    cli.printJson({ cib, said, ...facts, ...(error === undefined ? {} : { error }) });
  };
  let exit: number;
  try {
    exit = await change(quiet);
  } catch (error) {
    printResult(failureOf(error));
    throw error;
  }
  const isDone = exit === EXIT.ok;
  printResult(isDone ? undefined : { code: codeOfExit(exit), message: `exit code ${exit}` });
  return exit;
}

/**
 * Runs `work`. If `work` throws and JSON output was requested, prints the error as JSON. On
 * success, `work` must print its own JSON.
 */
export async function withJsonFailure<T>(
  cli: Cli,
  outputAs: OutputAs,
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (outputAs === "json") cli.printJson({ error: failureOf(error) });
    throw error;
  }
}

function trackingVersion(
  client: QuorateClient,
  onVersion: (version: string) => void,
): QuorateClient {
  const cibApply: QuorateClient["cibApply"] = async (...request) => {
    const made = await client.cibApply(...request);
    onVersion(formatVersion(made.version));
    return made;
  };
  // A copy would lack the calls that the client of a CIB file only refuses
  return new Proxy(client, {
    get: (_, name) => (name === "cibApply" ? cibApply : Reflect.get(client, name)),
  });
}
