/** What is known of the machines when they are judged. */
import type { NodeFacts } from "./facts.ts";
import type { PreflightNeeds } from "./needs.ts";

export interface NodeReport {
  readonly node: string;
  /** Null: the node did not tell any. */
  readonly facts: NodeFacts | null;
  /** Why there are no facts; "" when there are. */
  readonly silence: string;
  readonly clock: ClockReading | null;
}

/** A node's clock against that of the node that asks. */
export interface ClockReading {
  readonly aheadMs: number;
  /** Half of the time that question and answer took. */
  readonly uncertaintyMs: number;
}

/** What a fence device said about the power of a node. */
export interface FencingWord {
  readonly node: string;
  readonly device: string | null;
  readonly isProven: boolean;
  readonly detail: string;
}

/** A way of the beats. */
export interface LinkNeed {
  readonly name: string;
  /** Null: it goes over the bus. */
  readonly port: number | null;
  readonly multicast: string | null;
}

export interface PreflightInput {
  readonly needs: PreflightNeeds;
  /** Sorted by name. */
  readonly nodes: readonly NodeReport[];
  /** A machine that is no member yet: only what is about it is told. */
  readonly newcomer?: string;
  readonly links?: readonly LinkNeed[];
  /** If absent, the fence devices were not asked. */
  readonly fencing?: readonly FencingWord[];
  /** Whether the CIB sets `pause-tolerance`, even to 0. If absent, none is recommended. */
  readonly hasPauseTolerance?: boolean;
}

export interface ToldFacts {
  readonly node: string;
  readonly facts: NodeFacts;
}

export function toldFacts({ nodes }: PreflightInput): readonly ToldFacts[] {
  return nodes.flatMap(({ node, facts }) => (facts === null ? [] : [{ node, facts }]));
}

/** Those that run resources. */
export function workers(input: PreflightInput): readonly ToldFacts[] {
  const witnesses = input.needs.nodes.filter(({ isWitness }) => isWitness).map(({ name }) => name);
  return toldFacts(input).filter(({ node }) => !witnesses.includes(node));
}

/** `node1`, `node1 and node2`, `node1, node2 and node3`. */
export function listed(names: readonly string[]): string {
  const last = names.at(-1) ?? "";
  return names.length < 2 ? last : `${names.slice(0, -1).join(", ")} and ${last}`;
}
