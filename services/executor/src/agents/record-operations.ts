/**
 * Records each agent run for `quorate resource log`. Failures are also written to a file, because
 * their evidence is needed most after the node was fenced. A repeated failure causes no write.
 */
import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { type NodeName, maskValue, reasonOf } from "@quorate/core";
import {
  OperationLog,
  type OperationQuery,
  type OperationRecord,
  hasFoundOtherDisk,
  isFailure,
  isLook,
} from "@quorate/executor";
import { type Clock, type Logger, writeDurable } from "@quorate/runtime";
import type { AgentRunner, Ended, SpawnRequest } from "./agent-run.ts";

export interface RecorderOptions {
  readonly node: NodeName;
  readonly file: string;
  readonly clock: Clock;
  readonly log: Logger;
}

export interface OperationRecorder {
  /** Returns a runner that records the runs of `run`. */
  wrap(run: AgentRunner): AgentRunner;
  list(query: OperationQuery): readonly OperationRecord[];
}

/** A resource that keeps failing must not keep the disk busy. */
const WRITE_PAUSE_MS = 1_000;

export async function openOperationRecorder(options: RecorderOptions): Promise<OperationRecorder> {
  const { node, file, clock, log } = options;
  const records = new OperationLog();
  for (const record of await readFailures(file, log)) records.add(record);
  let state: "saved" | "writing" | "changedWhileWriting" = "saved";
  /** The operations whose failure this process has saved. An older failure may have ended since. */
  const saved = new Set<string>();

  async function save(): Promise<void> {
    state = "writing";
    await writeDurable(file, JSON.stringify(records.failures), 0o600).catch((error: unknown) => {
      saved.clear();
      log.warn({ file, why: reasonOf(error) }, "cannot save the output of failed operations");
    });
    await sleep(WRITE_PAUSE_MS, undefined, { ref: false });
    if (state === "writing") state = "saved";
    else void save();
  }

  function add(
    { operation }: SpawnRequest,
    ended: Ended,
    times: Pick<OperationRecord, "startedAtMs" | "elapsedMs">,
  ): void {
    const { resource, task, intervalMs } = operation;
    const { outcome, stdout = "", stderr = "", hang: evidence = [] } = ended;
    const failed = isFailure({ operation, ...outcome }) && !hasFoundOtherDisk(operation, outcome);
    const output = { stdout: masked(stdout), stderr: masked(stderr), evidence };
    const record: OperationRecord = {
      node,
      resource,
      task,
      intervalMs,
      ...times,
      status: outcome.status,
      rc: outcome.rc,
      exitReason: outcome.exitReason,
      isFailure: failed,
      ...output,
    };
    const key = `${resource}/${task}/${intervalMs}`;
    const isNewFailure = failed && !(saved.has(key) && records.isRepeat(record));
    records.add(record);
    if (!isNewFailure) return;
    saved.add(key);
    if (state === "saved") void save();
    else state = "changedWhileWriting";
  }

  return {
    list: (query) => records.list(query),
    wrap: (run) => (request) => {
      if (isLook(request.operation)) return run(request);
      const [startedAtMs, beganMs] = [clock.wallMs(), clock.nowMs()];
      const running = run(request);
      let isCancelled = false;
      void running.ended.then((ended) => {
        const elapsedMs = Math.round(clock.nowMs() - beganMs);
        if (!isCancelled) add(request, ended, { startedAtMs, elapsedMs });
      });
      const kill = (): void => {
        isCancelled = true;
        running.kill();
      };
      return { ...running, kill };
    },
  };
}

/** Masks credentials that are not parameters of the resource, such as a password in a URL. */
function masked(output: string): string {
  return output === "" ? "" : maskValue("output", output).text;
}

/** The file only serves diagnosis, so a damaged one must not keep the executor from starting. */
async function readFailures(file: string, log: Logger): Promise<readonly OperationRecord[]> {
  try {
    const stored: unknown = JSON.parse(await readFile(file, "utf8"));
    return Array.isArray(stored) ? stored.filter(isRecord) : [];
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT")
      log.warn({ file }, "cannot read the output of earlier failed operations");
    return [];
  }
}

function isRecord(value: Partial<OperationRecord> | null): value is OperationRecord {
  if (value === null || !Array.isArray(value.evidence)) return false;
  const { node, resource, task, status, exitReason, stdout, stderr, evidence } = value;
  const texts = [node, resource, task, status, exitReason, stdout, stderr, ...evidence];
  const numbers = [value.intervalMs, value.startedAtMs, value.elapsedMs, value.rc];
  return texts.every((text) => typeof text === "string") && numbers.every(Number.isSafeInteger);
}
