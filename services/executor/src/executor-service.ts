/**
 * The executor's local gRPC API: submit a request, watch results, list operations. Source:
 * proto/quorate/executor/v1/executor_service.proto.
 */
import type {
  ExecutorReply,
  ExecutorRequest,
  OperationQuery,
  OperationRecord,
  OperationResult,
} from "@quorate/executor";
import {
  type Logger,
  type RpcService,
  type RpcStream,
  rpcHandler,
  rpcStreamHandler,
} from "@quorate/runtime";
import {
  type SubmitRequestProto,
  type SubmitResponseProto,
  type WatchAppearancesRequestProto,
  type WatchAppearancesResponseProto,
  type WatchResultsRequestProto,
  type WatchResultsResponseProto,
  executorReplyToProto,
  executorRequestFromProto,
  operationRecordToProto,
  operationResultToProto,
} from "@quorate/wire";
import type { Watches } from "./watches/watches.ts";

/** `repeatResults` publishes a result for each active resource at once. */
const BACKLOG_MAX = 20_000;

export interface ExecutorRpc {
  readonly implementation: RpcService["implementation"];
  /** Sends a result to all watchers. */
  publish(result: OperationResult): void;
  /** Sends the end of a repeat to the watchers that have asked for it. */
  publishRepeatEnd(): void;
  /**
   * Closes all streams. Clients never close these streams, so shutdown would otherwise wait
   * for them.
   */
  end(): void;
}

export function createExecutorService({
  log,
  request,
  operations,
  watches,
}: {
  log: Logger;
  request: (request: ExecutorRequest, answer: (reply: ExecutorReply) => void) => void;
  operations: (query: OperationQuery) => readonly OperationRecord[];
  watches: Pick<Watches, "watchAppearances">;
}): ExecutorRpc {
  const followers = new Set<RpcStream<WatchAppearancesResponseProto>>();
  const watchers = new Map<RpcStream<WatchResultsResponseProto>, WatchResultsRequestProto>();
  return {
    implementation: {
      submit: rpcHandler<SubmitRequestProto, SubmitResponseProto>(async (message) => {
        const decoded = executorRequestFromProto(message.request);
        const reply = await new Promise<ExecutorReply>((resolve) => request(decoded, resolve));
        return { reply: executorReplyToProto(reply) };
      }, log),
      listOperations: rpcHandler(
        (query: OperationQuery) => ({ records: operations(query).map(operationRecordToProto) }),
        log,
      ),
      watchResults: rpcStreamHandler<WatchResultsRequestProto, WatchResultsResponseProto>(
        (message, stream) => {
          watchers.set(stream, message);
          stream.onClose(() => watchers.delete(stream));
        },
        { log, backlogMax: BACKLOG_MAX },
      ),
      watchAppearances: rpcStreamHandler<
        WatchAppearancesRequestProto,
        WatchAppearancesResponseProto
      >(
        (wanted, stream) => {
          const closed = new AbortController();
          followers.add(stream);
          stream.onClose(() => {
            followers.delete(stream);
            closed.abort();
          });
          const onEvent = (name: string): void => void stream.send({ name });
          void watches.watchAppearances(wanted, { onEvent, signal: closed.signal });
        },
        { log, backlogMax: BACKLOG_MAX },
      ),
    },
    publish(result) {
      const message = { result: operationResultToProto(result), isRepeatEnd: false };
      for (const stream of watchers.keys()) stream.send(message);
    },
    publishRepeatEnd() {
      for (const [stream, { wantsRepeatEnd }] of watchers)
        if (wantsRepeatEnd) stream.send({ result: null, isRepeatEnd: true });
    },
    end() {
      for (const stream of [...watchers.keys(), ...followers]) stream.end();
    },
  };
}
