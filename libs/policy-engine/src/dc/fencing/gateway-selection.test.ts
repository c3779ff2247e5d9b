/** The choice of gateway after a device has failed through other gateways. */
import { parseCib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { FenceDevice } from "@quorate/fencing-gateway";
import { expect, test } from "vitest";
import { GatewaySelection } from "./gateway-selection.ts";
import { createReplica } from "@quorate/replica";

function replicaWith(constraints = "") {
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
      <resources><primitive id="pdu" class="stonith" type="fence_x"/></resources>
      <constraints>${constraints}</constraints></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the document is invalid");
  return createReplica(["a", "b", "c", "d"], parsed.value.cib);
}

const replica = replicaWith();
const devices = [{ id: "pdu" }] as unknown as readonly FenceDevice[];
const target = "d" as NodeName;

test("every gateway is tried before any is retried, even if the member order changes", () => {
  const gateways = new GatewaySelection();
  const asked = ["abc", "bac", "cba", "cab"].map((order) => {
    const members = order.split("") as NodeName[];
    const query = { replica, target, devices, node: members[0]!, members, busy: [] };
    const gateway = gateways.choose(query)!;
    gateways.failed(target, devices, gateway);
    return gateway;
  });
  expect(asked.join("")).toBe("abcc");
});

test("if the device runs nowhere, a node that is banned from it is asked last", () => {
  const banned = replicaWith(`<rsc_location id="far" rsc="pdu" node="a" score="-INFINITY"/>`);
  const gateways = new GatewaySelection();
  const query = { replica: banned, target, devices, node: "a", members: ["a", "b", "c"], busy: [] };
  const asked = [1, 2, 3].map(() => {
    const gateway = gateways.choose(query)!;
    gateways.failed(target, devices, gateway);
    return gateway;
  });
  expect(asked.join("")).toBe("bca");
});

test("a gateway that joins after many failures does not get all further attempts", () => {
  const gateways = new GatewaySelection();
  const attempt = (members: NodeName[]): NodeName => {
    const gateway = gateways.choose({ replica, target, devices, node: "a", members, busy: [] })!;
    gateways.failed(target, devices, gateway);
    return gateway;
  };
  for (let count = 0; count < 6; count += 1) attempt(["b"]);
  expect([1, 2, 3, 4].map(() => attempt(["a", "b"])).join("")).toBe("aaba");
});
