/**
 * Keeps the executor from changing resources while a Pacemaker runs on the same machine. Each
 * manager would undo the other's work, and a resource that Quorate reports as stopped may be
 * restarted by Pacemaker a moment later.
 *
 * - Monitors run, so the status stays true.
 * - Notifications run. The scheduler ignores their failure and does not repeat them, so a replica
 *   would miss a change of its primary.
 * - A stop or demote succeeds only if a probe finds that there is nothing to do. If the resource
 *   was active and the probe says "not running", the real stop runs: a daemon that has crashed may
 *   have left children behind.
 * - Every other operation fails as "agent not run". The scheduler then starts the resource on
 *   another node, or blocks it if it may be active here. It does not fence the node.
 * - Without quorum, stops and demotes do run, because other nodes may be taking over.
 */
import type { Operation, RunOutcome } from "@quorate/executor";
import { OCF_EXIT } from "@quorate/ocf";
import {
  type AgentRun,
  type AgentRunner,
  type SpawnRequest,
  neverRun,
  settled,
} from "./agent-run.ts";

export interface YieldOptions {
  readonly isPacemakerRunning: () => boolean;
  readonly hasQuorum: (operation: Operation) => boolean;
  readonly nowMs: () => number;
}

const WHY = "Pacemaker is running on this node (systemctl stop pacemaker, then mask it)";
/**
 * How long "no Pacemaker" is believed, so that a failover reads /proc once. The opposite is never
 * cached: an operation right after Pacemaker has stopped must run.
 */
const ABSENT_MS = 1_000;

export function yieldToPacemaker(run: AgentRunner, options: YieldOptions): AgentRunner {
  let absentAtMs = Number.NEGATIVE_INFINITY;
  const isThere = (): boolean => {
    if (options.nowMs() - absentAtMs < ABSENT_MS) return false;
    if (options.isPacemakerRunning()) return true;
    absentAtMs = options.nowMs();
    return false;
  };
  return (request) => {
    const { operation } = request;
    const { task, agent } = operation;
    if (task === "monitor" || task === "notify") return run(request);
    // Starting or stopping a fence device changes nothing on this machine.
    if (agent.class === "stonith" || !isThere()) return run(request);
    if (task !== "stop" && task !== "demote") return settled(neverRun(operation, WHY));
    if (!options.hasQuorum(operation)) return run(request);
    const probe = run({
      ...request,
      operation: { ...operation, task: "monitor", targetRc: OCF_EXIT.notRunning },
    });
    if (task === "stop" && request.active) return stopAfterProbe(probe, run, request);
    const ended = probe.ended.then((end) => ({ ...end, outcome: judge(request, end.outcome) }));
    return { ...probe, ended };
  };
}

/**
 * Runs the real stop if the probe says "not running", and refuses it otherwise. A run reports only
 * one pid. It is that of the stop, which must not outlive a crashed executor.
 */
function stopAfterProbe(probe: AgentRun, run: AgentRunner, request: SpawnRequest): AgentRun {
  let current = probe;
  let isKilled = false;
  const stop = probe.ended.then(({ outcome: { status, rc } }): AgentRun | null => {
    if (isKilled || status !== "done" || rc !== OCF_EXIT.notRunning) return null;
    current = run(request);
    return current;
  });
  const refused = probe.ended.then((end) => ({
    ...end,
    outcome: neverRun(request.operation, WHY),
  }));
  return {
    pid: stop.then((started) => started?.pid ?? null),
    ended: stop.then((started) => started?.ended ?? refused),
    lateStderr: stop.then(() => current.lateStderr ?? ""),
    mayBeLeft: () => current.mayBeLeft?.() === true,
    kill: () => {
      isKilled = true;
      current.kill();
    },
  };
}

/** Returns the outcome of a demote, or of an inactive resource's stop, that a probe replaced. */
function judge({ operation }: SpawnRequest, { status, rc }: RunOutcome): RunOutcome {
  const done = (code: number): RunOutcome => ({ status: "done", rc: code, exitReason: "" });
  if (status !== "done") return neverRun(operation, WHY);
  if (operation.task === "demote") {
    return rc === OCF_EXIT.ok || rc === OCF_EXIT.notRunning ? done(rc) : neverRun(operation, WHY);
  }
  const isStopped = rc === OCF_EXIT.notRunning || rc === OCF_EXIT.notInstalled;
  return isStopped ? done(OCF_EXIT.ok) : neverRun(operation, WHY);
}
