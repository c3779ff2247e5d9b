/** Sorts and counts the rows of a large cluster's overview. Pure. */
import type { Condition } from "./condition.ts";

export interface StateCount extends Condition {
  readonly count: number;
}

const RANKS = { critical: 0, warning: 1, busy: 2, off: 3, ok: 4 } as const;

export function worstFirst<Row extends Condition>(rows: readonly Row[]): Row[] {
  return rows.toSorted((a, b) => RANKS[a.tone] - RANKS[b.tone]);
}

/** Keeps the members of a group or clone below it, and ranks all by the worst of them. */
export function worstResourcesFirst<
  Row extends Condition & { readonly id: string; readonly parents: readonly string[] },
>(rows: readonly Row[]): Row[] {
  const trees = [...Map.groupBy(rows, ({ id, parents }) => parents[0] ?? id).values()];
  const ranked = trees.map((tree) => ({ ...worstFirst(tree)[0]!, tree }));
  return worstFirst(ranked).flatMap(({ tree }) => tree);
}

export function stateCounts(states: readonly Condition[]): readonly StateCount[] {
  const alike = Map.groupBy(worstFirst(states), ({ label }) => label);
  return [...alike].map(([label, all]) => ({ label, tone: all[0]!.tone, count: all.length }));
}
