/**
 * `@quorate/runtime/rpc`: calling gRPC services, for a library whose users should not load the bus,
 * the store and the log with it.
 */
export { createRpcClient, unaryCall } from "./rpc/rpc-client.ts";
export type { RpcCertificates, RpcClientConstructor } from "./rpc/rpc-client.ts";
export { quorateErrorOf } from "./rpc/rpc-status.ts";
export { proofInterceptor } from "./rpc/rpc-proof.ts";
export type { RpcProof } from "./rpc/rpc-proof.ts";
