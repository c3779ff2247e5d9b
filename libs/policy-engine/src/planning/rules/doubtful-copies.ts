/**
 * Keeps a copy that is in doubt from costing the confirmed one. Source:
 * docs/internals/interlock.md.
 */
import { type Refusal, limitOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { gainsIn } from "../../io/action-to-operation.ts";
import { type Facts, type ListedCopy, placeKey } from "../../snapshot/facts.ts";
import type { Draft, Restriction, Ruling } from "./rule.ts";

/**
 * Keeps the confirmed copies as they are if the decision would start or promote one. The interlock
 * would refuse that start only after the stop. A clone without roles merely avoids the node.
 */
export function pinsBesideDoubts(draft: Draft): readonly Restriction[] {
  const { facts, configuration, decision, mayPin } = draft;
  const hidden = new Set(facts.doubtful.filter(({ isHidden }) => isHidden).map(placeKey));
  const doubts = [
    ...lastingDoubts(facts),
    ...facts.unconfirmed.filter((one) => mayPin(one.node) && hidden.has(placeKey(one))),
  ];
  if (doubts.length === 0) return [];
  const gains = Map.groupBy(gainsIn(decision.graph), ({ resource }) => resource);
  return doubts.flatMap(({ resource, node }): Restriction[] => {
    const own = gains.get(resource) ?? [];
    const reason = `it may also run on ${node}`;
    const ban = { kind: "ban", resource, node, reason } as const;
    if (own.length === 0) return [];
    const hasRoom = limitOf(configuration, configuredId(resource), "started").total === Infinity;
    if (hasRoom && own.every(({ role }) => role === "started")) return [ban];
    const places = decision.state.resources
      .filter(({ id, configId, anonymous }) => (anonymous ? configId : id) === resource)
      .flatMap(({ runningOn }) => runningOn);
    const promotions = own.filter(({ role }) => role === "promoted");
    return [
      ban,
      ...places.map((place): Restriction => ({ kind: "pin", resource, node: place, reason })),
      ...promotions.map((one): Restriction => ({ ...ban, kind: "ban-promotion", node: one.node })),
    ];
  });
}

/** Reports the copies whose doubt only an administrator can end. */
export function reportDoubts(_graph: Graph, { facts }: Draft): Ruling {
  const refusals = lastingDoubts(facts).map(({ resource, node, detail }): Refusal => {
    const holders = [{ resource, node, role: "started", basis: "active" } as const];
    return { rule: "possible", task: "stop", resource, node, holders, detail };
  });
  return { refusals };
}

function lastingDoubts({ doubtful }: Facts): readonly ListedCopy[] {
  return doubtful.filter(({ isHidden, needs }) => isHidden && needs === "nothing");
}
