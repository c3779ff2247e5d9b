/**
 * Removes the nats-servers of departed nodes from the JetStream cluster. Runs on the DC's node.
 * JetStream would otherwise count those servers as voters forever, and lose quorum after a few
 * machines had been replaced.
 */
import { reasonOf } from "@quorate/core";
import { type Logger, type QuorateConfig, forgetServers } from "@quorate/runtime";

type Cluster = Pick<QuorateConfig, "secure" | "nats" | "nodes" | "paths">;

export interface DepartedServersOptions {
  /** Returns the current configuration. */
  readonly cluster: () => Cluster;
  readonly isActive: () => boolean;
  readonly log: Logger;
}

const POLL_MS = 30_000;

export function watchDepartedServers({ cluster, isActive, log }: DepartedServersOptions): {
  /** Stops polling. A check in progress finishes on its own within seconds. */
  close(): void;
} {
  /** The last node list for which all departed servers have been removed. */
  let settled: string | null = null;

  async function check(): Promise<void> {
    const { secure, nats, nodes, paths } = cluster();
    const isSingleNode = nodes.length < 2; // a single nats-server is not clustered
    // A user-managed nats-server has its own system account, which Quorate cannot use.
    if (!isActive() || isSingleNode || !secure || nats.user !== "") {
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
      if (forgotten.length > 0) log.info({ forgotten }, "removed departed servers from JetStream");
      if (others.length === 0) settled = names.join(" ");
    } catch (error) {
      log.debug({ reason: reasonOf(error) }, "could not remove departed servers from JetStream");
    }
  }

  // Skip this check if the previous check is still running. A check can outlast the interval,
  // because after removing a server it waits for a replacement before removing the next server.
  let isChecking = false;
  const timer = setInterval(() => {
    if (isChecking) return;
    isChecking = true;
    void check().finally(() => void (isChecking = false));
  }, POLL_MS);
  return { close: () => clearInterval(timer) };
}
