/** `@quorate/client/contexts`: the saved logins, without gRPC, which is slow to load. */
export { contextFile, readContexts } from "./contexts/context-file.ts";
export type { ClusterContext, ContextList } from "./contexts/context-file.ts";
export { targetOf, tlsOf } from "./contexts/context-target.ts";
export { findContext, hostAndPort, isBareHost, withPort } from "./contexts/find-context.ts";
