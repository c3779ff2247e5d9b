/**
 * Agents that outlive the executor. Each run carries a marker in its environment, so that it is
 * found even when the executor died before it could write down the pid. Daemons that an agent
 * leaves behind inherit the marker, but they are no longer the agent: only the process of the agent
 * itself counts.
 */
import { readFileSync, readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { ExecutorEffect } from "@quorate/executor";
import { groupAlive, killGroup, processStartTime } from "@quorate/runtime";

const MARKER = "QUORATE_RUN";
const POLL_MS = { first: 10, max: 1_000 };

interface RunId {
  readonly session: string;
  readonly callId: number;
}

export function runMarker({ session, callId }: RunId): Record<string, string> {
  return { [MARKER]: `${session}.${callId}` };
}

/** Ids of the processes that carry a marker, by it. */
export type MarkedProcesses = ReadonlyMap<string, readonly string[]>;

/**
 * One look at all processes takes tens of milliseconds on a large machine, in which nobody gets an
 * answer.
 */
export function findMarked(): MarkedProcesses {
  const marked = new Map<string, string[]>();
  for (const name of readdirSync("/proc")) {
    if (!/^\d+$/.test(name)) continue;
    const marker = readProc(name, "environ")
      .split("\0")
      .find((text) => text.startsWith(`${MARKER}=`));
    if (marker !== undefined) marked.set(marker, [...(marked.get(marker) ?? []), name]);
  }
  return marked;
}

/**
 * Kills what is left of a run and resolves when nobody of it lives. When the agent itself is gone
 * its group is left alone: what remains of it is the daemon that it started.
 */
export async function reap(
  effect: Extract<ExecutorEffect, { kind: "reap" }>,
  signal: AbortSignal,
  marked: () => MarkedProcesses = findMarked,
): Promise<void> {
  const startTime = effect.pid === null ? null : processStartTime(effect.pid);
  if (startTime !== null && effect.startTime !== null && startTime !== effect.startTime) return;
  // An agent that lacked a part of itself was run again, as another process than the one written
  // down
  const pid = startTime === null ? findRun(effect, marked()) : effect.pid;
  if (pid !== null) await killUntilGone(pid, signal);
}

/**
 * Kills a group until nobody of it lives. A process in an uninterruptible wait can take as long as
 * its disk.
 */
export async function killUntilGone(group: number, signal: AbortSignal): Promise<void> {
  for (
    let waitMs = POLL_MS.first;
    !signal.aborted && groupAlive(group);
    waitMs = Math.min(waitMs * 2, POLL_MS.max)
  ) {
    killGroup(group);
    await sleep(waitMs, undefined, { ref: false });
  }
}

/**
 * The process that was started for a run: it carries the marker, leads its group, and is still the
 * agent with its action.
 */
function findRun(
  effect: Extract<ExecutorEffect, { kind: "reap" }>,
  marked: MarkedProcesses,
): number | null {
  const marker = `${MARKER}=${effect.session}.${effect.callId}`;
  const { agent, task } = effect.operation;
  for (const name of marked.get(marker) ?? []) {
    const words = readProc(name, "cmdline").split("\0");
    const action = words.includes(task) || (task === "monitor" && words.includes("status")); // init scripts call it so
    const isAgent = action && words.some((word) => word.split("/").at(-1) === agent.type);
    if (isAgent && groupAlive(Number(name))) return Number(name);
  }
  return null;
}

function readProc(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "latin1");
  } catch {
    return ""; // gone, or somebody else's
  }
}
