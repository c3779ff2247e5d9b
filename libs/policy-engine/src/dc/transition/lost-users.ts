/** Orders a stop or demotion after the fencing of a node on which one of its users was starting. */
import type { XmlElement } from "@quorate/cib";
import { usesOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import { type Graph, withEdges, withPredecessors } from "@quorate/transition";
import { isLowering, isOperation } from "../../io/action-to-operation.ts";
import type { Grants } from "./grants.ts";

export function withLostUsersFenced(
  graph: Graph,
  { configuration, grants }: { readonly configuration: XmlElement; readonly grants: Grants },
): Graph {
  const fencings = graph.actions.filter(({ kind, task }) => kind === "fence" && task !== "on");
  if (fencings.length === 0) return graph;
  const urgent = withPredecessors(graph.actions, fencings);
  const edges = graph.actions
    .filter(isOperation)
    .filter((one) => isLowering(one) && !urgent.has(one.id))
    .flatMap(({ id, task, resource }) => {
      const starting = usesOf(configuration, configuredId(resource))
        .filter(({ role }) => task === "stop" || role === "promoted")
        .flatMap(({ users }) => users.flatMap((user) => grants.copiesOf(user)))
        .filter(({ basis }) => basis === "granted");
      return fencings
        .filter(({ node }) => starting.some((one) => one.node === node))
        .map((fencing) => ({ first: fencing.id, next: id }));
    });
  return edges.length === 0 ? graph : withEdges(graph, edges).graph;
}
