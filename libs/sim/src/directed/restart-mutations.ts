/**
 * The directed mutations of restarts in place (ADR 0010). The policy-engine and the executor each
 * prevent a wrong start alone, so a mutation drops its rule in both.
 */
import { RestartPermits } from "@quorate/executor";
import { Restartable, TwoNodeMode } from "@quorate/policy-engine";
import { type Undo, pin, replace, together } from "../faults/patch-methods.ts";
import type { DirectedMutation } from "./directed-mutation.ts";
import { wrapInEngine } from "./patch-engine.ts";
import * as scenarios from "./restart-scenarios.ts";

export const RESTART_MUTATIONS: readonly DirectedMutation[] = [
  {
    name: "rebooted-node-trusts-cib",
    fault: "a node that has booted without its peer restarts the resources in its old CIB",
    patch: () =>
      together(
        pin(TwoNodeMode, "keepsResources", true),
        wrapInEngine(TwoNodeMode, "stateForRestarts", ({ replica }) => replica),
        permitEverything(),
      ),
    scenario: scenarios.rebootWithOpenFailure,
    want: /^invariant 4: start of g0-fs on n1 without quorum: the log does not know this boot/,
  },
  {
    name: "moved-resource-restarted",
    fault: "a node restarts a resource that the DC had moved away just before the link failed",
    patch: () =>
      together(
        replace(Restartable, "has", () => () => true),
        permitEverything(),
      ),
    scenario: scenarios.splitAfterMove,
    want: /^invariant 4: start of g0-ip on n1 without quorum: the DC has stopped it/,
  },
  {
    name: "undone-stop-reported",
    fault: "the stop of a restart in place is reported to the DC although the resource runs again",
    patch: () =>
      together(
        replace(RestartPermits, "withholds", () => () => false),
        permitEverything(),
      ),
    scenario: scenarios.restartAndHeal,
    want: /^invariant 4: n1 reports a stop of g0-fs that it undid/,
  },
];

export function permitEverything(): Undo {
  return replace(RestartPermits, "objection", () => () => null);
}
