/** Authorizes every call from a non-administrator before its handler runs. */
import type { EventEmitter } from "node:events";
import type { ServerUnaryCall, ServerWritableStream, UntypedHandleCall } from "@grpc/grpc-js";
import type { RpcService } from "./rpc-service.ts";
import { statusOf } from "./rpc-status.ts";

export interface GuardedCall {
  /**
   * The gRPC call object. The handler receives the same object, so it can serve as a lookup key.
   */
  readonly key: object;
  /** The method's path, for example `/quorate.cib.v1.CibService/Query`. */
  readonly path: string;
  readonly request: unknown;
  /** The caller's proof of identity, from the `quorate-proof` metadata. */
  readonly proof: string | null;
  /** The caller's address and port, as in `TLSSocket`; "unknown" for unix sockets. */
  readonly peer: string;
}

/** Throws a QuorateError when the call is not allowed. */
export type RpcGuard = (call: GuardedCall) => Promise<void> | void;

export interface GuardedServices {
  readonly services: readonly RpcService[];
  /** Authorizes all open streams again, and ends any that are no longer allowed. */
  recheck(): Promise<void>;
}

export const PROOF_KEY = "quorate-proof";

type Call = ServerUnaryCall<unknown, unknown> | ServerWritableStream<unknown, unknown>;
type Handler = (call: Call, callback: (error: unknown) => void) => void;

/** A method that takes a stream is authorized without a `request`. */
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
          const events: EventEmitter = call;
          for (const name of ["close", "cancelled"]) events.on(name, () => streams.delete(call));
        }
        handle(call, callback);
      };
      void run();
    };
  }

  return {
    services: services.map(({ definition, implementation }) => {
      const methods = Object.entries(definition);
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
