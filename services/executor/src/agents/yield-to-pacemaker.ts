/**
 * Keeps the executor from changing resources while a Pacemaker runs on the same machine. Each
 * manager would undo the other's work, and a resource that Quorate reports as stopped may be
 * restarted by Pacemaker a moment later.
 *
 * - Monitors run, so the status stays true.
 * - A stop or demote succeeds only if a probe finds that there is nothing to do.
 * - Every other operation fails as "agent not run". The scheduler then starts the resource on
 *   another node, or blocks it if it may be active here. It does not fence the node.
 * - Without quorum, stops and demotes do run, because other nodes may be taking over.
 */
import type { Operation, RunOutcome } from "@quorate/executor";
import { OCF_EXIT } from "@quorate/ocf";
import { type AgentRunner, type SpawnRequest, neverRun, settled } from "./agent-run.ts";

export interface YieldOptions {
  readonly isPacemakerRunning: () => boolean;
  readonly hasQuorum: (operation: Operation) => boolean;
  readonly nowMs: () => number;
}

const WHY = "Pacemaker is running on this node (systemctl mask --now pacemaker)";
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
    // Starting or stopping a fence device changes nothing on this machine.
    if (task === "monitor" || agent.class === "stonith" || !isThere()) return run(request);
    if (task !== "stop" && task !== "demote") return settled(neverRun(operation, WHY));
    if (!options.hasQuorum(operation)) return run(request);
    const probe = run({
      ...request,
      operation: { ...operation, task: "monitor", targetRc: OCF_EXIT.notRunning },
    });
    const ended = probe.ended.then((end) => ({ ...end, outcome: judge(request, end.outcome) }));
    return { ...probe, ended };
  };
}

/** Returns the outcome of a stop or demote that was replaced by a probe. */
function judge({ operation, active }: SpawnRequest, { status, rc }: RunOutcome): RunOutcome {
  const done = (code: number): RunOutcome => ({ status: "done", rc: code, exitReason: "" });
  if (status !== "done") return neverRun(operation, WHY);
  if (operation.task === "demote") {
    return rc === OCF_EXIT.ok || rc === OCF_EXIT.notRunning ? done(rc) : neverRun(operation, WHY);
  }
  const isStopped = rc === OCF_EXIT.notRunning || (rc === OCF_EXIT.notInstalled && !active);
  return isStopped ? done(OCF_EXIT.ok) : neverRun(operation, WHY);
}
