/** Builds the cluster status on request, from this node's knowledge. */
import type { Clock, QuorateConfig } from "@quorate/runtime";
import { detectionTimers } from "@quorate/runtime";
import type { ClusterStatus } from "@quorate/wire";
import { runInSlices } from "../node/run-in-slices.ts";
import { type StatusSource, briefStatus, clusterStatus } from "./status-view.ts";

export interface StatusReaderParts extends Pick<
  StatusSource,
  "engine" | "machine" | "problems" | "witnesses" | "notes" | "stalls" | "diskWaitMs"
> {
  readonly config: QuorateConfig;
  readonly clock: Clock;
}

export interface StatusReader {
  (): Promise<ClusterStatus>;
  /** A cheap status with only the DC and quorum, for clients that poll often. */
  readonly brief: () => ClusterStatus;
}

export function createStatusReader({ config, clock, ...parts }: StatusReaderParts): StatusReader {
  const source: StatusSource = {
    ...parts,
    cluster: config.cluster,
    node: config.node,
    initialDeadTimeMs: config.policyEngine.initialDeadTimeMs,
    startedAtMs: clock.nowMs(),
    proofIntervalMs: config.fencing.rehearsalMinutes * 60_000,
  };
  const timers = detectionTimers(config);
  const whole = async (): Promise<ClusterStatus> => ({
    ...(await runInSlices(clusterStatus(source, { nowMs: clock.nowMs(), wallMs: clock.wallMs() }))),
    timers,
  });
  return Object.assign(whole, { brief: () => briefStatus(source, clock.wallMs()) });
}
