/** Calls that say with each request who makes them, over a socket that everybody may open. */
import { type Interceptor, InterceptingCall, status } from "@grpc/grpc-js";
import { PROOF_KEY } from "./rpc-guard.ts";

export interface RpcProof {
  /** Asked before each call. */
  get(): Promise<string>;
  /** The server does not know it any more, as after a restart. */
  forget(): void;
}

export function proofInterceptor(proof: RpcProof): Interceptor {
  return (options, nextCall) =>
    new InterceptingCall(nextCall(options), {
      start(metadata, listener, next) {
        const onReceiveStatus = (
          outcome: Parameters<NonNullable<typeof listener.onReceiveStatus>>[0],
          pass: (outcome: Parameters<NonNullable<typeof listener.onReceiveStatus>>[0]) => void,
        ): void => {
          if (outcome.code === status.PERMISSION_DENIED) proof.forget();
          pass(outcome);
        };
        const send = (value: string): void => {
          if (value !== "") metadata.set(PROOF_KEY, value);
          next(metadata, { onReceiveStatus });
        };
        proof.get().then(send, () => send("")); // the server says what is missing
      },
    });
}
