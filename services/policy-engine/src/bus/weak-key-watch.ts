/** Finds out whether this node accepts a cluster key, or uses a password, that anyone can compute. */
import type { WeakKey } from "@quorate/health";
import { type LiveRing, type QuorateConfig, computableSecrets, readSecret } from "@quorate/runtime";
import type { BusConfigSync } from "./bus-config-sync.ts";

type Config = Pick<QuorateConfig, "cluster" | "paths" | "nats">;

/** The returned check must be called regularly, to see a previous key before the ring drops it. */
export async function watchWeakKey(parts: {
  readonly config: Config;
  readonly ring: Pick<LiveRing, "ring">;
  readonly busConfig: Pick<BusConfigSync, "keyStatus"> | null;
}): Promise<() => WeakKey | null> {
  const { config, ring, busConfig } = parts;
  const computable = computableSecrets(config.cluster, "cluster key");
  const password = await weakPassword(config);
  let isAccepted = false;
  return () => {
    const { key, former } = ring.ring;
    const isInRing = computable.has(key) || computable.has(former ?? key);
    // nats-server accepts the previous key for longer than the ring does
    isAccepted = isInRing || (isAccepted && busConfig?.keyStatus().acceptsFormer === true);
    if (!isAccepted) return password;
    return { which: computable.has(key) ? "current" : "previous", file: config.paths.keyFile };
  };
}

/** Reads the file once, as the connection to nats-server does. */
async function weakPassword({ cluster, nats }: Config): Promise<WeakKey | null> {
  const { passwordFile: file, tls } = nats;
  // A server that demands a client certificate does not depend on the password
  if (file === null || tls?.certFile) return null;
  const isWeak = computableSecrets(cluster, "nats password").has(await readSecret(file));
  return isWeak ? { which: "password", file } : null;
}
