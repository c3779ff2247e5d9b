/**
 * The directories of a node, and the NATS values that quorate.yaml and nats-server.conf share.
 */

export const CONFIG_DIRECTORY = "/etc/quorate";
/** `paths.ocfAgents` of a new node. */
export const AGENT_DIRECTORIES: readonly string[] = [
  "/usr/lib/ocf/resource.d",
  "/usr/share/quorate/ocf",
];
export const NATS_PORT = 4_222;
export const NATS_ROUTE_PORT = 6_222;
export const NATS_USER = "quorate";
