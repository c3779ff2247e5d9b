/** Attaches the caller's proof of identity to each request on a world-accessible socket. */
import { type Interceptor, InterceptingCall, status } from "@grpc/grpc-js";
import { PROOF_KEY } from "./rpc-guard.ts";

export interface RpcProof {
  /** Returns the proof of identity. Called before each request. */
  get(): Promise<string>;
  /** Called when the server rejects the proof, for example after a restart. */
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
        proof.get().then(send, () => send("")); // the server will report the missing proof
      },
    });
}
