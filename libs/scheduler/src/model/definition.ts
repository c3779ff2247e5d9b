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
   * clone-node-max as configured, even for anonymous clones, which otherwise ignore it. Two clones
   * are interleaved only if this value is the same for both.
   */
  readonly nodeMaxWritten: number;
  /** Number of instances that must be runnable before dependents may start; 0 means no minimum. */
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
  /** Id of the resource that contains this one. `Resource.container` is the resolved reference. */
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
   * Cached instance parameters; null until first read, or if rules make them depend on the node.
   */
  parameters: ReadonlyMap<string, string> | null;
  /** Cached digests of `parameters`, by task and interval. */
  readonly digests: Map<string, string>;
}

export interface Definitions {
  readonly ofElement: WeakMap<XmlElement, Definition | null>;
  /** The resource list of the previous decision. */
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
   * True if a meta attribute requires or provides unfencing. Rules and id-refs are not evaluated.
   */
  readonly usesUnfencing: boolean;
  /** Names of the remote and guest nodes that resources define, in document order. */
  readonly remoteNodes: readonly string[];
  /**
   * The implicit connection resources of guest nodes, in document order (scheduler rule 1-state
   * D2).
   */
  readonly connections: readonly XmlElement[];
}
