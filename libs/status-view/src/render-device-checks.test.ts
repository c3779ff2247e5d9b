import type { ClusterStatus, NodeStatus } from "@quorate/wire";
import { expect, test } from "vitest";
import { renderDeviceChecks, withDeviceChecks } from "./render-device-checks.ts";

const NOW = 1_766_205_000_000;

function node(name: string, proof: string | null, online = true): NodeStatus {
  const attributes = proof === null ? {} : { "fencing-proof": proof };
  return { name, online, attributes } as Partial<NodeStatus> as NodeStatus;
}

const status = {
  atMs: NOW,
  options: { stonithEnabled: true },
  nodes: [
    node("n1", `proven=${NOW / 1_000 - 720}`),
    node("n2", `proven=${NOW / 1_000 - 9_000} failed=${NOW / 1_000 - 60} pdu by n1: no answer`),
    node("n3", `proven=${NOW / 1_000 - 10_800}`),
    node("n4", null),
    node("n5", `proven=${NOW / 1_000}`, false),
  ],
} as Partial<ClusterStatus> as ClusterStatus;

test("lists each online node with the age of its last device check", () => {
  expect(renderDeviceChecks(status)).toEqual([
    "  * Fence check passed: [ n1 (12m ago) n3 (3h ago) ]",
    "  * Fence check failed: [ n2 (FAILS) ]",
  ]);
  expect(renderDeviceChecks({ ...status, nodes: [node("n4", null)] })).toEqual([]);
});

test("adds the device checks to the JSON status", () => {
  const proofs = withDeviceChecks(status).nodes.map(({ fencingProof }) => fencingProof);
  expect(proofs.slice(1, 4)).toEqual([
    {
      provenAtMs: NOW - 9_000_000,
      failedSinceMs: NOW - 60_000,
      detail: "pdu by n1: no answer",
    },
    { provenAtMs: NOW - 10_800_000, failedSinceMs: null, detail: "" },
    null,
  ]);
});

test("hides device checks while fencing is disabled", () => {
  const options = { ...status.options, stonithEnabled: false };
  expect(renderDeviceChecks({ ...status, options })).toEqual([]);
});
