/**
 * A cloned group with an unmanaged or blocked member never counts as stopped. Pacemaker's scheduler
 * then lets the clone count as stopped while the other members are still stopping. A disk that is
 * ordered before the clone would fail to stop, and its healthy node would be fenced. Likewise, the
 * clone counts as running while the other members are still starting.
 */
import type { ResourceId } from "@quorate/core";
import { configuredId } from "@quorate/replica";
import type { ResourceTree } from "@quorate/scheduler";
import { type Graph, withPredecessors } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import type { Draft, Ruling } from "./rule.ts";

/** The pseudo action that completes a clone's task, with that task. */
const COMPLETIONS = [
  ["running", "start"],
  ["stopped", "stop"],
] as const;

/** Makes the start and the stop of each cloned group wait for all its members. */
export function completeClones({ actions }: Graph, { decision }: Draft): Ruling {
  const clones = decision.state.tree.filter(
    ({ kind, children }) => kind === "clone" && children.some((one) => one.kind === "group"),
  );
  if (clones.length === 0) return {};
  const cloneOf = new Map(clones.flatMap((one) => membersOf(one).map((id) => [id, one.id])));
  const edges = COMPLETIONS.flatMap(([completion, task]) => {
    const operations = actions.filter(isOperation).filter((one) => one.task === task);
    const byClone = Map.groupBy(operations, ({ resource }) => cloneOf.get(configuredId(resource)));
    return actions
      .filter((one) => one.task === completion && byClone.has(one.resource ?? ""))
      .flatMap((end) => {
        const awaited = withPredecessors(actions, [end]);
        const missing = byClone.get(end.resource!)!.filter(({ id }) => !awaited.has(id));
        return missing.map(({ id }) => ({ first: id, next: end.id }));
      });
  });
  return { edges };
}

function membersOf({ id, children }: ResourceTree): readonly ResourceId[] {
  return children.length === 0 ? [configuredId(id)] : children.flatMap(membersOf);
}
