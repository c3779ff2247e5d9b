/**
 * The NATS subjects, all under `quorate.<cluster>.`. Their publishers and subscribers are listed in
 * docs/architecture.md.
 */
import type { NodeName } from "./ids.ts";

/**
 * Builds the subject names. Pass `SUBJECT_WILDCARD` as the node or event type to match all nodes or
 * types.
 */
export interface BusSubjects {
  /** Heartbeats of all nodes. */
  readonly beat: string;
  /** Raft messages to the node's policy-engine. */
  raft(node: NodeName): string;
  /**
   * Carries cluster keys to the node's policy-engine. The subject is nested under the `raft`
   * prefix, because a site's own NATS configuration may permit no other prefix.
   */
  keys(node: NodeName): string;
  /** Carries requests to run preflight checks on the node. Nested like `keys`. */
  preflight(node: NodeName): string;
  /** Carries requests for information that only the node has. Nested like `preflight`. */
  query(node: NodeName): string;
  /** Commands from the DC to the node's executor. */
  executor(node: NodeName): string;
  /** Operation results, sent to the DC on the given node. */
  policy(node: NodeName): string;
  /** Fence requests from the DC to the node's fencing-gateway. */
  fencing(node: NodeName): string;
  /**
   * Carries lists of the clients connected to the node's floating IP addresses. The subject is
   * nested under the `executor` prefix, for the same reason as `keys`. The name is one token, so
   * that `ANY_NAME` matches it.
   */
  clients(node: NodeName): string;
  /** Events of this type, for example `node.lost`. */
  events(type: string): string;
}

/** The NATS wildcard for exactly one subject token. */
export const ANY_NAME = "*";
/** The NATS wildcard for one or more subject tokens. */
export const SUBJECT_WILDCARD = ">";

export function busSubjects(cluster: string): BusSubjects {
  const below = (...parts: readonly string[]): string => ["quorate", cluster, ...parts].join(".");
  // A name such as `ash.example.org.` would give an empty token, which NATS rejects
  const at = (service: string, node: NodeName, ...more: readonly string[]): string =>
    below(service, ...node.split(".").map((token) => token || "~"), ...more);
  return {
    beat: below("beat"),
    raft: (node) => at("raft", node),
    keys: (node) => at("raft", node, "keys"),
    preflight: (node) => at("raft", node, "preflight"),
    query: (node) => at("raft", node, "query"),
    executor: (node) => at("executor", node),
    policy: (node) => at("policy", node),
    fencing: (node) => at("fencing", node),
    clients: (node) => at("executor", node.replaceAll(".", "~"), "clients"),
    events: (type) => below("events", type),
  };
}

/** Name of the JetStream stream that stores the events. */
export function eventStreamName(cluster: string): string {
  return `QUORATE_EVENTS_${cluster.replaceAll(/[^A-Za-z0-9_-]/g, "_")}`;
}
