/** What the configuration says of resources, whatever the state of the cluster is. */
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
   * The same as it is written, also where instances cannot be told apart: clones that agree in it
   * are paired.
   */
  readonly nodeMaxWritten: number;
  /** Instances that must be able to run before dependents may; 0: no such rule. */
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

/** What applies to one action of a resource. */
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
  /** 0: never; INFINITY by default. */
  readonly migrationThreshold: number;
  readonly failureTimeoutMs: number;
  readonly multipleActive: MultipleActive;
  readonly allowMigrate: boolean;
  /** Name of the resource that holds this one; `Resource.container` is what it leads to. */
  readonly container: string | null;
}

export interface Definition {
  /** With its template, when it names one. */
  readonly element: XmlElement;
  readonly agent: Agent;
  readonly meta: ReadonlyMap<string, string>;
  readonly settings: Settings;
  readonly operations: readonly OperationConfig[];
  /** What it takes of the capacity of its node. */
  readonly utilization: Capacity;
  /** By task and interval, as they are asked for. */
  readonly options: Map<string, OperationOptions>;
  /**
   * Instance parameters where no rule makes them differ from node to node; null as long as nobody
   * asked.
   */
  parameters: ReadonlyMap<string, string> | null;
  /** Digests of these, by task and interval. */
  readonly digests: Map<string, string>;
}

export interface Definitions {
  readonly ofElement: WeakMap<XmlElement, Definition | null>;
  /** The resources of the last decision. */
  roster: Roster | null;
  /** Null: not read yet. */
  outline: ConfigurationOutline | null;
}

/** One object as long as the configured resources stay the same, in the same order. */
export interface Roster {
  readonly members: readonly {
    readonly definition: Definition;
    readonly instance: number | null;
  }[];
}

export interface ConfigurationOutline {
  readonly hasFenceDevice: boolean;
  /** Written as such: rules and references are not looked at. */
  readonly usesUnfencing: boolean;
  /** Names of the remote and guest nodes that resources stand for, in document order. */
  readonly remoteNodes: readonly string[];
  /**
   * The connections that guests need, in document order: nobody has configured them (1-state D2).
   */
  readonly connections: readonly XmlElement[];
}
