/** A bus that others on its network can listen to. */
import type { QuorateConfig } from "../config/config-schema.ts";
import { isLoopback } from "../host-port.ts";

/** For people; null: it is encrypted, or does not leave this machine. */
export function plainBusNote({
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
    "The bus is not encrypted: whoever is on its network can read what nodes say to each other, " +
    "and say it himself. deploy/README.md has how to encrypt it"
  );
}
