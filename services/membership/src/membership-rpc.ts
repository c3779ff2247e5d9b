/**
 * The membership service's gRPC API. Local services use it to watch membership reports, signal that
 * they are alive, and supply the members of the current view.
 */
import type { NodeName, PolledSignal } from "@quorate/core";
import type { MembershipInput, MembershipReport } from "@quorate/membership";
import {
  type LivenessSignals,
  type Logger,
  type RpcService,
  type RpcStream,
  every,
  rpcHandler,
  rpcStreamHandler,
} from "@quorate/runtime";
import {
  MembershipServiceService,
  type LeaveRequestProto,
  type LeaveResponseProto,
  type ReportProgressRequestProto,
  type ReportProgressResponseProto,
  type SeedRequestProto,
  type SeedResponseProto,
  type WatchRequestProto,
  type WatchResponseProto,
  membershipReportToProto,
  partFromProto,
  watcherFromProto,
} from "@quorate/wire";

type Part = Extract<MembershipInput, { kind: "progress" }>["part"];

interface Watcher {
  /** Null for other clients. */
  readonly part: Part | null;
  readonly omitsSamePeers: boolean;
  readonly hasOffer: boolean;
  /** Null if the watcher asked for no keepalives. */
  readonly stopKeepalives: (() => void) | null;
}

export interface MembershipRpc {
  readonly service: RpcService;
  /** Sends the report to all watchers. */
  publish(report: MembershipReport): void;
  /** Writes this service's liveness signal to the shared records, if there are any. */
  signal(): void;
  /** Returns a new signal from the record of a service that is watching, or null. */
  pollSignal(part: Part): PolledSignal | null;
  /** Ends all watch streams, which signals to the watchers that this process is about to exit. */
  end(): void;
}

export interface MembershipRpcOptions {
  /** Returns the current report, or null before the first one. */
  readonly present: () => MembershipReport | null;
  readonly progress: (part: Part, diskWaitMs: number, isIdle: boolean) => void;
  readonly partEnded: (part: Part) => void;
  readonly seed: (members: readonly NodeName[]) => void;
  /** Announces that this node is leaving. Resolves once all links have sent the announcement. */
  readonly leave: () => Promise<void>;
  /** The shared records, or null if all liveness signals are messages. */
  readonly signals?: LivenessSignals | null;
  readonly log: Logger;
}

/**
 * Maximum number of unsent reports per watcher. A watcher that falls further behind is
 * disconnected, and gets the latest report when it reconnects.
 */
const BACKLOG_MAX = 64;
const SIGN_INTERVAL_MS_MIN = 20;

export function createMembershipRpc({
  present,
  progress,
  partEnded,
  seed,
  leave,
  signals = null,
  log,
}: MembershipRpcOptions): MembershipRpc {
  const watchers = new Map<RpcStream<WatchResponseProto>, Watcher>();
  let publishedPeers: MembershipReport["peers"] | null = null;
  let ending = false;
  // Only the end of its stream shows that a service has exited. Progress that arrives outside the
  // stream's lifetime would make a stopped service look hung, which gives it no time to restart.
  const mayBeWatching = (sender: Part): boolean =>
    [...watchers.values()].some(({ part }) => part === sender);
  const offeredTo = (sender: Part): Watcher | null => {
    for (const watcher of watchers.values())
      if (watcher.part === sender && watcher.hasOffer) return watcher;
    return null;
  };
  const implementation = {
    watch: rpcStreamHandler<WatchRequestProto, WatchResponseProto>(
      ({ signIntervalMs, part, omitSamePeers, wantsRecords }, stream) => {
        if (ending) return stream.end();
        const watcher = watcherFromProto(part);
        const report = present();
        if (report !== null) stream.send({ report: membershipReportToProto(report) });
        const hasOffer = signals !== null && watcher !== null && wantsRecords === true;
        if (hasOffer) {
          signals.poll(watcher); // discards the last signal of the service's previous process
          stream.send({ report: null, recordsId: signals.id });
        }
        const stopKeepalives = signIntervalMs > 0 ? sendKeepalives(stream, signIntervalMs) : null;
        const omitsSamePeers = omitSamePeers === true;
        watchers.set(stream, { part: watcher, omitsSamePeers, hasOffer, stopKeepalives });
        stream.onClose(() => {
          stopKeepalives?.();
          watchers.delete(stream);
          if (watcher !== null && !ending) partEnded(watcher);
        });
      },
      { log, backlogMax: BACKLOG_MAX },
    ),
    reportProgress: rpcHandler<ReportProgressRequestProto, ReportProgressResponseProto>(
      ({ part, diskWaitMs, isIdle, usesRecords }) => {
        const sender = partFromProto(part);
        if (usesRecords === true) offeredTo(sender)?.stopKeepalives?.();
        if (mayBeWatching(sender)) progress(sender, diskWaitMs, isIdle === true);
        return {};
      },
      log,
    ),
    seed: rpcHandler<SeedRequestProto, SeedResponseProto>(({ members }) => {
      seed(members);
      return {};
    }, log),
    leave: rpcHandler<LeaveRequestProto, LeaveResponseProto>(async () => {
      await leave();
      return {};
    }, log),
  };
  return {
    service: { definition: MembershipServiceService, implementation },
    publish(report) {
      const isSame = report.peers === publishedPeers;
      publishedPeers = report.peers;
      let whole: WatchResponseProto | undefined;
      let brief: WatchResponseProto | undefined;
      for (const [stream, { omitsSamePeers }] of watchers) {
        if (isSame && omitsSamePeers) stream.send((brief ??= withoutPeers(report)));
        else stream.send((whole ??= { report: membershipReportToProto(report) }));
      }
    },
    signal() {
      if (signals === null || signals.signal("membership")) return;
      for (const [stream, { hasOffer, stopKeepalives }] of watchers)
        if (hasOffer && stopKeepalives !== null) stream.send({ report: null });
    },
    pollSignal: (part) =>
      signals === null || offeredTo(part) === null ? null : signals.poll(part),
    end() {
      ending = true;
      for (const watcher of watchers.keys()) watcher.end();
    },
  };
}

/** The size of `peers` grows with the square of the number of nodes. */
function withoutPeers(report: MembershipReport): WatchResponseProto {
  return { report: membershipReportToProto({ ...report, peers: [] }), samePeers: true };
}

/**
 * Sends keepalives to a watcher from the event loop that sends heartbeats, so that keepalives and
 * heartbeats stop together. The first keepalive is sent at once, so that the watcher knows to
 * expect more. Returns a function that stops the keepalives.
 */
function sendKeepalives(stream: RpcStream<WatchResponseProto>, intervalMs: number): () => void {
  const send = (): void => void stream.send({ report: null });
  send();
  return every(Math.max(intervalMs, SIGN_INTERVAL_MS_MIN), send);
}
