/**
 * Tests commands on a witness (vote-only node). A witness is never online, so the commands check
 * whether the witness is voting instead.
 */
import { fakeClusterStatus, withConditions } from "@quorate/fixtures/cluster-status";
import type { ClusterStatus } from "@quorate/wire";
import { expect, test } from "vitest";
import { checkStatus } from "./nagios-result.ts";
import { unmetCondition } from "./wait-goal.ts";

function statusWith(state: string): ClusterStatus {
  const nodes = [
    { name: "n1", online: true, unclean: false, state: "online" },
    { name: "n2", online: false, unclean: false, state },
  ];
  return withConditions(fakeClusterStatus({ node: "n1", dc: "n1", nodes }));
}

test("a voting witness is healthy", () => {
  const status = statusWith("witness");
  expect(unmetCondition({ kind: "healthy" }, status)).toBeNull();
  expect(unmetCondition({ kind: "node", name: "n2" }, status)).toBeNull();
  expect(checkStatus(status).line).toMatch(/^CLUSTER OK: 2 nodes online.* nodes_online=2;/);
});

test.each(["OFFLINE (witness)", "witness (no vote)"])("%s is not healthy", (state) => {
  const status = statusWith(state);
  expect(unmetCondition({ kind: "healthy" }, status)).toBe(`n2 is ${state}`);
  expect(checkStatus(status).line).toMatch(/^CLUSTER WARN: offline node: n2 /);
});
