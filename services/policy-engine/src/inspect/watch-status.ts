/** The WatchStatus call. Costs nothing while no client watches. */
import type { Engine } from "@quorate/policy-engine";
import type { RpcStream } from "@quorate/runtime";
import {
  type ClusterStatus,
  type WatchStatusResponseProto,
  clusterStatusToProto,
} from "@quorate/wire";
import { sleep } from "@quorate/runtime/timer";

type Watched = Pick<Engine, "replica" | "report" | "raftStatus">;

const POLL_MS = 250;
/** Ages and local warnings change without a log entry. */
const REPEAT_MS = 5_000;
/** Building the status takes at most a tenth of the time, and so does sending it to all clients. */
const REST_FACTOR = 9;

interface Snapshot {
  readonly status: Promise<ClusterStatus>;
  readonly key: string;
  readonly atMs: number;
  /** Infinite while the status is being built. */
  costMs: number;
}

/** `forCaller` masks the status, or throws if the caller may no longer read it. */
export type WatchStatus = (
  stream: RpcStream<WatchStatusResponseProto>,
  forCaller: (status: ClusterStatus) => ClusterStatus,
) => Promise<void>;

/** All clients share one status, so that many open consoles do not slow down the policy loop. */
export function createStatusWatch(
  engine: Watched,
  read: () => Promise<ClusterStatus>,
): WatchStatus {
  let shared: Snapshot | null = null;
  let clients = 0;

  function latest({ mayLag }: { readonly mayLag: boolean }): Snapshot {
    const [key, atMs] = [changeKey(engine), performance.now()];
    if (shared !== null) {
      const ageMs = atMs - shared.atMs;
      const isCurrent = key === shared.key && ageMs < REPEAT_MS - 2 * POLL_MS;
      if (isCurrent || (mayLag && ageMs < shared.costMs + restAfter(shared.costMs))) return shared;
    }
    const status = read().finally(() => (snapshot.costMs = performance.now() - atMs));
    const snapshot: Snapshot = { status, key, atMs, costMs: Infinity };
    shared = snapshot;
    return snapshot;
  }

  return async (stream, forCaller) => {
    let isOpen = true;
    stream.onClose(() => (isOpen = false));
    const mayContinue = (): boolean => isOpen;
    let sent: Snapshot | null = null;
    clients += 1;
    try {
      while (mayContinue()) {
        const snapshot = latest({ mayLag: sent !== null });
        const status = await snapshot.status;
        const startMs = performance.now();
        if (snapshot !== sent && mayContinue())
          stream.send({ status: clusterStatusToProto(forCaller(status)) });
        sent = snapshot;
        const restMs = Math.max(POLL_MS, restAfter(clients * (performance.now() - startMs)));
        // A slow reader skips states instead of collecting a backlog
        await Promise.all([sleep(restMs, { ref: false }), stream.drained()]);
      }
    } finally {
      clients -= 1;
      if (clients === 0) shared = null;
    }
  };
}

/** The upper limit also keeps a pause of the machine from counting as work. */
function restAfter(workMs: number): number {
  return Math.min(REST_FACTOR * workMs, REPEAT_MS);
}

function changeKey({ replica, report, raftStatus }: Watched): string {
  const peers = report?.peers.map(({ state }) => state) ?? [];
  return [replica.applied, raftStatus.leader, report?.connectedQuorum, ...peers].join(" ");
}
