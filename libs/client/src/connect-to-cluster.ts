/** Connects with a login that `quorate login` has saved. */
import { QuorateError } from "@quorate/core";
import type { CallLimits } from "./call-limits.ts";
import { type QuorateClient, connectClient } from "./client.ts";
import { findContext, readContexts, targetOf, tlsOf } from "./contexts.ts";

export interface ClusterOptions {
  /** The name of a context, or one of its hosts. Default: the current context. */
  readonly context?: string;
  readonly limitsMs?: Partial<CallLimits>;
}

/**
 * Any reachable node of the cluster answers, unless `context` names a host.
 * @throws QuorateError QUORATE_NOT_FOUND if there is no such login
 */
export async function connectToCluster({
  context,
  ...limits
}: ClusterOptions = {}): Promise<QuorateClient> {
  const known = await readContexts(process.env);
  const name = context ?? known.present;
  const login = name === null ? null : findContext(known, name);
  if (name === null || login === null) {
    const message = `there is no login for ${name ?? "any cluster"}: run the \`quorate login\` command that \`quorate user add\` prints`;
    throw new QuorateError("QUORATE_NOT_FOUND", message);
  }
  return connectClient({ address: await targetOf(login, name), tls: tlsOf(login), ...limits });
}
