/** Reads what the agents of a promotable clone say about promoting its copies. Pure. */
import { type MoveSpec, parseBoolean, parseScore, parseTimeMs } from "@quorate/cib";
import { isPromotable } from "./attribute-value.ts";
import type { Draft } from "./draft.ts";
import type { Facts } from "./planning.ts";
import { cloneAround, nodesOf, resourceOf } from "./resources.ts";

export interface PromotionScores {
  /** Has only the nodes with a score. That of a group is the sum over its members. */
  readonly byNode: ReadonlyMap<string, number>;
  readonly primitives: readonly string[];
  /** Within this time every role is monitored, which updates the scores. 0 without monitors. */
  readonly monitorIntervalMsMax: number;
}

/** Returns null unless the resource is a promotable clone, or part of one, and has a score. */
export function promotionScores(draft: Draft, id: string, facts: Facts): PromotionScores | null {
  const resource = resourceOf(draft, id);
  const clone = cloneAround(resource) ?? resource;
  if (!isPromotable(draft, clone)) return null;
  const members = clone.all("primitive");
  const primitives = members.map((one) => one.id);
  const byNode = new Map<string, number>();
  for (const { name, attributes } of facts.state().nodes) {
    const scores = primitives.flatMap((one) => scoreOf(one, attributes) ?? []);
    if (scores.length > 0)
      byNode.set(
        name,
        scores.reduce((sum, one) => sum + one),
      );
  }
  if (byNode.size === 0) return null;
  const templates = draft
    .items("resources")
    .filter((one) => members.some((member) => member.get("template") === one.id));
  const intervals = [...members, ...templates].flatMap((one) => {
    const byRole = new Map<string | undefined, number>();
    for (const op of one.all("op")) {
      const [role, intervalMs] = [op.get("role"), parseTimeMs(op.get("interval") ?? "0") ?? 0];
      if (op.get("name") !== "monitor" || parseBoolean(op.get("enabled") ?? null) === false)
        continue;
      if (intervalMs > 0) byRole.set(role, Math.min(intervalMs, byRole.get(role) ?? Infinity));
    }
    return [...byRole.values()];
  });
  return { byNode, primitives, monitorIntervalMsMax: Math.max(0, ...intervals) };
}

/**
 * Says why the move leads to no copy that the agent would promote, or returns null. An agent vetoes
 * a copy with a negative score, as PAF does, or by giving it none, as DRBD does.
 */
export function promotionVeto(draft: Draft, move: MoveSpec, facts: Facts): string | null {
  const { resource, node, kind } = move;
  const scores = promotionScores(draft, resource, facts);
  if (scores === null) return null;
  const instances = facts
    .state()
    .resources.filter(({ configId }) => scores.primitives.includes(configId));
  const running = nodesOf(instances);
  const isPrimary = nodesOf(instances.filter(({ role }) => role === "Promoted")).includes(node);
  const isVetoed = (name: string): boolean =>
    (scores.byNode.get(name) ?? (running.includes(name) ? -1 : 0)) < 0;
  if (kind === "ban") {
    const isLast = isPrimary && running.every((name) => name === node || isVetoed(name));
    return isLast
      ? `the agent allows no copy of ${resource} to replace the primary on ${node}`
      : null;
  }
  if (isPrimary || !isVetoed(node)) return null;
  return (
    `the agent has vetoed promoting ${resource} on ${node} (promotion score: ` +
    `${scores.byNode.get(node) ?? "none"}), so that copy may be out of date`
  );
}

/** Each instance of a unique clone has a score of its own, and the best one would be promoted. */
function scoreOf(primitive: string, attributes: Readonly<Record<string, string>>): number | null {
  const scores = Object.entries(attributes)
    .filter(([name]) => name.replace(/:\d+$/, "") === `master-${primitive}`)
    .map(([, value]) => parseScore(value));
  return scores.length === 0 ? null : Math.max(...scores);
}
