/** Selects the calls of Pacemaker's tools that the executor process can answer. */
import type { CliEnvironment } from "@quorate/cli";
import { parseFlags } from "../parse-flags.ts";
import { runCrm } from "../run-crm.ts";
import { toolNamed } from "../tools.ts";

/**
 * The tools that can run inside this process, because they neither access files nor block. Calls
 * with a flag that OWN_PROCESS matches are the exception.
 */
const TOOLS: ReadonlySet<string> = new Set([
  "cibadmin",
  "corosync-cfgtool",
  "corosync-quorumtool",
  "crm_attribute",
  "crm_failcount",
  "crm_mon",
  "crm_node",
  "crm_resource",
  "crm_standby",
  "crmadmin",
  "pacemakerd",
]);
/**
 * Matches the flags that access a file, run an agent or take long, as they are written in the help
 * text (such as `--xml-file=FILE`). A call with such a flag needs a separate process.
 */
const OWN_PROCESS =
  /=(?:FILE|DEST)$|--xml-pipe|--interval=TIMESPEC|--(?:wait|validate|show-meta|list-ag|list-ocf)/;

/** Returns a function that runs the tool, or null if the call needs a separate process. */
export function pacemakerCall(
  name: string,
  args: readonly string[],
  environment: CliEnvironment,
  version: string,
): (() => Promise<number>) | null {
  if (!fitsHere(name, args, environment)) return null;
  return () => runCrm([name, ...args], environment, { version });
}

/**
 * True if the tool call can run in this process. An invalid command line can run here too, because
 * the tool rejects it immediately.
 */
function fitsHere(
  called: string,
  args: readonly string[],
  { isTerminal }: CliEnvironment,
): boolean {
  const tool = toolNamed(called);
  if (tool === null || !TOOLS.has(called)) return false;
  try {
    const { given } = parseFlags(tool.flags, args);
    if (isTerminal && !given.has("oneShot")) return false;
    return given.all.every(({ name }) => !OWN_PROCESS.test(tool.flags[name]?.spelling ?? ""));
  } catch {
    return !isTerminal;
  }
}
