/** The deliberate bugs that careless work exposes: no look, or one rule less for failed stops. */
import { Looks } from "@quorate/policy-engine";
import { withoutBlocking } from "./manual-work-mutations.ts";
import { type Undo, replace } from "./patch-methods.ts";

export type LookMutation =
  | "no-look"
  | "never-ran-fences"
  | "rejected-start-fences"
  | "failed-probe-fences"
  | "former-definition-fences"
  | "fenced-before-fences";

interface LookFault {
  readonly fault: string;
  readonly profile: null;
  readonly sites: true;
  readonly patch: () => Undo;
}

const OF_SITES = { profile: null, sites: true } as const;

export const LOOK_FAULTS: Readonly<Record<LookMutation, LookFault>> = {
  "no-look": {
    ...OF_SITES,
    fault: "no look precedes a start, promotion or stop",
    patch: () => replace(Looks, "onPlan", () => () => {}),
  },
  "never-ran-fences": {
    ...OF_SITES,
    fault: "a node is fenced for the stop of a resource that has never run",
    patch: () => withoutBlocking("never-ran"),
  },
  "rejected-start-fences": {
    ...OF_SITES,
    fault: "a node is fenced for the stop that follows a rejected start",
    patch: () => withoutBlocking("rejected-start"),
  },
  "failed-probe-fences": {
    ...OF_SITES,
    fault: "a node is fenced for a failed probe and stop while the resource runs elsewhere",
    patch: () => withoutBlocking("failed-probe"),
  },
  "former-definition-fences": {
    ...OF_SITES,
    fault: "a node is fenced for a stop under a former definition, although the copy has stopped",
    patch: () => withoutBlocking("former-definition"),
  },
  "fenced-before-fences": {
    ...OF_SITES,
    fault: "one node after the other is fenced for the stop of the same resource",
    patch: () => withoutBlocking("fenced-before"),
  },
};
