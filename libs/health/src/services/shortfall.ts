import type { NodeName, ResourceId } from "@quorate/core";

/** A way in which the cluster falls short of its configuration, and that nobody has asked for. */
export interface Shortfall {
  /** Its entry in the catalogue. */
  readonly name:
    | `resource-stopped/${"unplaced" | "waiting" | "on-fail"}`
    | `resource-blocked/${"failure" | "multiple-active"}`
    | `resource-${"unpromoted" | "failed" | "multiple-active" | "banned" | "on-stopped-node"}`
    | `redundancy/${"unpromotable" | "instance" | "barred"}`
    | "monitor-lacks-secret"
    | `node-${"standby" | "health"}`;
  readonly node: NodeName | null;
  readonly resource: ResourceId | null;
  /** The affected part of `resource`. */
  readonly id: string;
  readonly cause: string;
  /** For a blocked resource: the node on which it may still run. */
  readonly peer?: string;
  /**
   * Set for an outage: the top-level resources that it depends on, and that do not serve either.
   */
  readonly needs?: readonly ResourceId[];
  /** Set if operations may still end the outage. It is over once each primitive has its role. */
  readonly awaits?: {
    readonly roles: readonly { readonly id: ResourceId; readonly isPromoted: boolean }[];
    /** True if the decision itself ends it. */
    readonly isPlanned: boolean;
    /** Set if it has no node. Only work on these top-level resources can then give it one. */
    readonly writers?: readonly ResourceId[];
  };
  /** The time that a starting agent gets to set its promotion score. */
  readonly extraMs?: number | undefined;
}
