/**
 * Holds the starts that must wait for a node which the transition can neither command nor fence.
 * The interlock would refuse them anyway, but only after the stops that precede them.
 */
import { Interlock, type PossibleCopy } from "@quorate/interlock";
import { configuredId, needsGrant } from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { affectedBy } from "../../resource-state/ledger-absence.ts";
import type { Draft, Ruling } from "./rule.ts";

export function holdForUnreachable(graph: Graph, draft: Draft): Ruling {
  const { facts, configuration, resources } = draft;
  const fencings = graph.actions.filter(({ kind, task }) => kind === "fence" && task !== "on");
  const isUnfenced = ({ node }: { readonly node: string }): boolean =>
    !fencings.some((one) => one.node === node);
  const unreachable = facts.unreachable.filter(isUnfenced);
  const unresponsive = facts.unresponsive.filter(isUnfenced);
  if (unreachable.length + unresponsive.length === 0) return {};

  const holders = Map.groupBy(
    unreachable.flatMap((one) => one.holders),
    ({ resource }) => configuredId(resource),
  );
  const uncovered = unreachable.filter(({ isCovered }) => !isCovered);
  const interlock = new Interlock({
    configuration,
    copiesOf: (resource) => [
      ...(holders.get(resource) ?? []),
      ...uncovered.map(({ node }): PossibleCopy => ({
        resource,
        node,
        role: "promoted",
        basis: "uncovered",
      })),
    ],
    ending: () => [],
    isLost: (node) => unreachable.some((one) => one.node === node && one.isLost),
  });
  const starts = graph.actions.filter(isOperation).filter(needsGrant);
  const refusals = starts.map((action) => interlock.checkCopies(action));
  // An executor that has not accepted this DC may still obey the previous one
  const tests = unresponsive.map(({ unseen }) => affectedBy(unseen, resources));
  const hold = {
    reason: "a node that cannot be reached may hold it",
    resources: starts.map((one) => one.resource).filter((id) => tests.some((test) => test(id))),
    actions: starts.filter((_, at) => refusals[at] !== null),
  };
  return { holds: [hold], refusals: refusals.filter((one) => one !== null) };
}
