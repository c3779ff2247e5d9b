/** The inputs and the working state that the planners of all intents share. */
import type { MoveSpec } from "@quorate/cib";
import type { Draft } from "./draft.ts";
import type { SetKind } from "./intent.ts";

/** One instance of a primitive. */
export interface Instance {
  readonly configId: string;
  readonly role: string;
  readonly runningOn: readonly string[];
}

/** The state of an instance, as the scheduler reads it. */
export interface InstanceState extends Instance {
  readonly agent: { readonly class: string };
  /** True for an instance of a clone that is not globally unique. */
  readonly anonymous: boolean;
  readonly managed: boolean;
  readonly blocked: boolean;
  readonly disabled: boolean;
  readonly maintenance?: true;
}

export interface NodeFacts {
  readonly name: string;
  readonly online: boolean;
  readonly unclean?: boolean;
  readonly maintenance: boolean;
  readonly attributes: Readonly<Record<string, string>>;
}

/** The inputs of a plan other than the configuration. */
export interface Facts {
  readonly nowMs: number;
  /** Bounds the work of the plan, as the number of elements that its searches may visit. */
  readonly visitsMax?: number;
  /** True if a resource agent asks for the change. New pairs then record that. */
  readonly isByAgent?: boolean;
  /** Reads the status section. Called only where needed, because it is costly. */
  state(): {
    readonly resources: readonly InstanceState[];
    readonly nodes: readonly NodeFacts[];
  };
}

export interface WrittenPair {
  readonly resource: string;
  readonly set: SetKind;
  readonly setId: string;
  readonly id: string;
  readonly name: string;
  /** Null if the pair was removed. */
  readonly value: string | null;
  /** Null if the pair is new. */
  readonly previous: string | null;
  /** For a temporary stop, the groups and clones around the resource that are disabled. */
  readonly disabledParents?: readonly string[];
}

/** The details that front ends report. Planners only append. */
export interface Outcome {
  readonly warnings: string[];
  readonly pairs: WrittenPair[];
  readonly moves: MoveSpec[];
  /** The ids of the move constraints that were removed. */
  readonly cleared: string[];
  /** The transient attributes to remove once the change is stored. */
  readonly transient: { readonly node: string; readonly name: string }[];
}

export interface Planning extends Outcome {
  readonly draft: Draft;
  readonly facts: Facts;
}
