/**
 * Clients for the other services on this node: the membership service, which reports the reachable
 * peers, and the executor, which the policy-engine calls for the patrol and without quorum.
 */
import type { EngineInput, PatrolPorts, ProxyHeartbeats } from "@quorate/policy-engine";
import { type NodeName, reasonOf } from "@quorate/core";
import type { LocalRequest } from "@quorate/executor";
import type { MembershipReport } from "@quorate/membership";
import {
  type LivenessLink,
  type Logger,
  type QuorateConfig,
  createLocalRpcClient,
  every,
  followStream,
  serviceAddress,
  unaryCall,
} from "@quorate/runtime";
import {
  ExecutorServiceClient,
  type ListOperationsRequestProto,
  type ListOperationsResponseProto,
  MembershipServiceClient,
  type WatchAppearancesResponseProto,
  type WatchResponseProto,
  type WatchResultsResponseProto,
  executorReplyFromProto,
  executorRequestToProto,
  membershipReportFromProto,
  operationResultFromProto,
  partToProto,
} from "@quorate/wire";

export interface LocalServices {
  start(): void;
  /** Signals to the membership service that this service is alive, and whether it is idle. */
  reportProgress(): void;
  seed(members: readonly NodeName[]): void;
  executeLocal(request: LocalRequest): void;
  readonly patrol: PatrolPorts;
  /** Asks the executor for its recent agent runs. */
  listOperations(query: ListOperationsRequestProto): Promise<ListOperationsResponseProto>;
  close(): void;
}

const RETRY_MS = 100;
const APPEARANCES_RETRY_MS = 1_000;
const CALL_TIMEOUT_MS = 1_000;
const LIST_TIMEOUT_MS = 3_000;
const LOOK_TIMEOUT_MS = 3_000;
const PROGRESS_MS = 500;

export interface LocalServicesOptions {
  readonly config: QuorateConfig;
  readonly log: Logger;
  readonly proxy: ProxyHeartbeats;
  readonly liveness: LivenessLink;
  /** Called before the report is posted to the engine. */
  readonly onReport: (report: MembershipReport) => void;
  readonly post: (input: EngineInput) => void;
  /**
   * Returns how long a stalled disk write has blocked the policy-engine's loop, or 0 if the loop is
   * not blocked.
   */
  readonly diskWaitMs: () => number;
  readonly isIdle: () => boolean;
}

export function createLocalServices({
  config,
  log,
  proxy,
  liveness,
  onReport: notifyReport,
  post,
  diskWaitMs,
  isIdle,
}: LocalServicesOptions): LocalServices {
  const membership = createLocalRpcClient(
    MembershipServiceClient,
    serviceAddress(config.paths.run, "membership"),
  );
  const executor = createLocalRpcClient(
    ExecutorServiceClient,
    serviceAddress(config.paths.run, "executor"),
  );
  const closers: (() => void)[] = [];
  let appearances: { close(): void } | null = null;
  let members: readonly NodeName[] = [];
  let peers: MembershipReport["peers"] = [];

  function logFailure(what: string, call: Promise<unknown>): void {
    call.catch((error: unknown) =>
      log.debug({ what, why: reasonOf(error) }, "a local service did not answer"),
    );
  }
  const sendSeed = (): void => {
    if (members.length > 0)
      logFailure("seed", unaryCall(membership, "seed", { members: [...members] }, CALL_TIMEOUT_MS));
  };

  function onReport(report: MembershipReport): void {
    peers = report.peers;
    proxy.onReport(report);
    notifyReport(report);
    post({ kind: "membership", report });
  }

  function reportProgress(): void {
    const message = liveness.signal({ diskWaitMs: diskWaitMs(), isIdle: isIdle() });
    if (message === null) return;
    const request = { part: partToProto("policyEngine"), ...message };
    logFailure("progress", unaryCall(membership, "reportProgress", request, CALL_TIMEOUT_MS));
  }

  function start(): void {
    const reports = followStream<WatchResponseProto>({
      open: () =>
        membership.watch({
          signIntervalMs: config.membership.beatIntervalMs,
          part: partToProto("policyEngine"),
          omitSamePeers: true,
          wantsRecords: true,
        }),
      onMessage: ({ report, samePeers, recordsId }) => {
        if (typeof recordsId === "string") liveness.onOffer(recordsId);
        if (report === undefined || report === null) proxy.onLivenessSignal();
        else onReport({ ...membershipReportFromProto(report), ...(samePeers ? { peers } : {}) });
      },
      onState: (state) => {
        log.info({ state }, "membership stream");
        // A restarted membership process needs the member list again
        if (state === "open") return sendSeed();
        liveness.close();
        proxy.onStreamClosed();
      },
      retryMs: RETRY_MS,
    });
    const results = followStream<WatchResultsResponseProto>({
      open: () => executor.watchResults({ wantsRepeatEnd: true }),
      onMessage: ({ result, isRepeatEnd }) => {
        if (isRepeatEnd) post({ kind: "localRepeatEnd" });
        else if (result !== undefined)
          post({ kind: "localResult", result: operationResultFromProto(result) });
      },
      retryMs: RETRY_MS,
    });
    closers.push(
      () => reports.close(),
      () => results.close(),
      every(PROGRESS_MS, reportProgress),
    );
  }

  return {
    start,
    reportProgress,
    seed(next) {
      members = next;
      sendSeed();
    },
    executeLocal(request) {
      const message = { request: executorRequestToProto(request) };
      logFailure(request.kind, unaryCall(executor, "submit", message, CALL_TIMEOUT_MS));
    },
    patrol: {
      look(request, onReply) {
        const message = { request: executorRequestToProto(request) };
        const answered = unaryCall(executor, "submit", message, LOOK_TIMEOUT_MS).then(({ reply }) =>
          onReply(executorReplyFromProto(reply)),
        );
        logFailure(request.kind, answered);
      },
      watch({ units, directories, addresses }, onAppeared) {
        const wanted = {
          units: [...units],
          directories: [...directories],
          addresses: [...addresses],
        };
        appearances?.close();
        appearances = followStream<WatchAppearancesResponseProto>({
          open: () => executor.watchAppearances(wanted),
          onMessage: ({ name }) => onAppeared(name),
          retryMs: APPEARANCES_RETRY_MS,
        });
      },
    },
    listOperations: (query) => unaryCall(executor, "listOperations", query, LIST_TIMEOUT_MS),
    close() {
      proxy.stop();
      for (const close of closers) close();
      appearances?.close();
      liveness.close();
      membership.close();
      executor.close();
    },
  };
}
