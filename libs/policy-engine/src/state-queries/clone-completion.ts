/**
 * A cloned group with an unmanaged or blocked member never counts as stopped. Pacemaker's scheduler
 * then lets the clone count as stopped while the other members are still stopping. A disk that is
 * ordered before the clone would fail to stop, and its healthy node would be fenced.
 */
import { type Replica, resourceIndex } from "@quorate/replica";
import { type Action, type Graph, withPredecessors } from "@quorate/transition";
import { topOf } from "./related-resources.ts";

/** Orders the end of each clone's stop after all stops in the clone, unless that makes a cycle. */
export function withCompleteCloneStops(
  graph: Graph,
  replica: Pick<Replica, "cib" | "index">,
): Graph {
  const { elementOf } = resourceIndex(replica);
  const isClonedGroup = ({ resource }: Action): boolean =>
    elementOf.get(resource ?? "")?.children.some(({ name }) => name === "group") === true;
  const ends = graph.actions.filter((one) => one.task === "stopped" && isClonedGroup(one));
  if (ends.length === 0) return graph;
  const stops = graph.actions.filter(({ kind, task }) => kind === "rsc" && task === "stop");
  const actions = [...graph.actions];
  for (const end of ends) {
    const awaited = withPredecessors(actions, [end]);
    const missing = stops
      .filter((stop) => !awaited.has(stop.id) && topOf(replica, stop.resource!) === end.resource)
      .filter((stop) => !withPredecessors(actions, [stop]).has(end.id))
      .map(({ id }) => id);
    actions[end.id] = { ...end, after: [...end.after, ...missing].sort((a, b) => a - b) };
  }
  return { ...graph, actions };
}
