/**
 * Explains why a node was chosen. The text names the deciding factor, not just any factor in favor
 * of the node.
 */
import { readMeta } from "@quorate/cib";
import { compareCapacity } from "../model/capacity.ts";
import type { Cluster } from "../model/cluster.ts";
import { isAvailable } from "../model/node.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { INFINITY, scoreText } from "../model/score.ts";
import type { Exclusion, ScoreTerm } from "../types.ts";
import { DISABLED_REASON, groupedReasons, noNodeReason } from "./reason-text.ts";

interface Choice {
  /** The nodes in the resource's score table, best first, as ranked before this assignment. */
  readonly sorted: readonly Node[];
  readonly chosen: Node | null;
  /**
   * True if the node was chosen for having the most free capacity, because no node can hold the
   * resource together with all resources colocated with it.
   */
  readonly roomiest: boolean;
}

export function explainChoice(
  cluster: Cluster,
  resource: Resource,
  { sorted, chosen, roomiest }: Choice,
): string {
  if (chosen === null) return explainNone(resource, sorted);
  const score = resource.scores.get(chosen.index);
  const usable = sorted.filter((node) => isAvailable(node) && resource.scores.get(node.index) >= 0);
  if (usable.length === 1)
    return `${chosen.name} is the only node it can run on${whyNotElsewhere(cluster, resource, chosen)}`;
  const rivals = usable.filter(
    (node) => node !== chosen && resource.scores.get(node.index) === score,
  );
  if (rivals.length === 0)
    return `${chosen.name} has the highest score, ${scoreText(score)}${whyHigher(resource, chosen, usable)}`;
  const tied = `tied at score ${scoreText(score)} with ${names(rivals)}`;
  const hasMore =
    cluster.options.placement === "balanced" &&
    rivals.every((node) => compareCapacity(chosen.free, node.free) < 0);
  if (roomiest || hasMore)
    return `${chosen.name} has the most free capacity: ${roomText([chosen, ...rivals])}; ${tied}`;
  if (
    cluster.options.placement !== "minimal" &&
    rivals.every((node) => node.assignedCount > chosen.assignedCount)
  ) {
    const counts = rivals.map((node) => `${node.name} (${node.assignedCount})`).join(", ");
    return `${chosen.name} runs ${count(chosen.assignedCount)}, fewer than ${counts}; ${tied}`;
  }
  if (resource.runningOn.includes(chosen))
    return `it runs on ${chosen.name} and no other node is better; ${tied}`;
  return `${chosen.name} comes first among equal nodes; ${tied}`;
}

/** Formats the free capacity of each node. */
function roomText(nodes: readonly Node[]): string {
  return nodes
    .map(
      (node) =>
        `${node.name} (${[...node.free].map(([name, amount]) => `${name} ${amount}`).join(", ") || "none"})`,
    )
    .join(", ");
}

function count(resources: number): string {
  return resources === 1 ? "1 resource" : `${resources} resources`;
}

function names(nodes: readonly Node[]): string {
  return nodes.map((node) => node.name).join(", ");
}

/**
 * Describes the score contribution that does most to put the chosen node ahead of the second-best
 * node. That contribution may favor the chosen node or count against the second-best node.
 */
function whyHigher(resource: Resource, chosen: Node, usable: readonly Node[]): string {
  const next = usable.find((node) => node !== chosen);
  if (next === undefined) return "";
  const differences = new Map<string, { readonly text: string; score: number }>();
  for (const { node, term } of resource.terms) {
    if (node !== chosen.index && node !== next.index) continue;
    const key = `${term.source} ${term.id} ${term.text}`;
    const known = differences.get(key) ?? { text: term.text, score: 0 };
    const here = node === chosen.index;
    known.score += here ? term.score : -term.score;
    differences.set(key, known);
  }
  let strongest = { text: "", score: 0 };
  for (const one of differences.values()) if (one.score > strongest.score) strongest = one;
  if (strongest.text === "") return "";
  const favorsChosen = resource.terms.some(
    ({ node, term }) => node === chosen.index && term.score > 0 && term.text === strongest.text,
  );
  return favorsChosen ? `: ${strongest.text}` : `; ${next.name} scores lower: ${strongest.text}`;
}

/** Explains why the resource cannot run on any node other than `chosen`. */
function whyNotElsewhere(cluster: Cluster, resource: Resource, chosen: Node): string {
  const others = cluster.nodes.filter((node) => node !== chosen && resource.scores.has(node.index));
  if (others.length === 0)
    return cluster.options.symmetricCluster
      ? ""
      : ": no location constraint allows another node (symmetric-cluster=false)";
  const leader = commonColocationText(resource, others);
  if (leader !== null) return `: it ${leader}`;
  const reasons = others.map((node) => ({
    node: node.name,
    reason: excludedBecause(resource, node)?.reason ?? "",
  }));
  return ` (${groupedReasons(reasons)})`;
}

/**
 * Returns the text of the colocation that excludes all other available nodes, or null if no single
 * colocation does.
 */
function commonColocationText(resource: Resource, others: readonly Node[]): string | null {
  const terms: (ScoreTerm | undefined)[] = [];
  for (const { node, term } of resource.terms) if (term.score <= -INFINITY) terms[node] ??= term;
  let common: ScoreTerm | null = null;
  for (const node of others) {
    if (!isAvailable(node)) continue;
    const term = terms[node.index];
    if (term?.source !== "colocation" || (common !== null && term.text !== common.text))
      return null;
    common = term;
  }
  return common?.text ?? null;
}

function explainNone(resource: Resource, sorted: readonly Node[]): string {
  if (resource.orphan) return "it is no longer configured";
  if (readMeta("target-role", resource.meta.get("target-role")) === "Stopped")
    return DISABLED_REASON;
  const reasons = sorted.flatMap((node) => {
    const exclusion = excludedBecause(resource, node);
    return exclusion === null ? [] : { node: node.name, exclusion };
  });
  resource.exclusionList = reasons.length === 0 ? null : noNodeReason(reasons);
  return resource.exclusionList ?? "no node is allowed";
}

/** Returns the reason why the resource cannot run on the node, or null if it can. */
export function excludedBecause(resource: Resource, node: Node): Exclusion | null {
  const isAllowed = resource.scores.has(node.index);
  const state = unfitState(node) ?? (isAllowed ? null : "not allowed by any location constraint");
  if (state !== null) return { reason: `it is ${state}`, state };
  if (resource.scores.get(node.index) >= 0) return null;
  const decisive = resource.terms.find(
    (one) => one.node === node.index && one.term.score <= -INFINITY,
  );
  if (decisive !== undefined) {
    const { term, isAntiColocation = false } = decisive;
    return { reason: term.text, ban: { source: term.source, id: term.id, isAntiColocation } };
  }
  const against = resource.terms.flatMap((one) =>
    one.node === node.index && one.term.score < 0 ? [one.term] : [],
  );
  const worst = against.toSorted((a, b) => a.score - b.score)[0];
  const score = scoreText(resource.scores.get(node.index));
  return { reason: `its score is ${score}${worst === undefined ? "" : ` (${worst.text})`}` };
}

function unfitState(node: Node): string | null {
  const cause = node.fenceCause ?? node.fenceReason;
  if (node.unclean) return cause === null ? "unclean" : `unclean: ${cause}`;
  if (node.pending) return "still joining";
  if (!node.online) return "offline";
  if (node.shutdown) return "shutting down";
  if (node.rolling?.isDrained === true) return "drained by a rolling run";
  if (node.standby) return node.standbyOnFail ? "in standby after a failure" : "in standby";
  return node.maintenance ? "in maintenance" : null;
}
