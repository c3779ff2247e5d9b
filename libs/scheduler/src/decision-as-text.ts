/**
 * Summarizes a decision as text lines that can be stored and compared: fencing, actions,
 * assignments and order. Pure.
 */
import type { Decision } from "./types.ts";

export interface DecisionOutline {
  readonly fencing: readonly string[];
  /** The summary of resource actions, as shown to users. */
  readonly actions: readonly string[];
  readonly places: readonly string[];
  /**
   * One line per graph action, with the action's predecessors. Parameters are omitted because they
   * may contain secrets.
   */
  readonly graph: readonly string[];
  readonly warnings: readonly string[];
}

export function outlineOf({
  fencing,
  actions,
  assignments,
  graph,
  warnings,
}: Decision): DecisionOutline {
  const names = graph.actions.map(
    ({ key, node, kind }) =>
      `${kind === "fence" ? "fence " : ""}${key}${node === null ? "" : ` on ${node}`}`,
  );
  return {
    fencing: fencing.map(({ op, node, reason }) => `${op} ${node}: ${reason}`),
    actions: actions.map(
      ({ task, resource, from, to, role, nextRole, blocked }) =>
        `${task} ${resource} ${from === to || from === null || to === null ? (to ?? from ?? "") : `${from} -> ${to}`}${nextRole === null ? "" : ` ${role ?? ""} -> ${nextRole}`}${blocked ? " blocked" : ""}`,
    ),
    places: assignments.map(
      ({ resource, to, role }) => `${resource}: ${to === null ? "nowhere" : `${to} (${role})`}`,
    ),
    graph: graph.actions.map(
      ({ id, after }) =>
        `${names[id] ?? ""}${
          after.length === 0
            ? ""
            : ` after ${after
                .map((first) => names[first] ?? "")
                .toSorted()
                .join(", ")}`
        }`,
    ),
    warnings,
  };
}

export interface OutlineDifference {
  readonly part: keyof DecisionOutline;
  /** Lines that only the first outline has. */
  readonly gone: readonly string[];
  /** Lines that only the second outline has. */
  readonly come: readonly string[];
}

/**
 * Compares two decision outlines, ignoring the order of lines, and returns the sections that
 * differ. Returns [] if the outlines are equal.
 */
export function compareOutlines(
  first: DecisionOutline,
  second: DecisionOutline,
): OutlineDifference[] {
  return (["fencing", "actions", "places", "graph", "warnings"] as const).flatMap((part) => {
    const gone = without(first[part], second[part]),
      come = without(second[part], first[part]);
    return gone.length === 0 && come.length === 0 ? [] : [{ part, gone, come }];
  });
}

/** Returns the multiset difference of `lines` and `others`. */
function without(lines: readonly string[], others: readonly string[]): string[] {
  const left = new Map<string, number>();
  for (const line of others) left.set(line, (left.get(line) ?? 0) + 1);
  return lines.filter((line) => {
    const count = left.get(line) ?? 0;
    left.set(line, count - 1);
    return count <= 0;
  });
}
