/** Connects the watch for direct alarms to a running policy loop. */
import type { Timers } from "@quorate/core";
import type { AlarmPorts } from "./background/alarm-watch.ts";
import type { PolicyLoop } from "./policy-loop.ts";
import { diskStalls } from "./problems/disk-stalls.ts";

export function alarmPorts(loop: PolicyLoop, clock: Pick<Timers, "nowMs">): AlarmPorts {
  const { engine } = loop;
  return {
    twoNodes: () => engine.twoNodes,
    pauseLeftMs: (node) =>
      Math.max(
        engine.liveness.expectedPauses.leftMs(node, clock.nowMs()),
        engine.fenceDrills.excusedMs(node, clock.nowMs()),
      ),
    results: () => engine.lastResults.values(),
    latestReport: () => loop.latestReport,
    storeless: () => engine.storeless,
    isTermCommitted: () => engine.isTermCommitted,
    isOutside: () => engine.bootstrapWhy !== "",
    stalls: () => diskStalls(loop.latestReport, loop.diskWaitMs),
  };
}
