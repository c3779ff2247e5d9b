/** Types for the parsed configuration of resources, which is independent of cluster state. */
import type { XmlElement } from "@quorate/cib";
import type { Role } from "../types.ts";
import type { Capacity } from "./capacity.ts";

export interface Agent {
  readonly class: string;
  readonly provider: string | null;
  readonly type: string;
}

export interface GroupSettings {
  readonly ordered: boolean;
  readonly colocated: boolean;
}

export interface CloneSettings {
  readonly max: number;
  readonly nodeMax: number;
  /**
   * The configured clone-node-max, even for anonymous clones, which run at most one instance per
   * node anyway. Two clones are interleaved only if this value is the same for both.
   */
  readonly nodeMaxWritten: number;
  /**
   * The minimum number of instances that must be runnable before resources ordered after the clone
   * may start (clone-min). 0 means no minimum.
   */
  readonly min: number;
  readonly unique: boolean;
  readonly ordered: boolean;
  readonly interleave: boolean;
  readonly promotable: boolean;
  readonly promotedMax: number;
  readonly promotedNodeMax: number;
  readonly notify: boolean;
}

/** One `<op>` of a resource. */
export interface OperationConfig {
  readonly name: string;
  readonly intervalMs: number;
  readonly role: Role | null;
  readonly enabled: boolean;
  readonly element: XmlElement;
}

/** The effective options of one action of a resource. */
export interface OperationOptions {
  readonly meta: ReadonlyMap<string, string>;
  readonly timeoutMs: number;
  /** Instance parameters of the `<op>` itself. */
  readonly parameters: ReadonlyMap<string, string>;
}

export type Requires = "nothing" | "quorum" | "fencing" | "unfencing";

export type MultipleActive = "stop_start" | "stop_only" | "block" | "stop_unexpected";

export interface Settings {
  readonly priority: number;
  readonly critical: boolean;
  readonly stickiness: number;
  /**
   * The number of failures after which the resource is banned from a node; 0 means never. The
   * default is INFINITY.
   */
  readonly migrationThreshold: number;
  readonly failureTimeoutMs: number;
  readonly multipleActive: MultipleActive;
  readonly allowMigrate: boolean;
  /**
   * The id of the container resource that this resource runs in, or null. `Resource.container` is
   * the resolved reference.
   */
  readonly container: string | null;
}

export interface Definition {
  /** The resource's XML element, with its template expanded. */
  readonly element: XmlElement;
  readonly agent: Agent;
  readonly meta: ReadonlyMap<string, string>;
  readonly settings: Settings;
  readonly operations: readonly OperationConfig[];
  /** The node capacity that the resource uses. */
  readonly utilization: Capacity;
  /** Cache of operation options, by task and interval. */
  readonly options: Map<string, OperationOptions>;
  /**
   * Cached instance parameters. Null until the parameters are first read, and always null if rules
   * make the parameters depend on the node.
   */
  parameters: ReadonlyMap<string, string> | null;
  /** Cached digests of `parameters`, by task and interval. */
  readonly digests: Map<string, string>;
}

export interface Definitions {
  readonly ofElement: WeakMap<XmlElement, Definition | null>;
  /**
   * The list of resources from the previous scheduler run, kept for reuse. Null before the first
   * run.
   */
  resourceList: ResourceList | null;
  /** A cached summary of the configured resources; null until first needed. */
  outline: ConfigurationOutline | null;
}

/**
 * The list of resources in a scheduler run. Later runs reuse the same object as long as the
 * resources and their order are unchanged.
 */
export interface ResourceList {
  readonly members: readonly {
    readonly definition: Definition;
    readonly instance: number | null;
  }[];
}

export interface ConfigurationOutline {
  readonly hasFenceDevice: boolean;
  /**
   * True if a meta attribute of any resource requires or provides unfencing. Rules and id-refs are
   * not evaluated for this check.
   */
  readonly usesUnfencing: boolean;
  /** Names of the remote and guest nodes that resources define, in document order. */
  readonly remoteNodes: readonly string[];
  /**
   * The implicit connection resources of guest nodes, in document order (see
   * libs/scheduler/rules/1-state.md D2).
   */
  readonly connections: readonly XmlElement[];
}
