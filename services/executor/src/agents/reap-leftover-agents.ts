/**
 * Finds and kills agents that outlived the executor. Each agent is started with a marker
 * environment variable, so the agent can be found even if the executor died before storing its pid.
 * Daemons started by an agent inherit the marker, but the search matches only the agent process
 * itself.
 */
import { readFileSync, readdirSync } from "node:fs";
import type { ExecutorEffect } from "@quorate/executor";
import { unitOf } from "@quorate/ocf";
import { groupAlive, killGroup, processStartTime } from "@quorate/runtime";
import { sleep } from "@quorate/runtime/timer";

const MARKER = "QUORATE_RUN";
const POLL_MS = { first: 10, max: 1_000 };

interface RunId {
  readonly session: string;
  readonly callId: number;
  readonly recordedAs?: number;
}

export function runMarker({ session, callId, recordedAs = callId }: RunId): Record<string, string> {
  return { [MARKER]: `${session}.${recordedAs}` };
}

/**
 * Maps each value of the marker variable, which identifies an agent run, to the pids of the
 * processes that have it.
 */
export type MarkedProcesses = ReadonlyMap<string, readonly string[]>;

/**
 * Scans /proc for processes that have the marker environment variable. The scan blocks the executor
 * for tens of milliseconds on a large machine.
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
 * Kills an agent that outlived the previous executor, and resolves when all its processes have
 * exited. If the agent itself has already exited, its process group is not killed, because the
 * group may contain the daemon that the agent started.
 */
export async function reap(
  effect: Extract<ExecutorEffect, { kind: "reap" }>,
  signal: AbortSignal,
  marked: () => MarkedProcesses = findMarked,
): Promise<void> {
  const startTime = effect.pid === null ? null : processStartTime(effect.pid);
  if (startTime !== null && effect.startTime !== null && startTime !== effect.startTime) return;
  // If no pid was stored or that process has exited, search for the marker environment variable. An
  // agent that was retried because of a missing dependency runs under a pid other than the stored
  // pid.
  const pids =
    effect.pid === null || startTime === null ? findRuns(effect, marked()) : [effect.pid];
  await Promise.all(pids.map((pid) => killUntilGone(pid, signal)));
}

/** Kills the monitors of this session once. A daemon that one of them has started survives. */
export function reapLooks(session: string, marked: MarkedProcesses): void {
  const pids = [...marked].flatMap(([marker, own]) =>
    marker.startsWith(`${MARKER}=${session}.`) ? own : [],
  );
  for (const pid of pids) {
    const words = readProc(pid, "cmdline").split("\0");
    if (words.includes("monitor") || words.includes("status")) killGroup(Number(pid));
  }
}

/**
 * Kills a process group repeatedly until it is gone. A process in uninterruptible sleep survives
 * until its I/O completes.
 */
export async function killUntilGone(group: number, signal: AbortSignal): Promise<void> {
  for (
    let waitMs = POLL_MS.first;
    !signal.aborted && groupAlive(group);
    waitMs = Math.min(waitMs * 2, POLL_MS.max)
  ) {
    killGroup(group);
    await sleep(waitMs, { ref: false });
  }
}

/**
 * Returns the process group leaders that carry the marker and have the agent and the action on
 * their command line. The repeats of a monitor share a marker, so there may be several.
 */
function findRuns(
  effect: Extract<ExecutorEffect, { kind: "reap" }>,
  marked: MarkedProcesses,
): readonly number[] {
  const marker = `${MARKER}=${effect.session}.${effect.callId}`;
  const { agent, task } = effect.operation;
  return (marked.get(marker) ?? []).flatMap((name) => {
    const words = readProc(name, "cmdline").split("\0");
    // Init scripts call the monitor action "status".
    const action = words.includes(task) || (task === "monitor" && words.includes("status"));
    const names = new Set([agent.type, unitOf(agent.type)]);
    const isAgent = action && words.some((word) => names.has(word.split("/").at(-1) ?? ""));
    return isAgent && groupAlive(Number(name)) ? [Number(name)] : [];
  });
}

function readProc(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "latin1");
  } catch {
    return ""; // the process has exited or belongs to another user
  }
}
