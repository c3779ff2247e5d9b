/**
 * Holds back the starts that must wait for a node which the transition can neither command nor
 * fence. The interlock would refuse them anyway, but only after the stops that precede them.
 */
import type { XmlElement } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { Interlock, type Refusal } from "@quorate/interlock";
import { type Replica, isLost, needsGrant } from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { affectedByHolders } from "../../resource-state/ledger-absence.ts";
import type { Grants } from "./grants.ts";
import { type HeldPlan, holdBack } from "./hold-back.ts";

export interface HolderContext {
  readonly replica: Replica;
  readonly configuration: XmlElement;
  readonly grants: Grants;
  readonly isUnresponsive: (node: NodeName) => boolean;
}

export function withoutBlockedStarts(
  graph: Graph,
  { replica, configuration, grants, isUnresponsive }: HolderContext,
): HeldPlan & { readonly refusals: readonly Refusal[] } {
  const fencings = graph.actions.filter(({ kind, task }) => kind === "fence" && task !== "on");
  const unreachable = [...replica.nodes]
    .filter(([node, { condition }]) => {
      const obeys = condition === "member" && replica.ledger.covered.has(node);
      return (!obeys || isUnresponsive(node)) && !fencings.some((one) => one.node === node);
    })
    .map(([node]) => node);
  if (unreachable.length === 0) return { graph, held: new Set(), refusals: [] };
  const interlock = new Interlock({
    configuration,
    copiesOf: (id) =>
      grants.copiesOf(id).filter(({ node, source }) => unreachable.includes(source ?? node)),
    ending: () => [],
    isLost: (node) => isLost(replica, node),
  });
  const starts = graph.actions.filter(isOperation).filter(needsGrant);
  const refusals = starts.map((action) => interlock.checkCopies(action));
  // An executor that has not accepted this DC may still obey the previous one
  const tests = unreachable
    .filter(isUnresponsive)
    .map((node) => affectedByHolders(replica, node, grants.holders));
  const hold = {
    resources: starts.map((one) => one.resource).filter((id) => tests.some((test) => test(id))),
    actions: starts.filter((_, at) => refusals[at] !== null),
    followers: "overtake",
  } as const;
  return { ...holdBack(graph, hold, replica), refusals: refusals.filter((one) => one !== null) };
}
