/**
 * From beside the DC, tells JetStream which nodes have left the cluster. It would count their
 * servers for its majority for ever, and have none after a few machines were replaced by others.
 */
import { reasonOf } from "@quorate/core";
import { type Logger, type QuorateConfig, forgetServers } from "@quorate/runtime";

type Cluster = Pick<QuorateConfig, "secure" | "nats" | "nodes" | "paths">;

export interface FormerServersOptions {
  /** As it is now. */
  readonly cluster: () => Cluster;
  readonly isActive: () => boolean;
  readonly log: Logger;
}

const LOOK_MS = 30_000;

export function watchFormerServers({ cluster, isActive, log }: FormerServersOptions): {
  /** A look under way ends by itself, within seconds. */
  close(): void;
} {
  /** The nodes for which there is nothing more to do. */
  let settled: string | null = null;

  async function look(): Promise<void> {
    const { secure, nats, nodes, paths } = cluster();
    const isAlone = nodes.length < 2; // its nats-server belongs to no mesh
    // Whoever runs his own nats-server has his own system account
    if (!isActive() || isAlone || !secure || nats.user !== "") {
      settled = null;
      return;
    }
    const names = nodes.map(({ name }) => name);
    if (settled === names.join(" ")) return;
    try {
      const { forgotten, others } = await forgetServers({
        servers: nats.servers,
        paths,
        nodes: names,
      });
      if (forgotten.length > 0)
        log.info({ forgotten }, "JetStream does not count on them any more");
      if (others.length === 0) settled = names.join(" ");
    } catch (error) {
      log.debug({ reason: reasonOf(error) }, "JetStream does not say which servers it has");
    }
  }

  // Several servers may take longer than the pause: each is replaced before the next is forgotten
  let isLooking = false;
  const timer = setInterval(() => {
    if (isLooking) return;
    isLooking = true;
    void look().finally(() => void (isLooking = false));
  }, LOOK_MS);
  return { close: () => clearInterval(timer) };
}
