/** Runs `quorate-database inspect`, which gathers this node's facts for a database command. */
import { runProcess } from "@quorate/runtime";
import type { DatabaseAnswerProto } from "@quorate/wire";
import { type HelperSite, MISSING_HELPER } from "./database-helper.ts";
import { lastLine, masked } from "./shown-output.ts";

export const INSPECTION_TIMEOUT_MS = 60_000;
const ANSWER_LENGTH_MAX = 256 * 1024;
const ERROR_LENGTH_MAX = 500;
const RUNNING_MAX = 4;

export type Inspect = (request: string) => Promise<DatabaseAnswerProto>;

export function createInspection(site: HelperSite): Inspect {
  const { node, program, env, signal } = site;
  const refusal = (error: string): DatabaseAnswerProto => ({ node, answer: null, error });
  let running = 0;
  return async (request) => {
    if (program === null) return refusal(MISSING_HELPER);
    if (running >= RUNNING_MAX)
      return refusal(`${RUNNING_MAX} inspections are already running; try again later`);
    running += 1;
    const { code, timedOut, stdout, stderr, spawnError } = await runProcess({
      command: program,
      args: ["inspect"],
      env,
      cwd: "/",
      stdin: JSON.stringify({ node, request }),
      timeoutMs: INSPECTION_TIMEOUT_MS,
      outputLimit: ANSWER_LENGTH_MAX + 1,
      resetsPriority: true,
      signal,
    }).result.finally(() => (running -= 1));
    if (timedOut) return refusal(`no answer within ${INSPECTION_TIMEOUT_MS / 1000} s`);
    if (code !== 0) {
      const line = lastLine(masked(stderr, site.secrets())).slice(0, ERROR_LENGTH_MAX);
      return refusal(spawnError ?? (line || `the helper exited with ${code ?? "a signal"}`));
    }
    if (stdout.length > ANSWER_LENGTH_MAX) return refusal("the answer is larger than 256 KiB");
    return { node, answer: stdout, error: "" };
  };
}
