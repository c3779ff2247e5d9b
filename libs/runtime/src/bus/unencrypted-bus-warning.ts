/** Warns about unencrypted cluster traffic. */
import { isLoopback } from "@quorate/setup";
import type { QuorateConfig } from "../config/config-schema.ts";

/** Returns the warning, or null if the bus is encrypted or uses only loopback. */
export function unencryptedBusWarning({
  secure,
  nats,
}: Pick<QuorateConfig, "secure" | "nats">): string | null {
  if (secure || nats.tls !== undefined) return null;
  const isOpen = (server: string): boolean => {
    const { protocol, hostname } = new URL(server);
    return protocol === "nats:" && !isLoopback(hostname.replace(/^\[|\]$/g, ""));
  };
  if (!nats.servers.some(isOpen)) return null;
  return (
    "Cluster traffic is not encrypted: anyone on this network can read or forge it. " +
    "Run `quorate init --adopt` on each node"
  );
}
