/**
 * Pacemaker's tools for programs that call them again and again, such as agents: without a Node.js
 * of their own, which takes half a second. A call is one line of words, each percent-encoded:
 *
 *     TOOL NAME=VALUE... -- FLAG...        environment, and flags
 *
 * The answer is a line `EXIT BYTES`, so many bytes of output, and what goes to standard error. Or
 * it is `none`: the call needs a process of its own, because it reads or writes files, or may take
 * long.
 */
import type { CliEnvironment } from "@quorate/cli";
import { QuorateError } from "@quorate/core";
import { runStatusCall, statusCall } from "./status-call.ts";
import { parseFlags } from "../parse-flags.ts";
import { runCrm } from "../run-crm.ts";
import type { GivenFlags } from "../tool.ts";
import { toolNamed } from "../tools.ts";

export interface ToolCallParts {
  readonly environment: Pick<CliEnvironment, "connect" | "user" | "wallMs">;
  readonly version: string;
}

const NONE = "none";
/** Those of which no flag but these reads or writes a file, or waits. */
const TOOLS: ReadonlySet<string> = new Set([
  "cibadmin",
  "crm_attribute",
  "crm_failcount",
  "crm_mon",
  "crm_node",
  "crm_resource",
  "crm_standby",
  "crmadmin",
  "pacemakerd",
]);
/** How flags are spelled that read or write a file, or take long. */
const OWN_PROCESS = /=(?:FILE|DEST)$|--xml-pipe|--interval=TIMESPEC|--wait/;

export async function answerToolCall(line: string, parts: ToolCallParts): Promise<string> {
  const words = wordsOf(line);
  const end = words.indexOf("--");
  if (end < 1) return NONE;
  const [name = "", ...settings] = words.slice(0, end);
  const args = words.slice(end + 1);
  const env = Object.fromEntries(
    settings.map((setting) => {
      const at = setting.indexOf("=");
      return [setting.slice(0, at), setting.slice(at + 1)];
    }),
  );
  let [output, errors] = ["", ""];
  const write = (text: string): void => void (output += text);
  const writeError = (text: string): void => void (errors += text);
  const surroundings = { ...parts.environment, ...CLOSED, env, write, writeError };
  const environment = { ...surroundings, ...terminalOf(env) };
  const run = runnerOf(name, args, environment, parts.version);
  if (run === null) return NONE;
  const exit = await run();
  return `${exit} ${Buffer.byteLength(output)}\n${output}${errors}`;
}

/** Null: this is for a process of its own. */
function runnerOf(
  name: string,
  args: readonly string[],
  environment: CliEnvironment,
  version: string,
): (() => Promise<number>) | null {
  if (name === "quorate") {
    const status = statusCall(args, environment);
    return status === null ? null : () => runStatusCall(status, environment);
  }
  if (!fitsHere(name, args, environment)) return null;
  return () => runCrm([name, ...args], environment, { version });
}

function terminalOf(
  env: CliEnvironment["env"],
): Pick<CliEnvironment, "isTerminal" | "terminalColumns"> {
  const columns = env["COLUMNS"];
  return { isTerminal: columns !== undefined, terminalColumns: () => Number(columns) };
}

/** None where a word is not UTF-8: a process of its own gets it as it is. */
function wordsOf(line: string): readonly string[] {
  try {
    return line.split(" ").map(decodeURIComponent);
  } catch {
    return [];
  }
}

/** What cannot be read is told by the tool itself, at once. */
function fitsHere(
  called: string,
  args: readonly string[],
  { isTerminal }: CliEnvironment,
): boolean {
  const tool = toolNamed(called);
  if (tool === null || !TOOLS.has(called)) return false;
  const given = flagsOf(() => parseFlags(tool.flags, args).given);
  if (isTerminal && given?.has("oneShot") !== true) return false;
  return (
    given?.all.every(({ name }) => !OWN_PROCESS.test(tool.flags[name]?.spelling ?? "")) !== false
  );
}

function flagsOf(read: () => GivenFlags): GivenFlags | null {
  try {
    return read();
  } catch {
    return null;
  }
}

async function refuse(): Promise<never> {
  throw new QuorateError("QUORATE_UNSAFE", "this needs a process of its own");
}

/** Nobody sits here, and the files are not those of the caller. */
const CLOSED = {
  cwd: "/",
  terminalRows: () => Number.POSITIVE_INFINITY,
  readFile: refuse,
  writeFile: refuse,
  replaceFile: refuse,
  readInput: refuse,
  onInterrupt: () => () => {},
} as const satisfies Partial<CliEnvironment>;
