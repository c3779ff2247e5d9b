/** A common model of the Heartbeat 2 and Corosync configurations that can be imported. */
import type { Issue } from "@quorate/core";

export interface OldCluster {
  /** The cluster name, or null if the file sets no name. */
  readonly cluster: string | null;
  /** The old cluster manager's default cluster name. */
  readonly clusterDefault: string;
  readonly nodes: readonly OldNode[];
  /** The networks, in file order. The first network carries the nodes' main addresses. */
  readonly networks: readonly OldNetwork[];
  readonly times: OldTimes;
  /** The watchdog device path, if any. */
  readonly watchdog: string | null;
  /** The setting that let one of two nodes continue alone, or null if the file has none. */
  readonly twoNode: Pick<ImportNote, "subject" | "line"> | null;
  readonly notes: readonly ImportNote[];
}

export interface OldNode {
  /** Null if the file gives the node no name. */
  readonly name: string | null;
  readonly id: string | null;
  /** The node's address or host name on each network, or null where the file has none. */
  readonly hosts: readonly (string | null)[];
  /** 1-based number of the line that defines the node. */
  readonly line: number;
}

export interface OldNetwork {
  /** For example `eth0` or `ring1`. */
  readonly name: string;
  readonly groups: readonly MulticastGroup[];
  /**
   * Node addresses on this network, from `ucast` lines. The file does not say which address belongs
   * to which node.
   */
  readonly peers: readonly string[];
}

export interface MulticastGroup {
  readonly address: string;
  readonly port: number;
}

/** The old cluster's timers. A field is null if the file does not set it. */
export interface OldTimes {
  readonly beatIntervalMs: number | null;
  readonly deadTimeMs: number | null;
  /** The dead time that applies if the file sets none. */
  readonly deadTimeDefaultMs: number;
  /** The name of the dead time setting in the file: `deadtime` or `token`. */
  readonly deadTimeName: string;
  /**
   * How long a node could be silent before the old cluster declared it lost. `origin` names the
   * settings that this time comes from.
   */
  readonly effectiveDeadTime: { readonly ms: number; readonly origin: string };
  readonly initialDeadTimeMs: number | null;
}

/**
 * Describes how a setting was imported:
 * - `taken`: it works as before
 * - `changed`: it works differently
 * - `missing`: Quorate has no equivalent
 * - `unneeded`: it can be dropped safely
 */
export interface ImportNote {
  readonly kind: "taken" | "changed" | "missing" | "unneeded";
  /**
   * The name of the setting in the file. The value is never included, because it may be a secret.
   */
  readonly subject: string;
  /** The line number, or null if the note is not about one line. */
  readonly line: number | null;
  /** The explanation, without a final period. Empty for `unneeded` notes. */
  readonly text: string;
  /** Replaces `text` in a takeover, if `text` recommends an option of `quorate import`. */
  readonly withoutOption?: string | undefined;
}

export function lineIssue(line: number, path: string, message: string): Issue {
  return { severity: "error", path, place: { line, column: 1 }, message };
}
