/**
 * Rejects configurations far larger than any real cluster's. Scheduling such a configuration would
 * take minutes and stall the cluster.
 */
import { checkChains } from "./check-constraint-chain-length.ts";
import type { IssueList, Position } from "./issue-list.ts";

interface SizeLimit {
  readonly item: string;
  readonly most: number;
}

/**
 * The maximum number of children, by parent element. The limits are needed because the scheduler
 * scores every node for every resource, and all members of a group depend on each other.
 */
const LIMITS: Readonly<Record<string, SizeLimit>> = {
  nodes: { item: "node", most: 500 },
  group: { item: "primitive", most: 500 },
};

/**
 * Checks the size limits of the node, resource and constraint sections, even if schema validation
 * is off.
 */
export function checkSizes(position: Position, issues: IssueList): void {
  const { element } = position;
  const limit = Object.hasOwn(LIMITS, element.name) ? LIMITS[element.name] : undefined;
  if (limit !== undefined) {
    const count = element.children.filter(({ name }) => name === limit.item).length;
    if (count > limit.most)
      issues.add(
        "error",
        position,
        `<${element.name}> has ${count} <${limit.item}>; at most ${limit.most} are accepted`,
      );
  }
  if (element.name === "constraints") checkChains(position, issues);
  for (const inner of element.children)
    if (CHECKED_CONTAINERS.has(inner.name)) checkSizes({ element: inner, above: position }, issues);
}

const CHECKED_CONTAINERS: ReadonlySet<string> = new Set([
  "configuration",
  "nodes",
  "resources",
  "constraints",
  "group",
  "clone",
  "master",
]);
