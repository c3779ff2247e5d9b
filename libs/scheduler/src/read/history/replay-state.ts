import type { Cluster } from "../../model/cluster.ts";
import type { Node, Resource } from "../../model/working-types.ts";
import type { Role } from "../../types.ts";
import type { HistoryEntry } from "./history-entry.ts";
import type { OnFail } from "../operations.ts";

/** The working state while one `lrm_resource` history is replayed. */
export interface Replay {
  readonly cluster: Cluster;
  readonly resource: Resource;
  readonly node: Node;
  readonly entries: readonly HistoryEntry[];
  /** True if a `recheck` amendment demands a probe, and the node can be probed. */
  readonly awaitsRecheck: boolean;
  role: Role;
  onFail: OnFail;
  lastFailure: HistoryEntry | null;
  /** Description of the latest failure on this node, or null. */
  failedHere: string | null;
}
