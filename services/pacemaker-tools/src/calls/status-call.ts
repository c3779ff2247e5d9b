/**
 * `quorate status -1` for bin/quorate, as the tools of tool-calls.ts. Only what succeeds is told
 * here: after anything else the command starts a process of its own, which has the words for it.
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

/** `args` behind `quorate`. Null: the call needs a process of its own. */
export function statusCall(
  [command, ...args]: readonly string[],
  { isTerminal }: Pick<CliEnvironment, "isTerminal">,
): StatusOptions | null {
  const given = command === "status" ? flagsOf(args) : null;
  if (given === null) return null;
  const { "output-as": outputAs = "text", "one-shot": isOnce = false, inactive = false } = given;
  if (outputAs === "json") return { inactive, outputAs };
  // On a terminal it would stay, and follow the cluster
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
    return EXIT.disconnected; // a new connection may do better, whatever it was
  } finally {
    await cli.close();
  }
}
