/**
 * The executor's client for the local membership service. Receives quorum updates and sends
 * liveness signals.
 */
import { reasonOf } from "@quorate/core";
import {
  type LivenessSignals,
  type Logger,
  createLocalRpcClient,
  followStream,
  serviceAddress,
  unaryCall,
} from "@quorate/runtime";
import {
  MembershipServiceClient,
  type WatchResponseProto,
  membershipReportFromProto,
  partToProto,
} from "@quorate/wire";

export interface MembershipLink {
  /**
   * Reports that the executor's loop is alive, so that the cluster can detect a hung executor.
   * Called after each loop step, but the signal is sent to the membership service at most every 400
   * ms.
   */
  progress(diskWaitMs: number): void;
  close(): void;
}

const RETRY_MS = 100;
const PROGRESS_MS = 400;
const CALL_TIMEOUT_MS = 1_000;

export function followMembership({
  run,
  log,
  signs,
  onQuorum,
  onState,
}: {
  run: string;
  log: Logger;
  /**
   * Shared-memory counters for liveness signals, if the membership service runs in the same
   * process. If null, the signals are sent over gRPC.
   */
  signs: LivenessSignals | null;
  onQuorum: (connected: boolean, isIdleMode: boolean) => void;
  onState: (open: boolean) => void;
}): MembershipLink {
  const client = createLocalRpcClient(MembershipServiceClient, serviceAddress(run, "membership"));
  let reportedAtMs = Number.NEGATIVE_INFINITY;
  let quorum: boolean | null = null;
  let isClosed = false;
  const stream = followStream<WatchResponseProto>({
    open: () =>
      client.watch({ signIntervalMs: 0, part: partToProto("executor"), omitSamePeers: true }),
    onMessage: ({ report }) => {
      if (report === undefined || report === null) return;
      const { connectedQuorum, isIdle = false } = membershipReportFromProto(report);
      if (connectedQuorum !== quorum) log.info({ connectedQuorum }, "connected quorum");
      quorum = connectedQuorum;
      onQuorum(connectedQuorum, isIdle);
    },
    onState: (state) => onState(state === "open"),
    retryMs: RETRY_MS,
  });
  return {
    progress(diskWaitMs) {
      if (isClosed || performance.now() - reportedAtMs < PROGRESS_MS) return;
      reportedAtMs = performance.now();
      if (signs !== null) return signs.signal("executor", diskWaitMs);
      const request = { part: partToProto("executor"), diskWaitMs };
      unaryCall(client, "reportProgress", request, CALL_TIMEOUT_MS).catch((error: unknown) => {
        log.debug({ why: reasonOf(error) }, "could not report progress to membership");
      });
    },
    close() {
      isClosed = true;
      stream.close();
      client.close();
    },
  };
}
