/** Predicts the running services that a standby or a ban would leave without a node. Pure. */
import { type Cib, effectiveMeta, readMeta } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { judgeServices } from "@quorate/health";
import { changeNodeState, transientAttributes, withTransientAttributes } from "@quorate/replica";
import {
  type Decision,
  type Placements,
  nodesOf,
  placementsOf,
  withNodeDown,
} from "@quorate/scheduler";
import { outagesBetween } from "../explain/node-loss.ts";
import { OutageExplainer } from "../explain/outage-causes.ts";
import { namesText } from "../explain/readiness-report.ts";
import { planTransition } from "../planning/plan-transition.ts";
import { settle } from "../planning/settle.ts";
import { withNodesOff } from "../snapshot/facts.ts";
import type { PlannedChange } from "./change-effect.ts";

export interface Withdrawal extends Pick<PlannedChange, "transient"> {
  /** The CIB with the new configuration. */
  readonly after: Cib;
  /** The nodes that the change takes from some or all resources. */
  readonly nodes: readonly NodeName[];
}

const CAUSES_MAX = 5;

/**
 * Returns a text for each cause, with its services and its remedy. A service that is only about to
 * start counts as running, so that a second standby during a move is judged like a later one.
 */
export function changeOutages(before: Cib, nowMs: number, change: Withdrawal): readonly string[] {
  const { nodes } = change;
  const present = planTransition(before, nowMs, "none");
  const { last } = settle(change.transient.reduce(withoutAttribute, change.after), nowMs);
  const [was, is] = [placementsOf(present, []), placementsOf(last, [])];
  const following = followersOfAttributes(last, was, is);
  const outages = outagesBetween(was, is).filter(
    ({ resource }) =>
      !following.has(resource) &&
      readMeta("expect-failover", effectiveMeta(before, resource, "expect-failover")),
  );
  if (outages.length === 0) return [];
  if (present.state.nodes.every(({ name }) => [...nodes, ...present.witnesses].includes(name))) {
    const all = namesText(outages.map(({ resource }) => resource));
    return [`${all} would have no node: the cluster has no other node`];
  }
  // Without the withdrawn nodes, the remedy cannot be to undo the change
  const down = nodes.reduce((cib, node) => withNodeDown(node)(cib), before);
  const size = present.state.resources.length;
  const explainer = new OutageExplainer({ nowMs, lacks: [], size, share: 1 });
  const cib = withNodesOff(down, nodes);
  const texts = [true, false].flatMap((isStopped) => {
    const own = outages.filter(({ primitives }) => primitives.length > 0 === isStopped);
    const lack = isStopped ? "no node" : "no promoted instance";
    return explainer
      .explain({ lost: nodes, cib, outages: own })
      .map(
        ({ resources, cause, remedy }) =>
          `${namesText(resources)} would have ${lack}: ${cause}. ${remedy.replaceAll("\n", ". ")}`,
      );
  });
  const more = texts.length - CAUSES_MAX;
  return more > 0 ? [...texts.slice(0, CAUSES_MAX), `Further outages: ${more}`] : texts;
}

function withoutAttribute(cib: Cib, { node, name }: Withdrawal["transient"][number]): Cib {
  return changeNodeState(cib, node, (state) => {
    const values = new Map(transientAttributes(state));
    return values.delete(name) ? withTransientAttributes(state, values) : state;
  });
}

/**
 * Returns the services whose rules wait for an attribute that an agent will set once it has moved
 * or is promoted, and their dependents. No simulation sets that attribute.
 */
function followersOfAttributes(
  decision: Decision,
  was: Placements,
  is: Placements,
): ReadonlySet<ResourceId | null> {
  const isSwitched = (id: ResourceId): boolean => {
    const [old, next] = [was.get(id), is.get(id)];
    if (old === undefined || next === undefined) return false;
    const hasMoved = !nodesOf(next).isSubsetOf(nodesOf(old));
    return hasMoved || next.promotedOn.some((node) => !old.promotedOn.includes(node));
  };
  const shortfalls = judgeServices(decision);
  const found = new Set(
    shortfalls.filter(({ awaits }) => awaits?.writers?.some(isSwitched)).map((one) => one.resource),
  );
  // The loop also visits the services that it adds
  for (const id of found)
    for (const { resource, needs = [] } of shortfalls)
      if (needs.some((needed) => needed === id)) found.add(resource);
  return found;
}
