import { expect, test } from "vitest";
import { QuorumOutages } from "./quorum-outages.ts";

const at = (nowMs: number) => ({ nowMs, wallMs: nowMs });
const NOTHING_APPLIED = { requests: new Map() };

function after(durationMs: number, policy: string | null): QuorumOutages {
  const outages = new QuorumOutages({ node: "n1", session: "s" });
  outages.onQuorum(true, at(0));
  outages.onQuorum(false, at(1_000));
  if (policy !== null) outages.onPolicyApplied(policy);
  outages.onQuorum(true, at(1_000 + durationMs));
  return outages;
}

test.each([
  {
    policy: null,
    severity: "info",
    message: "n1 had no quorum for 2.4 s. It waited, and left its resources running",
  },
  {
    policy: "stop",
    severity: "warning",
    message: "n1 had no quorum for 2.4 s. It applied no-quorum-policy=stop",
  },
])("the event gives the duration and the consequence: $policy", ({ policy, severity, message }) => {
  expect(after(2_400, policy).due(NOTHING_APPLIED, 3_400)).toMatchObject([
    { type: "quorum.restored", node: "n1", severity, message, data: { durationMs: "2400" } },
  ]);
});

test("startup and the moment after a pause do not count as outages", () => {
  const starting = new QuorumOutages({ node: "n1", session: "s" });
  starting.onQuorum(false, at(0));
  starting.onQuorum(true, at(9_000));
  expect(starting.due(NOTHING_APPLIED, 9_000)).toEqual([]);
  expect(after(20, null).due(NOTHING_APPLIED, 9_000)).toEqual([]);
});

test("the event is submitted again until it is in the log", () => {
  const outages = after(2_400, null);
  const [alarm] = outages.due(NOTHING_APPLIED, 3_400);
  expect(outages.due(NOTHING_APPLIED, 4_000)).toEqual([]);
  expect(outages.due(NOTHING_APPLIED, 15_000)).toEqual([alarm]);
  expect(outages.due({ requests: new Map([[alarm!.requestId, null]]) }, 30_000)).toEqual([]);
});
