/** Runs `quorate-database step` for the steps of a database run, detached like a hook. */
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type NodeName, QuorateError, reasonOf } from "@quorate/core";
import type {
  HelperId,
  HelperOrder,
  HelperPorts,
  HelperResult,
  HelperWatch,
} from "@quorate/policy-engine";
import { WORK_LIMITS } from "@quorate/replica";
import { type HookPaths, awaitHook, endHook, lastHookId, startHook } from "./detached-hook.ts";
import { lastLine, masked, oneLine, tailOf } from "./shown-output.ts";

/** The facts about this node that both `step` and `inspect` need. */
export interface HelperSite {
  readonly node: NodeName;
  /** Null if the installation lacks it. */
  readonly program: string | null;
  readonly env: Record<string, string>;
  /** The client address of this policy-engine. */
  readonly socket: string;
  /** Returns the texts to mask in the helper's output. */
  readonly secrets: () => readonly string[];
  /** Ends the wait for a helper. The helper itself continues. */
  readonly signal: AbortSignal;
}

export interface HelperParts extends HelperSite {
  /** `run` is a directory for the helper alone, which is created on demand. */
  readonly paths: HookPaths;
  readonly hasOwnScope: boolean;
}

export const MISSING_HELPER = "bin/quorate-database is missing: install Quorate again";
const PROGRESS_POLL_MS = 500;
const PROGRESS_LENGTH_MAX = 100;

export function createHelperPorts(parts: HelperParts): HelperPorts {
  const { node, program, socket, paths, hasOwnScope, signal } = parts;
  const taskFile = join(paths.run, "task.json");
  const stampFile = join(paths.run, "run-started");
  const progressFile = join(paths.run, "progress");
  const resultFile = join(paths.run, "result.json");
  let starting: Promise<unknown> = Promise.resolve();

  async function start(order: HelperOrder): Promise<void> {
    const { task: id, runId, action, job, facts, timeoutMs } = order;
    if (program === null) throw new QuorateError("QUORATE_NOT_FOUND", MISSING_HELPER);
    await awaitHook(paths, id, signal);
    await rm(paths.run, { recursive: true, force: true });
    await mkdir(paths.run, { mode: 0o700 });
    const places = { socket, progressFile, resultFile };
    const task = JSON.stringify({ runId, action, node, job, facts, ...places });
    await writeFile(taskFile, task, { mode: 0o600 });
    await writeFile(stampFile, String(order.runStartedAtMs));
    const env = { ...parts.env, QUORATE_DATABASE_TASK: taskFile };
    const command = { program, args: ["step"], env, clearsGroup: true };
    await startHook(paths, { id, ...command, timeoutMs, hasOwnScope });
  }

  async function resultOf(task: number): Promise<HelperResult> {
    const end = await awaitHook(paths, task, signal);
    await rm(taskFile, { force: true });
    const written = parseResult(await readFile(resultFile, "utf8").catch(() => ""));
    if (end === 0 && written !== null)
      return { outcome: "ok", detail: shown(written.text), facts: written.facts };
    if (typeof end === "number" && end !== 0 && written?.text) return failed(shown(written.text));
    const how = { timeout: "took too long", lost: "ended without a result", 0: "left no result" };
    const what = how[end as keyof typeof how] ?? `exited with ${end}`;
    const line = lastLine(masked(await tailOf(paths.log), parts.secrets())).slice(0, 200);
    return failed(`the helper ${what}${line && `: ${line}`} (output in ${paths.log})`);
  }

  function shown(text: string): string {
    return oneLine(masked(text, parts.secrets())).slice(0, WORK_LIMITS.textLength);
  }

  async function follow(result: Promise<HelperResult>, watch: HelperWatch): Promise<void> {
    let isWatched = true;
    let last = "";
    const readProgress = async (): Promise<void> => {
      const text = await tailOf(progressFile).catch(() => "");
      // The file is empty for a moment while the helper overwrites it
      if (!isWatched || signal.aborted || text === "" || text === last) return;
      last = text;
      watch.onProgress(shown(text).slice(0, PROGRESS_LENGTH_MAX));
    };
    const timer = setInterval(() => void readProgress(), PROGRESS_POLL_MS);
    const ended = await result.catch((error: unknown) => failed(shown(reasonOf(error))));
    clearInterval(timer);
    isWatched = false;
    if (!signal.aborted) watch.onEnd(ended);
  }

  async function find(): Promise<HelperId | null> {
    const task = await lastHookId(paths);
    const stamp = await readFile(stampFile, "utf8").catch(() => "");
    return task === null ? null : { task, runStartedAtMs: Number(stamp) };
  }

  return {
    recover: (onFound, watch) =>
      void find().then((id) => {
        onFound(id);
        if (id !== null) void follow(resultOf(id.task), watch);
      }),
    begin(order, watch) {
      const started = start(order);
      starting = started.catch(() => {});
      // A launcher that timed out may still have started the helper
      const result = started.then(
        () => resultOf(order.task),
        (error: unknown) => endHook(paths, signal).then(() => Promise.reject(error)),
      );
      void follow(result, watch);
    },
    // The wait fails only when this process stops, and the next one decides again
    end: () => void starting.then(() => endHook(paths, signal)).catch(() => {}),
  };
}

function failed(detail: string): HelperResult {
  return { outcome: "failed", detail, facts: {} };
}

function parseResult(json: string): { text: string; facts: HelperResult["facts"] } | null {
  try {
    const { text = "", facts = {} } = JSON.parse(json) as { text?: unknown; facts?: object };
    const entries = Object.entries(facts);
    const isValid = entries.every(([, value]) => typeof value === "string");
    const fits = JSON.stringify(facts).length <= WORK_LIMITS.factsLength;
    if (typeof text !== "string" || !isValid || !fits) return null;
    return { text, facts: Object.fromEntries(entries) };
  } catch {
    return null;
  }
}
