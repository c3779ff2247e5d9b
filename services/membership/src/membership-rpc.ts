/**
 * The gRPC side: the other services of this node watch reports, say that they make progress, and
 * say whom to expect.
 */
import type { NodeName } from "@quorate/core";
import type { MembershipInput, MembershipReport } from "@quorate/membership";
import {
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

export interface MembershipRpc {
  readonly service: RpcService;
  /** To every watcher. */
  publish(report: MembershipReport): void;
  /** Tells every watcher that this process is about to be silent. */
  end(): void;
}

export interface MembershipRpcOptions {
  /** What is known now; null while this process has just started and knows nothing yet. */
  readonly present: () => MembershipReport | null;
  readonly progress: (
    part: Extract<MembershipInput, { kind: "progress" }>["part"],
    diskWaitMs: number,
  ) => void;
  readonly partEnded: (part: Extract<MembershipInput, { kind: "partEnded" }>["part"]) => void;
  readonly seed: (members: readonly NodeName[]) => void;
  /** Resolves when every link has sent it. */
  readonly leave: () => Promise<void>;
  readonly log: Logger;
}

/** A watcher further behind than this is cut off; it comes again and gets the newest report. */
const BACKLOG_MAX = 64;
const SIGN_INTERVAL_MS_MIN = 20;

export function createMembershipRpc({
  present,
  progress,
  partEnded,
  seed,
  leave,
  log,
}: MembershipRpcOptions): MembershipRpc {
  const watchers = new Set<RpcStream<WatchResponseProto>>();
  let ending = false;
  const implementation = {
    watch: rpcStreamHandler<WatchRequestProto, WatchResponseProto>(
      ({ signIntervalMs, part }, stream) => {
        if (ending) return stream.end();
        const watcher = watcherFromProto(part);
        const report = present();
        if (report !== null) stream.send({ report: membershipReportToProto(report) });
        watchers.add(stream);
        stream.onClose(() => {
          watchers.delete(stream);
          if (watcher !== null && !ending) partEnded(watcher);
        });
        if (signIntervalMs > 0) sendSigns(stream, Math.max(signIntervalMs, SIGN_INTERVAL_MS_MIN));
      },
      { log, backlogMax: BACKLOG_MAX },
    ),
    reportProgress: rpcHandler<ReportProgressRequestProto, ReportProgressResponseProto>(
      ({ part, diskWaitMs }) => {
        progress(partFromProto(part), diskWaitMs);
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
      if (watchers.size === 0) return;
      const message = { report: membershipReportToProto(report) };
      for (const watcher of watchers) watcher.send(message);
    },
    end() {
      ending = true;
      for (const watcher of watchers) watcher.end();
    },
  };
}

/**
 * On the loop that sends the beats: when they cannot leave, neither can these. The first one comes
 * at once, so that whoever watches knows what to miss.
 */
function sendSigns(stream: RpcStream<WatchResponseProto>, intervalMs: number): void {
  const send = (): void => void stream.send({ report: null });
  send();
  stream.onClose(every(intervalMs, send));
}
