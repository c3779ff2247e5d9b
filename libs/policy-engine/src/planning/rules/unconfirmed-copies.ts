/** Leaves a holder alone while its probes answer "not installed" or "invalid parameter". */
import { RECHECK_ATTRIBUTE } from "@quorate/cib";
import { usesOf } from "@quorate/interlock";
import { configuredId, resourceHistory } from "@quorate/replica";
import type { Amendment } from "@quorate/scheduler";
import { gainsIn } from "../../io/action-to-operation.ts";
import { activeOn } from "../../resource-state/active-resources.ts";
import { topOf } from "../../resource-state/related-resources.ts";
import type { Draft, Restriction, Snapshot } from "./rule.ts";

/** Keeps new users away from the node, because the copies there may not serve them. */
export function bansBesideUnconfirmed(snapshot: Snapshot): readonly Amendment[] {
  const { cib, configuration, resources, facts } = snapshot;
  return [...Map.groupBy(facts.unconfirmed, ({ node }) => node)].flatMap(([node, copies]) => {
    const present = [...copies.map(({ resource }) => resource), ...activeOn(cib, node)];
    const staying = new Set(present.map((id) => topOf(resources, id)));
    return copies.flatMap(({ resource }) => {
      const reason = `${resource} may not serve there`;
      return usesOf(configuration, configuredId(resource))
        .flatMap((use) => (use.userRole === "started" ? use.users : []))
        .map((id) => topOf(resources, id))
        .filter((top) => !staying.has(top))
        .map((top): Amendment => ({ kind: "ban", resource: top, node, reason }));
    });
  });
}

/** The stop of such a copy would fail, and get its node fenced. */
export function pinsOfUnconfirmed({ facts }: Draft): readonly Restriction[] {
  return facts.unconfirmed.map(({ resource, node }) => {
    const holders = [{ resource, node, role: "started", basis: "active" } as const];
    const refusal = { rule: "unconfirmed", task: "monitor", resource, node, holders } as const;
    return { kind: "pin", resource, node, reason: "it may still run there", refusal };
  });
}

/** An instance that no probe has seen since a maintenance may have been promoted by hand. */
export function bansBesideUnseen({ cib, facts, decision, mayPin }: Draft): readonly Restriction[] {
  const unseen = facts.unconfirmed.filter(
    ({ resource, node }) =>
      mayPin(node) &&
      resourceHistory(cib, node, resource)?.attributes[RECHECK_ATTRIBUTE] !== undefined,
  );
  if (unseen.length === 0) return [];
  return gainsIn(decision.graph).flatMap(({ resource, node, role }): Restriction[] => {
    const other = unseen.find((one) => configuredId(one.resource) === configuredId(resource));
    if (role !== "promoted" || other === undefined) return [];
    return [
      { kind: "ban-promotion", resource, node, reason: `it may be promoted on ${other.node}` },
    ];
  });
}
