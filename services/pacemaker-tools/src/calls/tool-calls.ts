/**
 * Runs Pacemaker-compatible tools inside a long-lived process, which saves frequent callers such as
 * agents the 0.5 s start of Node.js.
 * A request is one line of percent-encoded words: `TOOL NAME=VALUE... -- FLAG...` (environment,
 * then flags).
 * The reply is a line `EXIT BYTES`, then BYTES bytes of standard output, then standard error. The
 * reply `none` means that the call needs a separate process, because it accesses files or may take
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
/** Tools that neither access files nor block, except with the flags matched below. */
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
/**
 * Matches the help spelling (such as `--xml-file=FILE`) of flags that access a file or take long. A
 * call with such a flag needs a separate process.
 */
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

/** Returns a function that runs the call, or null if it needs a separate process. */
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

/**
 * Decodes a request. Returns no words if any is invalid UTF-8, so that a separate process gets the
 * raw bytes.
 */
function wordsOf(line: string): readonly string[] {
  try {
    return line.split(" ").map(decodeURIComponent);
  } catch {
    return [];
  }
}

/**
 * True if the call can run in this process. That includes invalid command lines, which the tool
 * rejects immediately.
 */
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
  throw new QuorateError("QUORATE_UNSAFE", "this call needs a separate process");
}

/**
 * Disables file and terminal access: this process does not share the caller's files or terminal.
 */
const CLOSED = {
  cwd: "/",
  terminalRows: () => Number.POSITIVE_INFINITY,
  readFile: refuse,
  writeFile: refuse,
  replaceFile: refuse,
  readInput: refuse,
  onInterrupt: () => () => {},
} as const satisfies Partial<CliEnvironment>;
