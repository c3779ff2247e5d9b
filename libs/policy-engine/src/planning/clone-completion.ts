/**
 * A cloned group with an unmanaged or blocked member never counts as stopped. Pacemaker's scheduler
 * then lets the clone count as stopped while the other members are still stopping. A disk that is
 * ordered before the clone would fail to stop, and its healthy node would be fenced. Likewise, the
 * clone counts as running while the other members are still starting.
 */
import { type Replica, resourceIndex } from "@quorate/replica";
import { type Action, type Graph, withPredecessors } from "@quorate/transition";
import { topOf } from "../resource-state/related-resources.ts";

const COMPLETIONS = { start: "running", stop: "stopped" } as const;

/** Makes each clone's start or stop wait for all its members, unless that makes a cycle. */
export function withCloneCompletion(
  graph: Graph,
  task: keyof typeof COMPLETIONS,
  replica: Pick<Replica, "cib" | "index">,
): Graph {
  const { elementOf } = resourceIndex(replica);
  const isClonedGroup = ({ resource }: Action): boolean =>
    elementOf.get(resource ?? "")?.children.some(({ name }) => name === "group") === true;
  const ends = graph.actions.filter((one) => one.task === COMPLETIONS[task] && isClonedGroup(one));
  if (ends.length === 0) return graph;
  const operations = graph.actions.filter((one) => one.kind === "rsc" && one.task === task);
  const byClone = Map.groupBy(operations, ({ resource }) => topOf(replica, resource!));
  const actions = [...graph.actions];
  for (const end of ends) {
    const awaited = withPredecessors(actions, [end]);
    const missing = (byClone.get(end.resource!) ?? [])
      .filter((one) => !awaited.has(one.id))
      .filter((one) => !withPredecessors(actions, [one]).has(end.id))
      .map(({ id }) => id);
    actions[end.id] = { ...end, after: [...end.after, ...missing].sort((a, b) => a - b) };
  }
  return { ...graph, actions };
}
