/** Does this node's nats-server work, and do all nodes have the same cluster key? */
import {
  NATS_SERVER_REMEDY,
  type NodeName,
  isOutdatedNatsServer,
  outdatedNatsServerText,
} from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";

export interface BusState {
  readonly connected: boolean;
  /** True if the connection goes to the local nats-server, which is the first configured one. */
  readonly usesOwn: boolean;
  readonly ownServer: string;
  /** The version of the local nats-server when it last answered. */
  readonly version: string | null;
}

/** The local nats-server does not run JetStream, or the other servers do not count it. */
export type JetStreamFault = "off" | "left-out";

export interface JetStreamFacts {
  readonly jetStreamFault?: JetStreamFault | null;
  /** How this node's replica of the event stream differs from that of `peer`. */
  readonly replicaDifference?: { readonly peer: string; readonly cause: string } | null;
}

/** A valid secret that anyone can compute, and the file to replace. */
export interface WeakKey {
  readonly which: "current" | "previous" | "password";
  readonly file: string;
}

export interface BusFacts extends JetStreamFacts {
  readonly bus?: BusState;
  /** Problems with the configuration of the local nats-server. */
  readonly busProblems?: readonly string[];
  readonly weakKey?: WeakKey | null;
}

/** Nodes switch to a new cluster key one after another, which may take this long. */
const NEW_KEY_MS = 60_000;

export function* busFindings(node: NodeName, facts: BusFacts): Iterable<Finding> {
  const { bus, busProblems: [cause] = [], jetStreamFault, replicaDifference } = facts;
  if (bus?.connected === false) yield finding("bus-down", { node });
  else if (bus?.usesOwn === false) yield finding("bus", { node, server: bus.ownServer });
  if (cause !== undefined) yield finding("bus-config", { node, cause });
  if (bus?.version && isOutdatedNatsServer(bus.version)) {
    const words = { cause: outdatedNatsServerText(bus.version), advice: NATS_SERVER_REMEDY };
    yield finding("bus-version", { node, ...words });
  }
  if (jetStreamFault === "off") yield finding("jetstream", { node });
  if (jetStreamFault === "left-out") yield finding("jetstream-member", { node });
  if (replicaDifference) yield finding("jetstream-replica", { node, ...replicaDifference });
}

export function weakKeyFinding(node: NodeName, { which, file }: WeakKey): Finding {
  return finding(which === "current" ? "weak-key" : `weak-key/${which}`, { node, file });
}

/** If most peers have another key, this node has the wrong one. */
export function* keyFindings(
  node: NodeName,
  report: MembershipReport | null,
  { weakKey }: BusFacts,
): Iterable<Finding> {
  if (weakKey) yield weakKeyFinding(node, weakKey);
  if (report?.key === undefined) return;
  const { foreign, lacking, formerMs } = report.key;
  if (foreign.length > report.peers.length / 2) {
    yield finding("key/own", { node, peers: foreign.join(", ") });
    return;
  }
  for (const peer of foreign) yield finding("key/peer", { node: peer });
  // The remedy of `key-former` is a rotation, which a weak key does not allow
  if (weakKey?.which === "previous" || (formerMs ?? 0) < NEW_KEY_MS) return;
  for (const peer of lacking) yield finding("key-former", { node: peer });
}
