/**
 * The configuration directory, and the NATS values that quorate.yaml and nats-server.conf share.
 */

export const CONFIG_DIRECTORY = "/etc/quorate";
export const NATS_PORT = 4_222;
export const NATS_ROUTE_PORT = 6_222;
export const NATS_USER = "quorate";
