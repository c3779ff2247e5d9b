/** The WatchStatus call. Costs nothing while no client watches. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Engine } from "@quorate/policy-engine";
import type { RpcStream } from "@quorate/runtime";
import {
  type ClusterStatus,
  type WatchStatusResponseProto,
  clusterStatusToProto,
} from "@quorate/wire";

type Watched = Pick<Engine, "replica" | "report" | "raftStatus">;

const POLL_MS = 250;
/** Ages and local warnings change without a log entry. */
const REPEAT_MS = 5_000;
/** Building the status of a large cluster takes at most a tenth of the time. */
const REST_FACTOR = 9;

export async function watchStatus(
  engine: Watched,
  status: () => ClusterStatus,
  stream: RpcStream<WatchStatusResponseProto>,
): Promise<void> {
  let isOpen = true;
  stream.onClose(() => (isOpen = false));
  const mayContinue = (): boolean => isOpen;
  let sent = { key: "", atMs: Number.NEGATIVE_INFINITY };
  while (mayContinue()) {
    const [key, atMs] = [changeKey(engine), performance.now()];
    if (key !== sent.key || atMs - sent.atMs >= REPEAT_MS - POLL_MS) {
      stream.send({ status: clusterStatusToProto(status()) });
      sent = { key, atMs };
    }
    const restMs = Math.max(POLL_MS, REST_FACTOR * (performance.now() - atMs));
    // A slow reader skips states instead of collecting a backlog
    await Promise.all([sleep(restMs, undefined, { ref: false }), stream.drained()]);
  }
}

function changeKey({ replica, report, raftStatus }: Watched): string {
  const peers = report?.peers.map(({ state }) => state) ?? [];
  return [replica.applied, raftStatus.leader, report?.connectedQuorum, ...peers].join(" ");
}
