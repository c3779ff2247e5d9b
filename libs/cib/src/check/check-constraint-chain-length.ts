/**
 * Limits the length of colocation and order chains, because the scheduler follows a chain to its
 * end for every resource in it.
 */
import type { XmlElement } from "../types.ts";
import { parseBoolean } from "../values.ts";
import { attribute, children } from "../xml/element.ts";
import type { IssueList, Position } from "./issue-list.ts";

const CHAIN_MAX = 500;

/** For each constraint type, the two attributes that name its resources. */
const ENDS: Readonly<Record<string, readonly [string, string]>> = {
  rsc_colocation: ["rsc", "with-rsc"],
  rsc_order: ["first", "then"],
};

/**
 * Reports colocation and order chains that are too long. `position` must point to the `constraints`
 * section.
 */
export function checkChains(position: Position, issues: IssueList): void {
  for (const [name, ends] of Object.entries(ENDS)) {
    const constraints = children(position.element, name);
    const { length, from } = longestChain(readEdges(constraints, ends));
    if (length > CHAIN_MAX)
      issues.add(
        "error",
        position,
        `<${name}> chains ${length} resources, starting at ${from}; at most ${CHAIN_MAX} are accepted`,
      );
  }
}

type Edges = ReadonlyMap<string, readonly string[]>;

function readEdges(
  constraints: readonly XmlElement[],
  [one, other]: readonly [string, string],
): Edges {
  const edges = new Map<string, string[]>();
  for (const constraint of constraints) {
    const listed = children(constraint, "resource_set").flatMap(readRow);
    const row =
      listed.length > 0 ? listed : [attribute(constraint, one), attribute(constraint, other)];
    for (const [at, from] of row.slice(0, -1).entries()) {
      const to = row[at + 1] ?? null;
      if (from === null || to === null) continue;
      const known = edges.get(from);
      if (known === undefined) edges.set(from, [to]);
      else known.push(to);
    }
  }
  return edges;
}

/**
 * Returns the resource ids that a resource set contributes to a chain of constraints. A
 * non-sequential set contributes only its first member, because its members do not depend on each
 * other.
 */
function readRow(set: XmlElement): (string | null)[] {
  const ids = children(set, "resource_ref").map((reference) => attribute(reference, "id"));
  return parseBoolean(attribute(set, "sequential")) === false ? ids.slice(0, 1) : ids;
}

/**
 * Returns the length and start of the longest chain of constraints. Each resource is visited only
 * once, so the length may be an underestimate if the constraints form a cycle.
 */
function longestChain(edges: Edges): { readonly length: number; readonly from: string } {
  const lengths = new Map<string, number>();
  let longest = { length: 0, from: "" };
  for (const start of edges.keys()) {
    const open = lengths.has(start) ? [] : [start];
    for (let at = open.at(-1); at !== undefined; at = open.at(-1)) {
      const next: readonly string[] = edges.get(at) ?? [];
      if (!lengths.has(at)) {
        lengths.set(at, 0);
        open.push(...next.filter((one) => !lengths.has(one)));
        continue;
      }
      open.pop();
      const length = 1 + next.reduce((most, one) => Math.max(most, lengths.get(one) ?? 0), 0);
      lengths.set(at, length);
      if (length > longest.length) longest = { length, from: at };
    }
  }
  return longest;
}
