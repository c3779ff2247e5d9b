/**
 * Determines the nodes on which a resource may run, from the location constraints that name nodes.
 * Rules that test anything else, such as the time or node attributes, are assumed to allow the
 * node, because checking an extra node is harmless. Source: Pacemaker Explained, "Deciding Which
 * Nodes a Resource Can Run On".
 */
import {
  type Cib,
  INFINITY_SCORE,
  type XmlElement,
  attribute,
  child,
  children,
  clusterValue,
  parseScore,
} from "@quorate/cib";
import { isSameNode } from "@quorate/core";

export interface AllowedNodes {
  /** The allowed nodes, or null for all nodes except those in `notOn`. */
  readonly onlyOn: readonly string[] | null;
  readonly notOn: readonly string[];
}

export function mayRunOn({ onlyOn, notOn }: AllowedNodes, node: string): boolean {
  return (onlyOn === null || onlyOn.some((one) => isSameNode(one, node))) && !notOn.includes(node);
}

/**
 * Returns the allowed nodes for a resource. `ids` holds its id and the ids of its enclosing groups
 * and clones.
 */
export function allowedNodesOf(cib: Cib, ids: readonly string[]): AllowedNodes {
  const configuration = child(cib.root, "configuration");
  const constraints = configuration === null ? null : child(configuration, "constraints");
  const byResource = constraints === null ? null : locationsByResource(constraints);
  const own = [...new Set(ids.flatMap((id) => byResource?.get(id) ?? []))];
  const scores = own.flatMap(nodeScoresOf);
  const notOn = scores.flatMap(({ node, isOther, score }) => {
    return score <= -INFINITY_SCORE && !isOther ? [node] : [];
  });
  const onlyOn = scores.flatMap(({ node, isOther, score }) => {
    return score <= -INFINITY_SCORE && isOther ? [node] : [];
  });
  if (onlyOn.length > 0) return { onlyOn, notOn };
  const exclusive = exclusiveNodes(own);
  if (exclusive !== null && !byResource?.get(ANY_PATTERN)?.some(isExclusive))
    return { onlyOn: exclusive, notOn };
  const isSymmetric = clusterValue(cib, "symmetric-cluster");
  const isPlain = own.every((one) => nodeScoresOf(one).length >= Math.max(1, rulesOf(one).length));
  if (isSymmetric || !isPlain) return { onlyOn: null, notOn };
  const wanted = scores.filter(({ isOther, score }) => !isOther && score >= 0);
  return { onlyOn: wanted.map(({ node }) => node), notOn };
}

/** Returns the nodes to which exclusive discovery confines a resource, if they are all named. */
function exclusiveNodes(constraints: readonly XmlElement[]): readonly string[] | null {
  const nodes = constraints.filter(isExclusive).map((one) => attribute(one, "node"));
  return nodes.length > 0 && nodes.every((node) => node !== null) ? nodes : null;
}

function isExclusive(constraint: XmlElement): boolean {
  return attribute(constraint, "resource-discovery") === "exclusive";
}

/** The index key of the constraints that select their resources by a pattern. */
const ANY_PATTERN = "*";
const indexes = new WeakMap<XmlElement, ReadonlyMap<string, readonly XmlElement[]>>();

function locationsByResource(constraints: XmlElement): ReadonlyMap<string, readonly XmlElement[]> {
  const known = indexes.get(constraints);
  if (known !== undefined) return known;
  const index = new Map<string, XmlElement[]>();
  for (const constraint of children(constraints, "rsc_location"))
    for (const id of resourcesOf(constraint)) index.set(id, [...(index.get(id) ?? []), constraint]);
  indexes.set(constraints, index);
  return index;
}

function resourcesOf(constraint: XmlElement): readonly string[] {
  if (attribute(constraint, "rsc-pattern") !== null) return [ANY_PATTERN];
  const sets = children(constraint, "resource_set").flatMap((set) => children(set, "resource_ref"));
  return [attribute(constraint, "rsc"), ...sets.map((one) => attribute(one, "id"))].filter(
    (id) => id !== null,
  );
}

interface NodeScore {
  readonly node: string;
  /** True if the score applies to every node except `node`. */
  readonly isOther: boolean;
  readonly score: number;
}

function nodeScoresOf(constraint: XmlElement): readonly NodeScore[] {
  const node = attribute(constraint, "node");
  const scoreOf = (element: XmlElement): number => parseScore(attribute(element, "score") ?? "0");
  if (node !== null) return [{ node, isOther: false, score: scoreOf(constraint) }];
  return rulesOf(constraint).flatMap((rule) => {
    const [expression, ...others] = rule.children;
    if (expression?.name !== "expression" || others.length > 0) return [];
    if (attribute(expression, "attribute") !== "#uname") return [];
    const [operation, value] = [attribute(expression, "operation"), attribute(expression, "value")];
    if (value === null || (operation !== "eq" && operation !== "ne")) return [];
    return [{ node: value, isOther: operation === "ne", score: scoreOf(rule) }];
  });
}

function rulesOf(constraint: XmlElement): readonly XmlElement[] {
  return children(constraint, "rule");
}
