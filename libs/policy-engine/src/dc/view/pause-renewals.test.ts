import { expect, test } from "vitest";
import { EXPECTED_PAUSE_ATTRIBUTE as name } from "../../state-queries/expected-pause.ts";
import { PauseRenewals } from "./pause-renewals.ts";

const removal = { kind: "attribute", node: "a", name, value: null };
const renewal = { ...removal, value: "5000ms/2" };
const other = { ...renewal, name: "standby" };

test.each([
  { when: "a renewal is not applied yet", log: [other, renewal], want: true },
  { when: "the announcement is applied", log: [renewal, other], applied: 1, want: false },
  { when: "another node's pause is renewed", log: [{ ...renewal, node: "b" }], want: false },
  { when: "proposals wait for a retry", log: [], hasRejectedProposals: true, want: true },
  { when: "the backlog is too long to search", log: Array(1_001).fill(other), want: true },
])("the removal of an expired pause is dropped if $when: $want", (given) => {
  const { log, applied = 0, hasRejectedProposals = false, want } = given;
  const entry = (index) =>
    index > log.length ? null : { data: Buffer.from(JSON.stringify(log[index - 1])) };
  const renewals = new PauseRenewals({
    codec: { decode: (data) => JSON.parse(data.toString()) },
    replica: { applied },
    consensus: { entry, hasRejectedProposals },
  });
  expect(renewals.conflictsWith(removal)).toBe(want);
  expect(renewals.conflictsWith(other)).toBe(false);
});
