/**
 * Tries the directed mutations of pauses, recoveries, resets, devices and coincidences, those that
 * have no seed, and those that make a node with SBD count as off while it runs.
 * `npm run sim -- --directed` tries all.
 */
import { expect, test } from "vitest";
import { DIRECTED_MUTATIONS } from "./all-mutations.ts";
import { COINCIDENCE_MUTATIONS } from "./coincidence-mutations.ts";
import { DEVICE_MUTATIONS } from "./device-mutations.ts";
import { STILL_RUNS, tryDirectedMutation } from "./directed-mutation.ts";
import { PAUSE_MUTATIONS } from "./pause-mutations.ts";
import { RARE_MUTATIONS } from "./rare-mutations.ts";
import { RESET_MUTATIONS } from "./reset-mutations.ts";

const UNSAFE_SBD = DIRECTED_MUTATIONS.filter(
  ({ name, want }) => name.startsWith("sbd-") && want === STILL_RUNS,
);

test.each([
  ...new Set([
    ...PAUSE_MUTATIONS,
    ...RESET_MUTATIONS,
    ...DEVICE_MUTATIONS,
    ...COINCIDENCE_MUTATIONS,
    ...RARE_MUTATIONS,
    ...UNSAFE_SBD,
  ]),
])("$name: its scenario fails as expected, and passes without the mutation", (mutation) => {
  const violation = expect.stringMatching(mutation.want);
  expect(tryDirectedMutation(mutation)).toEqual({ isFound: true, violation });
});
