/**
 * The one place through which the calls of others than administrators come, before any handler
 * runs.
 */
import type { ServerUnaryCall, ServerWritableStream, UntypedHandleCall } from "@grpc/grpc-js";
import type { RpcService } from "./rpc-service.ts";
import { statusOf } from "./rpc-status.ts";

export interface GuardedCall {
  /** Tells this call from all others, also in its handler. */
  readonly key: object;
  /** `/quorate.cib.v1.CibService/Query`. */
  readonly path: string;
  readonly request: unknown;
  /** What the caller sent as `quorate-proof`. */
  readonly proof: string | null;
  /** Address and port of the caller, as `TLSSocket` has them; "unknown" for unix sockets. */
  readonly peer: string;
}

/** Throws a QuorateError when the call is not allowed. */
export type RpcGuard = (call: GuardedCall) => Promise<void> | void;

export interface GuardedServices {
  readonly services: readonly RpcService[];
  /** Asks again about every stream that is open, and ends those that are not allowed any more. */
  recheck(): Promise<void>;
}

export const PROOF_KEY = "quorate-proof";

type Call = ServerUnaryCall<unknown, unknown> | ServerWritableStream<unknown, unknown>;
type Handler = (call: Call, callback: (error: unknown) => void) => void;

/** For services with unary calls and streams of answers; other methods are left out. */
export function guardServices(services: readonly RpcService[], guard: RpcGuard): GuardedServices {
  const streams = new Map<Call, GuardedCall>();
  const end = (call: Call, error: unknown): void => {
    streams.delete(call);
    call.emit("error", Object.assign(new Error("not allowed"), statusOf(error)));
  };

  function guarded(path: string, isStream: boolean, handle: Handler): Handler {
    return (call, callback) => {
      const [proof = null] = call.metadata.get(PROOF_KEY).map(String);
      const facts = { key: call, path, request: call.request, proof, peer: call.getPeer() };
      const run = async (): Promise<void> => {
        try {
          await guard(facts);
        } catch (error) {
          if (isStream) end(call, error);
          else callback(statusOf(error));
          return;
        }
        if (call.cancelled) return;
        if (isStream) {
          streams.set(call, facts);
          call.on("close", () => streams.delete(call)).on("cancelled", () => streams.delete(call));
        }
        handle(call, callback);
      };
      void run();
    };
  }

  return {
    services: services.map(({ definition, implementation }) => {
      const methods = Object.entries(definition).filter(([, method]) => !method.requestStream);
      const wrapped = methods.map(([name, { path, responseStream }]) => {
        const handle = implementation[name] as unknown as Handler;
        return [name, guarded(path, responseStream, handle) as unknown as UntypedHandleCall];
      });
      return {
        definition: Object.fromEntries(methods),
        implementation: Object.fromEntries(wrapped),
      };
    }),
    async recheck() {
      for (const [call, facts] of streams) {
        try {
          await guard(facts);
        } catch (error) {
          if (streams.has(call)) end(call, error);
        }
      }
    },
  };
}
