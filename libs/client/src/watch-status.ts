/** Follows the cluster's status, and reconnects after a retryable error. */
import { QUORATE_ERRORS, QuorateError } from "@quorate/core";
import { quorateErrorOf } from "@quorate/runtime/rpc";
import {
  type ClusterStatus,
  type InspectServiceClient,
  type WatchStatusResponseProto,
  clusterStatusFromProto,
} from "@quorate/wire";
import type { EventStream } from "./follow-events.ts";

export interface WatchOptions {
  /** Called at once, after each change, and at least every five seconds. */
  onStatus(status: ClusterStatus): void;
  /** Called when the stream fails. The stream is reopened if `willRetry` is true. */
  onError(error: QuorateError, willRetry: boolean): void;
}

const RETRY_MS = 1_000;

export function watchStatus(client: InspectServiceClient, options: WatchOptions): EventStream {
  let finish = (): void => {};
  const ended = new Promise<void>((resolve) => (finish = resolve));
  let cancel = (): void => {};
  const start = (): void => {
    const stream = client.watchStatus({});
    let isOver = false;
    cancel = () => {
      isOver = true;
      stream.cancel();
    };
    const fail = (cause: unknown): void => {
      if (isOver) return;
      cancel();
      const error = quorateErrorOf(cause, "watch status");
      const willRetry = QUORATE_ERRORS[error.code].retryable;
      if (willRetry) {
        const timer = setTimeout(start, RETRY_MS);
        cancel = () => clearTimeout(timer);
      } else finish();
      options.onError(error, willRetry);
    };
    stream.on("data", (message: WatchStatusResponseProto) => {
      let status: ClusterStatus;
      try {
        status = clusterStatusFromProto(message.status);
      } catch (error) {
        return fail(error);
      }
      if (!isOver) options.onStatus(status);
    });
    stream.on("error", fail);
    stream.on("end", () =>
      fail(new QuorateError("QUORATE_DISCONNECTED", "watch status: the server ended the stream")),
    );
  };
  start();
  return {
    close() {
      cancel();
      finish();
    },
    ended,
  };
}
