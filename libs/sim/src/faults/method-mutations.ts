/**
 * Mutations (deliberate bugs) in logic deep inside the policy-engine. Each mutation replaces a
 * method of a class for one simulation run, so production code needs no test switch.
 */
import { CoreLoop } from "@quorate/core";
import { Interlock } from "@quorate/interlock";
import { Isolation, MembershipLoop } from "@quorate/membership";
import {
  Liveness,
  LivenessRecord,
  AttributeWriter,
  GRAPH_RULES,
  DeviceChecker,
  DeviceRetries,
  ExpectedPauses,
  GatewayProbes,
  Grants,
  LeaseQuorum,
  NetworkSync,
  PowerChecks,
  ProblemReporter,
  ProxyHeartbeats,
  QuorumLoss,
  RaftDriver,
} from "@quorate/policy-engine";
import { type Mutation, faultOf } from "./mutation.ts";
import { withoutHold, withoutTolerance } from "./liveness-patches.ts";
import { type Undo, pin, replace, together } from "./patch-methods.ts";
import { SBD_PATCHES } from "./sbd-patches.ts";

const PATCHES: Partial<Record<Mutation, () => Undo>> = {
  ...SBD_PATCHES,
  "tolerance-ignored": withoutTolerance,
  "tolerance-never-ends": () =>
    replace(LivenessRecord, "deadline", () => () => ({ atMs: Infinity, hold: null })),
  "quorum-not-awaited": () => pin(Liveness, "quorumWaitLeftMs", 0),
  "outage-suspicion-counts": () => replace(QuorumLoss, "awaitedSinceMs", () => () => null),
  "disk-wait-is-hang": () => withoutHold("disk"),
  "announcement-ignored": () => replace(ExpectedPauses, "refresh", () => () => {}),
  "power-not-checked": () => replace(PowerChecks, "advance", () => () => []),
  "any-status-is-off": () =>
    replace(
      PowerChecks,
      "onReply",
      (original) =>
        function (this: PowerChecks, reply, time) {
          return original.call(this, { ...reply, powered: false }, time);
        },
    ),
  "power-checks-unbounded": () =>
    replace(
      PowerChecks,
      "advance",
      (original) =>
        function (this: PowerChecks, context, time) {
          return original.call(this, context, { ...time, nowMs: 1_000 * time.nowMs });
        },
    ),
  "command-waits-in-pause": () => pin(Liveness, "allowsPauses", false),
  "order-waits-in-pause": () => replace(GatewayProbes, "hold", () => (order) => order),
  "unclaimed-node-ignored": () =>
    replace(Grants, "counts", () => (holder) => holder.grant === undefined),
  "device-not-retried": () => replace(DeviceRetries, "tick", () => () => []),
  "lease-needs-leader": () => replace(LeaseQuorum, "request", () => () => false),
  "lease-without-majority": () =>
    replace(LeaseQuorum, "request", () => (_request, ports) => {
      ports.onGranted();
      return true;
    }),
  "ticks-pile-up": () =>
    replace(
      CoreLoop,
      "postLatest",
      () =>
        function (this: CoreLoop<unknown, never>, _kind, input) {
          this.post(input);
        },
    ),
  "expiry-erases-renewal": () => replace(RaftDriver, "isAheadOf", () => () => false),
  "successor-not-awaited": () => withoutHold("handover"),
  "isolated-node-accuses": () => replace(Isolation, "excuses", () => () => false),
  "no-proxy-heartbeats": () => replace(ProxyHeartbeats, "tick", () => () => {}),
  "hang-not-detected": () => replace(ProxyHeartbeats, "onLivenessSignal", () => () => {}),
  "restart-not-announced": () => replace(MembershipLoop, "pause", () => () => {}),
  "problem-not-announced": () => replace(ProblemReporter, "onDecision", () => () => {}),
  "devices-not-checked": () => replace(DeviceChecker, "tick", () => () => {}),
  "network-file-stale": () => replace(NetworkSync, "tick", () => () => {}),
  "problem-never-ends": () =>
    replace(
      AttributeWriter,
      "set",
      (original) =>
        function (this: AttributeWriter, setting) {
          return setting.value === null ? null : original.call(this, setting);
        },
    ),
  "plan-skips-suspect": () =>
    together(
      replace(Interlock, "checkCopies", () => () => null),
      withoutWaitForUnresponsive(),
    ),
};

/** Drops the actions on an unresponsive node, and lets all others go ahead. */
function withoutWaitForUnresponsive(): Undo {
  const at = GRAPH_RULES.findIndex(({ name }) => name === "holdForUnresponsive");
  const original = GRAPH_RULES[at]!;
  const skip: typeof original = (graph, draft) => {
    const skipped = (original(graph, draft).holds ?? []).flatMap(({ actions }) => actions ?? []);
    return { holds: [{ reason: "mutation", skipped }] };
  };
  Object.assign(GRAPH_RULES, { [at]: skip });
  return () => void Object.assign(GRAPH_RULES, { [at]: original });
}

/**
 * Injects the mutation (deliberate bug) if it replaces a method. Returns a function that
 * removes the mutation again.
 */
export function applyPatch(mutation: Mutation | null): Undo {
  const patch = mutation === null ? undefined : (PATCHES[mutation] ?? faultOf(mutation).patch);
  return patch?.() ?? ((): void => {});
}
