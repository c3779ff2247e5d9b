import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { expect, test } from "vitest";
import { clusterStatusFromProto, clusterStatusToProto } from "./status-conversion.ts";
import type { NodeStatus } from "./status.ts";

const NODE: NodeStatus = {
  name: "node1",
  state: "online",
  online: true,
  standby: false,
  standbyOnFail: false,
  maintenance: false,
  pending: false,
  unclean: false,
  shutdown: false,
  bootId: "b",
  links: [],
  resourceCount: 0,
  attributes: {},
};

const withoutHealth = (nodes: readonly NodeStatus[]) =>
  clusterStatusFromProto({ ...clusterStatusToProto(fakeClusterStatus({ nodes })), health: null });

test("a brief status may lack its health", () => {
  expect(withoutHealth([]).conditions).toEqual([]);
});

test("a full status without its health is invalid, and does not read as healthy", () => {
  expect(() => withoutHealth([NODE])).toThrow(/ClusterStatus\.health/);
});
