/** Finds the actions that must wait for a migration which the plan no longer contains. */
import type { ResourceId } from "@quorate/core";
import { changesState } from "@quorate/executor";
import type { Action, Graph } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import type { Indexed } from "../../resource-state/constrained-resources.ts";
import { mandatorySetsAmong, topOf } from "../../resource-state/related-resources.ts";

/**
 * Returns the actions of the guests, and of the changing resources that are tied to them. A
 * migration can take minutes, so a guest that merely shares their storage is not included.
 */
export function actionsAround(
  { actions }: Graph,
  guests: readonly ResourceId[],
  resources: Indexed,
): readonly Action[] {
  if (guests.length === 0) return [];
  const top = (id: ResourceId): ResourceId => topOf(resources, id);
  const changes = actions.filter(isOperation).filter(({ task }) => changesState(task));
  const changing = [...guests, ...changes.map(({ resource }) => resource)];
  const setOf = mandatorySetsAmong(resources, new Set(changing.map(top)));
  const sets = new Set(guests.map((id) => setOf(top(id))));
  return actions.filter(({ resource }) => resource !== null && sets.has(setOf(top(resource))));
}
