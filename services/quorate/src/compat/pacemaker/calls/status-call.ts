/**
 * Lets the executor process answer `quorate status -1` for the bin/quorate script, which saves
 * starting Node.js. tool-calls.ts does the same for Pacemaker's tools. Only successful output is
 * returned. After a failure, bin/quorate starts the full CLI, which prints the proper error.
 */
import { parseArgs } from "node:util";
import { type CliEnvironment, EXIT, createCli } from "@quorate/cli";
import { type StatusOptions, printStatus } from "@quorate/status-view";

type Flags = ReturnType<typeof parseArgs<{ options: typeof FLAGS }>>["values"];

const FLAGS = {
  "one-shot": { type: "boolean", short: "1" },
  inactive: { type: "boolean", short: "r" },
  "output-as": { type: "string" },
} as const;

/**
 * Parses the arguments after `quorate`. Returns null if the executor cannot answer this command, so
 * that the full CLI must run in a separate process.
 */
export function statusCall(
  [command, ...args]: readonly string[],
  { isTerminal }: Pick<CliEnvironment, "isTerminal">,
): StatusOptions | null {
  const given = command === "status" ? flagsOf(args) : null;
  if (given === null) return null;
  const { "output-as": outputAs = "text", "one-shot": isOnce = false, inactive = false } = given;
  if (outputAs === "json") return { inactive, outputAs };
  // On a terminal, `quorate status` without `-1` runs until interrupted, so that command needs a
  // separate process.
  return outputAs === "text" && (isOnce || !isTerminal) ? { inactive, outputAs } : null;
}

function flagsOf(args: readonly string[]): Flags | null {
  try {
    return parseArgs({ args: [...args], options: FLAGS }).values;
  } catch {
    return null;
  }
}

export async function runStatusCall(
  options: StatusOptions,
  environment: CliEnvironment,
): Promise<number> {
  const cli = createCli(environment, () => undefined);
  try {
    await printStatus(cli, options);
    return EXIT.ok;
  } catch {
    return EXIT.disconnected; // whatever the error, the caller retries with a new connection
  } finally {
    await cli.close();
  }
}
