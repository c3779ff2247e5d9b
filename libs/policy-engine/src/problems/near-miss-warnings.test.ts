import { parseCib } from "@quorate/cib";
import { EXPECTED_PAUSE_ATTRIBUTE, expectedPauseText } from "@quorate/core";
import type { NearMiss } from "@quorate/membership";
import { expect, test } from "vitest";
import { type Command, applyCommand, createReplica } from "@quorate/replica";
import { NearMissWarnings } from "./near-miss-warnings.ts";

const PAUSE: NearMiss = { node: "b", durationMs: 6_240, cause: "paused", ageMs: 3_000 };

/** Members a, b and c, and node d, which is not a member. The checks run on a. */
function cluster(tolerance: string | null = "10s") {
  const property = `<cluster_property_set id="s">
    <nvpair id="t" name="pause-tolerance" value="${tolerance}"/></cluster_property_set>`;
  const parsed = parseCib(`<cib admin_epoch="0" epoch="0" num_updates="0"><configuration>
    <crm_config>${tolerance === null ? "" : property}</crm_config>
    <nodes/><resources/><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["a", "b", "c", "d"], parsed.value.cib);
  const apply = (command: Command): void =>
    void applyCommand(replica, replica.applied + 1, command);
  const members = ["a", "b", "c"].map((node) => ({ node, bootId: `${node}1` }));
  apply({ kind: "view", atMs: 0, dc: "a", members, gone: [] });
  const warnings = new NearMissWarnings("a");
  const requestId = (): string => `r${replica.applied}`;
  return {
    announce: (node: string, value: string | null = expectedPauseText(60_000, "id")): void => {
      const name = EXPECTED_PAUSE_ATTRIBUTE;
      apply({ kind: "attribute", atMs: 0, requestId: requestId(), node, name, value });
    },
    /** Commits the warning, and returns its message. */
    check: (misses: readonly NearMiss[], { isDc = true, nowMs = 0 } = {}): string | null => {
      const warning = warnings.next(replica, { misses, isDc, nowMs, wallMs: nowMs });
      if (warning !== null) apply({ ...warning, requestId: requestId() });
      return warning?.message ?? null;
    },
  };
}

test("a warning names the duration, the cause and the remedy", () => {
  expect(cluster().check([PAUSE])).toMatch(
    /^b was silent for 6\.2 s; pause-tolerance is 10 s\. .*paused.*`quorate node expect-pause b/,
  );
  expect(cluster().check([{ ...PAUSE, node: "a", cause: "paging" }])).toMatch(
    /^a did not run for 6\.2 s.*paging.*memory on a/,
  );
});

test.each([
  { name: "half of the tolerance", miss: { durationMs: 5_000 } },
  { name: "a pause that ended a moment ago", miss: { ageMs: 500 } },
  { name: "an old pause", miss: { ageMs: 61_000 } },
  { name: "a node that is not a member", miss: { node: "d" } },
])("there is no warning for $name", ({ miss }) => {
  expect(cluster().check([{ ...PAUSE, ...miss }])).toBeNull();
});

test("there is no warning without pause-tolerance, or from a node that is not the DC", () => {
  expect(cluster(null).check([PAUSE])).toBeNull();
  expect(cluster().check([PAUSE], { isDc: false })).toBeNull();
});

test("an announced pause raises no warning, even after the announcement has expired", () => {
  const { announce, check } = cluster();
  announce("b");
  expect(check([PAUSE])).toBeNull();
  announce("b", null);
  expect(check([{ ...PAUSE, ageMs: 23_000 }], { nowMs: 20_000 })).toBeNull();
  expect(check([PAUSE], { nowMs: 90_000 })).not.toBeNull();
});

test("the DC's own announcement covers its loss of the network, but not a peer's pause", () => {
  const { announce, check } = cluster();
  announce("a");
  expect(check([{ ...PAUSE, cause: "network" }])).toBeNull();
  expect(check([PAUSE])).not.toBeNull();
});

test("each node gets one warning in ten minutes", () => {
  const { check } = cluster();
  const both = [PAUSE, { ...PAUSE, node: "c", durationMs: 7_000 }];
  expect([check(both), check(both)].map((message) => message?.[0])).toEqual(["c", "b"]);
  expect(check(both, { nowMs: 599_000 })).toBeNull();
  expect(check(both, { nowMs: 600_000 })).not.toBeNull();
});

test("a network outage raises one warning, not one for each peer", () => {
  const { check } = cluster();
  const outage = ["b", "c"].map((node) => ({ ...PAUSE, node, cause: "network" as const }));
  expect([check(outage), check(outage)]).toEqual([expect.stringContaining("network"), null]);
});
