/** The input and result types of the planner's rules. A rule never changes its input. */
import type { Cib, XmlElement } from "@quorate/cib";
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import type { Refusal } from "@quorate/interlock";
import type { Amendment, AssumedAttribute, Decision, Placements } from "@quorate/scheduler";
import type { Action, ActionId, Edge, Graph } from "@quorate/transition";
import type { Indexed } from "../../resource-state/constrained-resources.ts";
import type { Facts, Place } from "../../snapshot/facts.ts";
import type { Hold } from "../graph/hold-back.ts";
import type { OrderedGraph } from "../graph/user-orderings.ts";

export interface Snapshot {
  readonly cib: Cib;
  readonly configuration: XmlElement;
  readonly resources: Indexed;
  readonly facts: Facts;
  readonly nowMs: WallMs;
}

export type FactRule = (snapshot: Snapshot) => readonly (Amendment | AssumedAttribute)[];

/** An amendment of the scheduler's input that a rule demands. */
export interface Restriction extends Amendment {
  /** For a pin: the action that it keeps the cluster from taking. */
  readonly refusal?: Refusal;
  /** For a ban: the failed copy that causes it. */
  readonly provider?: Pick<Refusal, "holders" | "detail">;
  /** True if it rests on a move that a later pin may prevent. It then ends with that pin. */
  readonly isProvisional?: true;
  /** True if it is needed only until this plan has been carried out. */
  readonly isInterim?: true;
  /** The reason of the restrictions that have not had their effect, and that end with this one. */
  readonly supersedes?: string;
}

/** One run of the scheduler. */
export interface Draft extends Snapshot {
  /** The amendments of the trials that this draft includes. */
  readonly tried: readonly Amendment[];
  /** The first run, before any rule has restricted it. */
  readonly unrestricted: Decision;
  /** The restrictions under which the scheduler has made `decision`. */
  readonly restrictions: readonly Restriction[];
  readonly decision: Decision;
  /** The decision's graph with each stop after those of its users, and the users that remain. */
  readonly ordered: OrderedGraph;
  /** False if the node loses its resources anyway, so that nothing can be pinned there. */
  readonly mayPin: (node: NodeName) => boolean;
  readonly isPinned: (place: Place) => boolean;
}

/** Returns restrictions for the next run of the scheduler. It may repeat those in force. */
export type PlacementRule = (draft: Draft) => readonly Restriction[];

/** Amendments that apply only if the whole plan then meets their goal, and stops nothing more. */
export interface Trial {
  readonly amendments: readonly Amendment[];
  /** The top-level resources that it places. */
  readonly resources: readonly ResourceId[];
  readonly isMet: (decision: Decision, placements: Placements) => boolean;
}

export interface Trials {
  /** Each list has alternatives, of which the first that succeeds is kept. */
  readonly wanted: readonly (readonly Trial[])[];
  /** These apply with any trial, and keep it from displacing another service to a worse node. */
  readonly guards: readonly Amendment[];
  /** True if a trial may not even stop, move or demote a copy. */
  readonly isGentle?: true;
}

/** Values that travel with an operation to its executor. */
export interface Mark {
  readonly action: ActionId;
  readonly meta: Readonly<Record<string, string>>;
  /** Replaces the configured timeout. */
  readonly timeoutMs?: number;
}

export interface Ruling {
  readonly edges?: readonly Edge[];
  readonly marks?: readonly Mark[];
  readonly holds?: readonly Hold[];
  readonly refusals?: readonly Refusal[];
  /** Operations to add. They wait for no other action. */
  readonly steps?: readonly Action[];
  /** The times at which the planner must run again. */
  readonly recheckAtMs?: readonly WallMs[];
}

/** Judges the graph of the last run. */
export type GraphRule = (graph: Graph, draft: Draft) => Ruling;
