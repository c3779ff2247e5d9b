import { expect, test } from "vitest";
import { GatewayProbes } from "./gateway-probes.ts";

test.each([
  { bootId: "b1", outcome: "succeeded", want: { kind: "answered" } },
  { bootId: "b1", outcome: "unknown", want: { kind: "unsent", reply: { outcome: "failed" } } },
  { bootId: "b2", outcome: "succeeded", want: { kind: "unsent", reply: { outcome: "failed" } } },
])("a held off for b1 is $want.kind if the probe is $outcome and the boot is $bootId", (given) => {
  const probes = new GatewayProbes();
  const request = { fenceId: "f", action: "off", target: "b", targetBootId: "b1" };
  const { fenceId } = probes.hold({ kind: "fenceRequest", gateway: "c", request }).request;
  const nodes = new Map([["b", { bootId: given.bootId }]]);
  expect(probes.onReply({ fenceId, outcome: given.outcome }, { nodes })).toMatchObject(given.want);
});
