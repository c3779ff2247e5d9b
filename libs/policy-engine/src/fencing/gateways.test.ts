/** Through which node a device is commanded after it came to nothing through others. */
import type { NodeName } from "@quorate/core";
import type { FenceDevice } from "@quorate/fencing-gateway";
import { expect, test } from "vitest";
import { Gateways } from "./gateways.ts";
import type { Replica } from "../state/replica.ts";

const replica = { nodes: new Map() } as unknown as Replica;
const devices = [{ id: "pdu" }] as unknown as readonly FenceDevice[];
const target = "d" as NodeName;

test("nobody is asked again before all others, in whatever order they stand meanwhile", () => {
  const gateways = new Gateways();
  const asked = ["abc", "bac", "cba", "cab"].map((order) => {
    const members = order.split("") as NodeName[];
    const wish = { replica, target, devices, node: members[0]!, members, busy: [] };
    const gateway = gateways.choose(wish)!;
    gateways.failed(target, devices, gateway);
    return gateway;
  });
  expect(asked.join("")).toBe("abcc");
});
