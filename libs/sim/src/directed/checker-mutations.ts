/** Directed mutations that show that a checker excuses no more than checker-scenarios.ts needs. */
import { MembershipLoop } from "@quorate/membership";
import { Engine, type EngineInput, LeaseQuorum, PolicyLoop } from "@quorate/policy-engine";
import { schedule } from "@quorate/scheduler";
import { WALL_START_MS } from "../checks/checker.ts";
import { PolicyEngine } from "../daemons/policy-engine.ts";
import { type Undo, replace, together } from "../faults/patch-methods.ts";
import * as scenarios from "./checker-scenarios.ts";
import type { DirectedMutation } from "./directed-mutation.ts";
import { withAttributes } from "./patch-engine.ts";

const RESET_ALTHOUGH_HEALTHY = /^invariant 8: the watchdog of n\d resets it; it had been healthy/;

export const CHECKER_MUTATIONS: readonly DirectedMutation[] = [
  {
    name: "any-failure-fences",
    fault: "a failed monitor gets its node fenced, as a failed stop does",
    patch: fenceForFailedMonitor,
    scenario: scenarios.failMonitorAfterBriefPause,
    want: /^invariant 10: n1 is fenced .* after a silence/,
  },
  {
    name: "lease-needs-hung-peer",
    fault: "one of two nodes without SBD does not confirm its own lease",
    patch: () => replace(LeaseQuorum, "mayGrantAlone", () => () => false),
    scenario: scenarios.hangLeaderOfTwo,
    want: RESET_ALTHOUGH_HEALTHY,
  },
  {
    name: "lease-needs-hung-leader",
    fault: "a node renews its lease only through the first leader that it had",
    patch: renewLeaseInFirstTermOnly,
    scenario: scenarios.hangLeaderOfThree,
    want: RESET_ALTHOUGH_HEALTHY,
  },
  {
    name: "returned-peer-fenced",
    fault: "one of two nodes begins another fencing although its peer is back",
    patch: keepPeerSuspected,
    scenario: scenarios.healLinkAfterFailedFencing,
    want: /^invariant 8: n\d fences n\d; it had been healthy/,
  },
  {
    name: "proxy-heartbeats-ignored",
    fault: "proxy heartbeats do not count towards quorum, even from a peer that heard the receiver",
    patch: () =>
      replace(MembershipLoop, "onBeat", (original) => {
        return function (this: MembershipLoop, link, beat) {
          if (beat.state !== "daemon-down") original.call(this, link, beat);
        };
      }),
    scenario: scenarios.resumeBeforeProxyHeartbeats,
    want: /^invariant 10: n1 stops .* for lack of quorum/,
  },
];

/** Replaces each decision with the one for monitors that have `on-fail=fence`. */
function fenceForFailedMonitor(): Undo {
  return replace(PolicyEngine, "post", (original) => {
    return function (this: PolicyEngine, input) {
      if (input.kind !== "scheduled") return original.call(this, input);
      const { cib } = withAttributes(["name", "monitor"], { "on-fail": "fence" })(this.running);
      original.call(this, { ...input, decision: schedule(cib!, WALL_START_MS) });
    };
  });
}

function renewLeaseInFirstTermOnly(): Undo {
  const terms = new WeakMap<Engine, number>();
  const isFirstTerm = ({ engine }: PolicyLoop): boolean => {
    const { term, leader } = engine.raftStatus;
    if (leader !== null && !terms.has(engine)) terms.set(engine, term);
    return (terms.get(engine) ?? term) === term;
  };
  return together(
    replace(PolicyLoop, "requestLease", () => () => false),
    replace(PolicyLoop, "ask", (original) => {
      return function (this: PolicyLoop, input, onOutcome) {
        original.call(this, input, (outcome) => {
          if (input.kind !== "read" || isFirstTerm(this)) onOutcome(outcome);
        });
      };
    }),
  );
}

/** Shows a policy-engine the first report that suspects its peer again and again, and no packet. */
function keepPeerSuspected(): Undo {
  const kept = new WeakMap<Engine, EngineInput>();
  return replace(Engine, "step", (original) => {
    return function (this: Engine, inputs, time) {
      const shown = inputs.flatMap((input) => {
        if (input.kind === "packet") return kept.has(this) ? [] : input;
        if (input.kind !== "membership") return input;
        if (!kept.has(this) && input.report.peers.some(({ state }) => state === "suspected"))
          kept.set(this, input);
        return kept.get(this) ?? input;
      });
      return original.call(this, shown, time);
    };
  });
}
