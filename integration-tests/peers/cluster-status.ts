/** A `ClusterStatus` for unit tests, so that each test states only the fields it depends on. */
import type { ClusterStatus } from "@quorate/wire";

/** The defaults describe a quorate cluster with no resources and no failures. */
export function fakeClusterStatus(overrides: Partial<ClusterStatus> = {}): ClusterStatus {
  return {
    cluster: "c",
    stack: "NATS",
    node: "node1",
    atMs: 0,
    dc: "node1",
    haveQuorum: true,
    votes: { present: 2, expected: 2, needed: 2 },
    featureLevel: 1,
    cibVersion: { adminEpoch: 0, epoch: 4, numUpdates: 2 },
    lastChange: null,
    options: {
      stonithEnabled: true,
      maintenanceMode: false,
      symmetricCluster: true,
      noQuorumPolicy: "stop",
    },
    view: null,
    nodes: [],
    resources: [],
    failedOperations: [],
    failCounts: [],
    fencingHistory: [],
    pendingFencing: [],
    warnings: [],
    pendingNodes: [],
    ...overrides,
  };
}
