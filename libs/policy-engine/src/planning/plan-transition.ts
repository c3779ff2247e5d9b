/**
 * Runs the scheduler until its decision obeys rule 2 of the interlock: nothing stops under a user on
 * the same node. A managed user is stopped first. A resource under any other user is pinned, and
 * its action is listed as refused. Pure. Source: docs/internals/interlock.md.
 */
import { type Cib, configurationOf } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { type Refusal, type Step, limitOf } from "@quorate/interlock";
import { type Amendment, type Decision, schedule } from "@quorate/scheduler";
import { isAtSystemShutdown } from "../node-state/leave-request.ts";
import { listedCopies } from "../snapshot/possible-copies.ts";
import {
  bansBesideUnseen,
  holdsBeside,
  refusalOfDoubt,
  withCorrectionsProbed,
  withRecheckMarks,
  withStopsDeferred,
  withStopsOfHidden,
} from "./doubtful-copies.ts";
import { bansFromFailedInstances } from "./failed-instances.ts";
import { forcedRestarts } from "./forced-restarts.ts";
import { strandedStops, withoutHeldShutdowns, withoutUsersOfFailed } from "./held-actions.ts";
import { unconfirmedIn } from "./unconfirmed-copies.ts";
import { type Conflict, orderUsersFirst } from "./user-orderings.ts";

export interface Plan extends Decision {
  readonly refusals: readonly Refusal[];
}

/** Each repetition pins, bans or stops at least one more copy, so their number is bounded. */
export function planTransition(
  cib: Cib,
  nowMs: number,
  ranked: "all" | "acted" | "none" = "all",
): Plan {
  const configuration = configurationOf(cib.root);
  const original = schedule(cib, nowMs, ranked);
  const mayHold = (node: NodeName): boolean =>
    original.state.haveQuorum && !isAtSystemShutdown(cib, node);
  const unconfirmed = unconfirmedIn(cib).filter(({ node }) => mayHold(node));
  const pins = new Map(unconfirmed.map((one) => [keyOf(one), one]));
  const listed = original.state.haveQuorum
    ? withStopsDeferred(original, listedCopies(cib), configuration)
    : [];
  const doubts = listed.filter(({ isHidden, needs }) => isHidden && needs === "nothing");
  const hidden = new Set(listed.filter(({ isHidden }) => isHidden).map(keyOf));
  const unresolved = [...doubts, ...unconfirmed.filter((one) => hidden.has(keyOf(one)))];
  const hasRoom = (id: ResourceId): boolean =>
    limitOf(configuration, id, "started").total === Infinity;
  const holds = new Map<string, Amendment>();
  const spared = new Map<string, Amendment>();
  const bans = new Map<string, Amendment>();
  const stops = new Map<string, Amendment>();
  for (;;) {
    const amendments = [
      ...[...pins.values()].map(pinOf),
      ...holds.values(),
      ...stops.values(),
      ...spared.values(),
      ...bans.values(),
    ];
    const scheduled =
      amendments.length === 0 ? original : schedule(cib, nowMs, ranked, { amendments });
    const kept = [
      ...holdsBeside(scheduled, unresolved, hasRoom),
      ...bansBesideUnseen(scheduled, unconfirmed, cib),
    ]
      .filter((one) => one.kind !== "pin" || mayHold(one.node))
      .filter((one) => !holds.has(`${one.kind} ${keyOf(one)}`));
    for (const one of kept) holds.set(`${one.kind} ${keyOf(one)}`, one);
    if (kept.length > 0) continue;
    const decision = { ...scheduled, graph: withStopsOfHidden(scheduled, listed) };
    const banned = bansFromFailedInstances(decision, configuration).filter(
      (one) => !bans.has(`${one.kind} ${keyOf(one)}`),
    );
    for (const one of banned) bans.set(`${one.kind} ${keyOf(one)}`, one);
    if (banned.length > 0) continue;
    const restarts = forcedRestarts(decision, configuration).filter(
      (one) => !stops.has(keyOf(one)),
    );
    for (const one of restarts) stops.set(keyOf(one), one);
    if (restarts.length > 0) continue;
    const { graph, conflicts, upcoming } = orderUsersFirst(decision, configuration);
    const stays = ({ user, isManaged }: Conflict): boolean =>
      !isManaged || pins.has(keyOf(user)) || holds.has(`pin ${keyOf(user)}`);
    const canStop = (one: Conflict): boolean =>
      !stays(one) && !stops.has(`${one.user.role} ${keyOf(one.user)}`);
    // Without `upcoming`, other users would stop for a step, and start again once it is refused
    const lasting = [...conflicts.filter((one) => !canStop(one)), ...upcoming.filter(stays)];
    const held = lasting.filter(({ step }) => mayHold(step.node));
    const unpinned = held.filter(({ step }) => !pins.has(keyOf(step)));
    const stoppable = conflicts.filter(canStop);
    if (unpinned.length > 0) {
      for (const { step } of unpinned) pins.set(keyOf(step), refusalOf(step, held));
      // A user need not stop for a resource that now stays, and so needs no new place
      stops.clear();
      bans.clear();
    } else if (stoppable.length > 0) {
      for (const one of stoppable) stops.set(`${one.user.role} ${keyOf(one.user)}`, stopOf(one));
    } else {
      const refusals = [...pins.values()];
      const safe = {
        ...decision,
        graph: withoutUsersOfFailed({ ...decision, graph }, refusals, configuration),
      };
      const stranded = (
        pins.size + holds.size === 0 ? [] : strandedStops(original.graph, safe)
      ).filter((one) => mayHold(one.node) && !spared.has(keyOf(one)) && !pins.has(keyOf(one)));
      if (stranded.length === 0) {
        const staying = [...holds.values()].filter(({ kind }) => kind === "pin");
        const rest = withoutHeldShutdowns(safe, [
          ...refusals.filter((one) => !hidden.has(keyOf(one))),
          ...spared.values(),
          ...staying,
        ]);
        const complete = withCorrectionsProbed({ ...original, graph: rest }, listed);
        return {
          ...safe,
          graph: withRecheckMarks(complete, original, cib),
          refusals: [...refusals, ...doubts.map(refusalOfDoubt)],
        };
      }
      for (const one of stranded) spared.set(keyOf(one), sparingOf(one));
    }
  }
}

function refusalOf(step: Conflict["step"], conflicts: readonly Conflict[]): Refusal {
  const { task, resource, node } = step;
  const users = conflicts.filter((one) => one.step === step).map(({ user }) => user);
  return { rule: "users", task, resource, node, holders: users };
}

function pinOf({ rule, resource, node, holders }: Refusal): Amendment {
  if (rule === "unconfirmed")
    return { kind: "pin", resource, node, reason: "it may still run there" };
  const reason = `${holders[0]!.resource} uses it there, and cannot be stopped`;
  return { kind: "pin", resource, node, reason };
}

function sparingOf({ resource, node }: Step): Amendment {
  return {
    kind: "pin",
    resource,
    node,
    reason: "its start would wait for a resource that is held",
  };
}

function stopOf({ step, user: { resource, node, role } }: Conflict): Amendment {
  const reason = `${step.resource} must ${step.task === "stop" ? "stop" : "be demoted"} on ${step.node}`;
  return { kind: role === "promoted" ? "demote" : "stop", resource, node, reason };
}

function keyOf({ resource, node }: Pick<Refusal, "resource" | "node">): string {
  return `${resource} ${node}`;
}
