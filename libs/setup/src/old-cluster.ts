/** What the configuration of another cluster manager says, in terms that hold for all of them. */
import type { Issue } from "@quorate/core";

export interface OldCluster {
  /** Null: the file names none. */
  readonly cluster: string | null;
  /** What such a cluster is called when nobody gave it a name. */
  readonly clusterDefault: string;
  readonly nodes: readonly OldNode[];
  /** In the order of the file. The first one has the nodes' own addresses. */
  readonly networks: readonly OldNetwork[];
  readonly times: OldTimes;
  /** Device of a watchdog. */
  readonly watchdog: string | null;
  readonly notes: readonly ImportNote[];
}

export interface OldNode {
  /** Null: the file has only its number. */
  readonly name: string | null;
  readonly id: string | null;
  /** By network: the node's address there, or a host name for it; null: the file does not say. */
  readonly hosts: readonly (string | null)[];
  /** Of the file, from 1. */
  readonly line: number;
}

export interface OldNetwork {
  /** `eth0`, `ring1`. */
  readonly name: string;
  readonly groups: readonly MulticastGroup[];
  /** Addresses of nodes there; the file does not say whose. */
  readonly peers: readonly string[];
}

export interface MulticastGroup {
  readonly address: string;
  readonly port: number;
}

/** Null: the file does not say. */
export interface OldTimes {
  readonly beatIntervalMs: number | null;
  readonly deadTimeMs: number | null;
  /** What holds where the file does not say. */
  readonly deadTimeDefaultMs: number;
  /** How the file calls it. */
  readonly deadTimeName: string;
  /** The silence after which the old cluster declared a node lost, and the settings behind it. */
  readonly effectiveDeadTime: { readonly ms: number; readonly origin: string };
  readonly initialDeadTimeMs: number | null;
}

/**
 * What became of a setting. `taken`: it holds as before; `changed`: it holds in another way;
 * `missing`: there is nothing like it here; `unneeded`: nobody will miss it.
 */
export interface ImportNote {
  readonly kind: "taken" | "changed" | "missing" | "unneeded";
  /** The setting as the file calls it. Never its value, which may be a secret. */
  readonly subject: string;
  /** Null: of the whole file. */
  readonly line: number | null;
  /** A sentence without its full stop; "" for what is unneeded. */
  readonly text: string;
}

export function lineIssue(line: number, path: string, message: string): Issue {
  return { severity: "error", path, place: { line, column: 1 }, message };
}
