/**
 * Runs Pacemaker-compatible tools inside a long-lived process, so that frequent callers such as
 * agents avoid the 0.5 s startup of Node.js.
 * A request is one line of percent-encoded words: `TOOL NAME=VALUE... -- FLAG...` (environment
 * variables, then flags). The reply is a line `EXIT BYTES`, then BYTES bytes of standard output,
 * then standard error. The reply `none` means that the caller must run the tool in a separate
 * process, because the call accesses files or may take long.
 */
import type { CliEnvironment } from "@quorate/cli";
import { QuorateError } from "@quorate/core";
import { runStatusCall, statusCall } from "./status-call.ts";

export interface ToolCallParts {
  readonly environment: Pick<CliEnvironment, "connect" | "user" | "wallMs">;
  readonly version: string;
}

const NONE = "none";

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
  const run = await runnerOf(name, args, environment, parts.version);
  if (run === null) return NONE;
  const exit = await run();
  return `${exit} ${Buffer.byteLength(output)}\n${output}${errors}`;
}

/** Returns a function that runs the tool call, or null if the call needs a separate process. */
async function runnerOf(
  name: string,
  args: readonly string[],
  environment: CliEnvironment,
  version: string,
): Promise<(() => Promise<number>) | null> {
  if (name === "quorate") {
    const status = statusCall(args, environment);
    return status === null ? null : () => runStatusCall(status, environment);
  }
  // Loading these tools would delay the first `quorate status`
  const { pacemakerCall } = await import("./pacemaker-call.ts");
  return pacemakerCall(name, args, environment, version);
}

function terminalOf(
  env: CliEnvironment["env"],
): Pick<CliEnvironment, "isTerminal" | "terminalColumns"> {
  const columns = env["COLUMNS"];
  return { isTerminal: columns !== undefined, terminalColumns: () => Number(columns) };
}

/**
 * Decodes a request line into words. Returns an empty list if any word is invalid UTF-8. The call
 * then runs in a separate process, which receives the raw bytes.
 */
function wordsOf(line: string): readonly string[] {
  try {
    return line.split(" ").map(decodeURIComponent);
  } catch {
    return [];
  }
}

async function refuse(): Promise<never> {
  throw new QuorateError("QUORATE_UNSAFE", "this call needs a separate process");
}

/**
 * Environment overrides that disable file and terminal access, because this process does not share
 * the caller's files or terminal.
 */
const CLOSED = {
  cwd: "/",
  terminalRows: () => Number.POSITIVE_INFINITY,
  readFile: refuse,
  writeFile: refuse,
  replaceFile: refuse,
  readInput: refuse,
  readInputBytes: refuse,
  onInterrupt: () => () => {},
} as const satisfies Partial<CliEnvironment>;
