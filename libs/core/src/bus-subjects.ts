/**
 * The names on the bus, all below `quorate.<cluster>.`. Who says what on which is in
 * docs/architecture.md, "Names on the bus".
 */
import type { NodeName } from "./ids.ts";

/** With `SUBJECT_WILDCARD` in place of a node or a type: all subjects of that kind. */
export interface BusSubjects {
  /** Signs of life of all nodes. */
  readonly beat: string;
  /** Consensus, to the policy-engine of this node. */
  raft(node: NodeName): string;
  /**
   * Secrets, to the policy-engine of this node. Below `raft`, which the users of a nats-server that
   * was configured by a release before 0.3.0 may use.
   */
  keys(node: NodeName): string;
  /** What this node finds when it looks at itself. Below `raft` for the same reason. */
  preflight(node: NodeName): string;
  /** Commands of the DC to the executor of this node. */
  executor(node: NodeName): string;
  /** Results for the DC on this node. */
  policy(node: NodeName): string;
  /** Orders of the DC to the fencing-gateway of this node. */
  fencing(node: NodeName): string;
  /**
   * Who is connected to the clustered addresses of this node. Below `executor` for the same reason.
   */
  clients(node: NodeName): string;
  /** Events of this type, for example `node.lost`. */
  events(type: string): string;
}

/** As NATS writes it: any one name. */
export const ANY_NAME = "*";
/** As NATS writes it: one name or more. */
export const SUBJECT_WILDCARD = ">";

export function busSubjects(cluster: string): BusSubjects {
  const below = (...parts: readonly string[]): string => ["quorate", cluster, ...parts].join(".");
  return {
    beat: below("beat"),
    raft: (node) => below("raft", node),
    keys: (node) => below("raft", node, "keys"),
    preflight: (node) => below("raft", node, "preflight"),
    executor: (node) => below("executor", node),
    policy: (node) => below("policy", node),
    fencing: (node) => below("fencing", node),
    clients: (node) => below("executor", node, "clients"),
    events: (type) => below("events", type),
  };
}

/** The JetStream stream that keeps the events. */
export function eventStreamName(cluster: string): string {
  return `QUORATE_EVENTS_${cluster.replaceAll(/[^A-Za-z0-9_-]/g, "_")}`;
}
