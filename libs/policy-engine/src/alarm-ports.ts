/** Connects the watches for direct alarms and outages to a running policy loop. */
import type { Timers } from "@quorate/core";
import type { AlarmPorts } from "./background/alarm-watch.ts";
import type { PolicyLoop } from "./policy-loop.ts";
import { awaitingWork } from "./problems/awaited-work.ts";
import { diskStalls } from "./problems/disk-stalls.ts";

export function alarmPorts(loop: PolicyLoop, clock: Pick<Timers, "nowMs">): AlarmPorts {
  const { engine } = loop;
  const pauseLeftMs: AlarmPorts["pauseLeftMs"] = (node) =>
    Math.max(
      engine.liveness.expectedPauses.leftMs(node, clock.nowMs()),
      engine.fenceDrills.excusedMs(node, clock.nowMs()),
    );
  return {
    twoNodes: () => engine.twoNodes,
    pauseLeftMs,
    progress(isRelevant = () => true) {
      const silent = engine.report?.peers.flatMap(({ node, mutual }) => (mutual ? [] : node)) ?? [];
      const paused = silent.find((node) => pauseLeftMs(node) > 0) ?? null;
      if (engine.isDcWorking((node, id) => !silent.includes(node) && isRelevant(id)))
        return {
          state: "working",
          paused,
          awaiting: () => awaitingWork(engine.workInProgress, engine.replica, silent),
        };
      return { state: engine.dcWork?.isIdle === true ? "idle" : "held", paused };
    },
    lastFailure: () => engine.ownResults.lastFailure,
    results: () => engine.ownResults.last.values(),
    latestReport: () => loop.latestReport,
    storeless: () => engine.storeless,
    isTermCommitted: () => engine.isTermCommitted,
    isOutside: () => engine.bootstrapWhy !== "",
    stalls: () => diskStalls(loop.latestReport, loop.diskWaitMs),
  };
}
