/**
 * Runs the scheduler until its decision obeys rule 2 of the interlock: nothing stops under a user on
 * the same node. A managed user is stopped first. A resource under any other user is pinned, and
 * its action is listed as refused. Pure. Source: docs/internals/interlock.md.
 */
import { type Cib, configurationOf } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { Refusal } from "@quorate/interlock";
import { type Amendment, type Decision, schedule } from "@quorate/scheduler";
import { type Graph, withoutActions } from "@quorate/transition";
import { isAtSystemShutdown } from "../state-queries/leave-request.ts";
import { type Conflict, orderUsersFirst } from "./user-orderings.ts";

export interface Plan extends Decision {
  readonly refusals: readonly Refusal[];
}

/** Each repetition pins or stops at least one more copy, so their number is bounded. */
export function planTransition(
  cib: Cib,
  nowMs: number,
  ranked: "all" | "acted" | "none" = "all",
): Plan {
  const pins = new Map<string, Refusal>();
  const stops = new Map<string, Amendment>();
  for (;;) {
    const amendments = [...[...pins.values()].map(pinOf), ...stops.values()];
    const decision = schedule(cib, nowMs, ranked, { amendments });
    const { graph, conflicts } = orderUsersFirst(decision, configurationOf(cib.root));
    const canStop = ({ user, isManaged }: Conflict): boolean =>
      isManaged && !pins.has(keyOf(user)) && !stops.has(`${user.role} ${keyOf(user)}`);
    const mayHold = (node: NodeName): boolean =>
      decision.state.haveQuorum && !isAtSystemShutdown(cib, node);
    const held = conflicts.filter((one) => !canStop(one) && mayHold(one.step.node));
    const unpinned = held.filter(({ step }) => !pins.has(keyOf(step)));
    const stoppable = conflicts.filter(canStop);
    if (unpinned.length > 0) {
      for (const { step } of unpinned) pins.set(keyOf(step), refusalOf(step, held));
      // A user need not stop for a resource that now stays
      stops.clear();
    } else if (stoppable.length > 0) {
      for (const one of stoppable) stops.set(`${one.user.role} ${keyOf(one.user)}`, stopOf(one));
    } else {
      const refusals = [...pins.values()];
      return { ...decision, graph: withoutHeld(graph, refusals), refusals };
    }
  }
}

function refusalOf(step: Conflict["step"], conflicts: readonly Conflict[]): Refusal {
  const { task, resource, node } = step;
  const users = conflicts.filter((one) => one.step === step).map(({ user }) => user);
  return { rule: "users", task, resource, node, holders: users };
}

function pinOf({ resource, node, holders }: Refusal): Amendment {
  const reason = `${holders[0]!.resource} uses it there, and cannot be stopped`;
  return { kind: "pin", resource, node, reason };
}

function stopOf({ step, user: { resource, node, role } }: Conflict): Amendment {
  const reason = `required ${step.resource} ${step.task}`;
  return { kind: role === "promoted" ? "demote" : "stop", resource, node, reason };
}

/** A node that left with a managed resource still running would be fenced. */
function withoutHeld(graph: Graph, refusals: readonly Refusal[]): Graph {
  const nodes = new Set<NodeName | null>(refusals.map(({ node }) => node));
  const held = graph.actions.filter(({ task, node }) => task === "do_shutdown" && nodes.has(node));
  return withoutActions(graph, new Set(held.map(({ id }) => id)));
}

function keyOf({ resource, node }: Pick<Refusal, "resource" | "node">): string {
  return `${resource} ${node}`;
}
