/**
 * Renders a transition graph as DOT for Graphviz. Pseudo actions are orange, as in crm_simulate.
 * Pure.
 */
import type { Graph } from "@quorate/transition";
import { actionName } from "./graph-action-labels.ts";

/**
 * Returns the DOT text with a trailing newline. Duplicate action names, which are rare, get the
 * action id as a suffix.
 */
export function graphDot(graph: Graph): string {
  const names = uniqueNames(graph);
  const nodes = graph.actions.map(
    ({ id, kind }) =>
      `${quoted(names[id] ?? "")} [ style=bold color="green" fontcolor="${kind === "pseudo" ? "orange" : "black"}"]`,
  );
  const edges = graph.actions.flatMap(({ id, after }) =>
    after.map(
      (first) => `${quoted(names[first] ?? "")} -> ${quoted(names[id] ?? "")} [ style = bold]`,
    ),
  );
  return ['digraph "g" {', ...nodes.sort(), ...edges.sort(), "}", ""].join("\n");
}

function uniqueNames(graph: Graph): readonly string[] {
  const used = new Set<string>();
  return graph.actions.map((action) => {
    const name = actionName(action);
    const unique = used.has(name) ? `${name} #${action.id}` : name;
    used.add(unique);
    return unique;
  });
}

function quoted(text: string): string {
  return `"${text.replaceAll("\\", "\\\\").replaceAll('"', '\\"')}"`;
}
