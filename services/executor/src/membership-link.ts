/**
 * The executor's client for the local membership service. Receives quorum updates and sends
 * liveness signals.
 */
import { reasonOf } from "@quorate/core";
import {
  LivenessLink,
  type Logger,
  type SignalMemory,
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
  /** The memory for liveness signals, if membership is a thread of this process. */
  signs: SignalMemory | undefined;
  onQuorum: (connected: boolean, isIdleMode: boolean) => void;
  onState: (open: boolean) => void;
}): MembershipLink {
  const client = createLocalRpcClient(MembershipServiceClient, serviceAddress(run, "membership"));
  const liveness = new LivenessLink({ service: "executor", run, memory: signs, log });
  let reportedAtMs = Number.NEGATIVE_INFINITY;
  let quorum: boolean | null = null;
  let isClosed = false;
  const stream = followStream<WatchResponseProto>({
    open: () =>
      client.watch({
        signIntervalMs: 0,
        part: partToProto("executor"),
        omitSamePeers: true,
        wantsRecords: true,
      }),
    onMessage: ({ report, recordsId }) => {
      if (typeof recordsId === "string") liveness.onOffer(recordsId);
      if (report === undefined || report === null) return;
      const { connectedQuorum, isIdle = false } = membershipReportFromProto(report);
      if (connectedQuorum !== quorum) log.info({ connectedQuorum }, "connected quorum");
      quorum = connectedQuorum;
      onQuorum(connectedQuorum, isIdle);
    },
    onState: (state) => {
      if (state === "closed") liveness.close();
      onState(state === "open");
    },
    retryMs: RETRY_MS,
  });
  return {
    progress(diskWaitMs) {
      if (isClosed || performance.now() - reportedAtMs < PROGRESS_MS) return;
      reportedAtMs = performance.now();
      const message = liveness.signal({ diskWaitMs, isIdle: false });
      if (message === null) return;
      const request = { part: partToProto("executor"), ...message };
      unaryCall(client, "reportProgress", request, CALL_TIMEOUT_MS).catch((error: unknown) => {
        log.debug({ why: reasonOf(error) }, "could not report progress to membership");
      });
    },
    close() {
      isClosed = true;
      stream.close();
      liveness.close();
      client.close();
    },
  };
}
