import { expect, test } from "vitest";
import { CHECKER_MUTATIONS } from "./checker-mutations.ts";
import * as scenarios from "./checker-scenarios.ts";
import { tryDirectedMutation } from "./directed-mutation.ts";

test.each([
  ["a late fencing for a failed stop", scenarios.fenceLateForFailedStop],
  ["a reset without SBD disks and without the peer", scenarios.hangLeaderWhilePeerLacksDisks],
  ["a reset without a majority of policy-engines", scenarios.hangLeaderWhileThirdNodeIsOff],
  ["a fencing that outlasts the split", scenarios.healLinkDuringHungFencing],
  ["a stop when only proxy heartbeats follow a pause", scenarios.resumeDuringProxyHeartbeats],
])("the checkers accept %s", (_, scenario) => {
  expect(scenario).not.toThrow();
});

test.each(CHECKER_MUTATIONS)("the checkers still find $name", (mutation) => {
  const violation = expect.stringMatching(mutation.want);
  expect(tryDirectedMutation(mutation)).toEqual({ isFound: true, violation });
});
