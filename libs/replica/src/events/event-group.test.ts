import { parseCib } from "@quorate/cib";
import type { ClusterEvent, NodeName } from "@quorate/core";
import { expect, test } from "vitest";
import { withGroup } from "./event-group.ts";
import { createReplica } from "../state/replica.ts";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>
  <group id="web"><primitive id="ip" class="ocf" provider="x" type="y"/></group>
  <clone id="pings"><primitive id="ping" class="ocf" provider="x" type="y"/></clone>
  <primitive id="db" class="ocf" provider="x" type="y"/></resources><constraints/></configuration><status/></cib>`;

test.each([
  { resource: "ip", group: "web" },
  { resource: "ping:1", group: "pings" },
  { resource: "web", group: undefined },
  { resource: "db", group: undefined },
  { resource: "gone", group: undefined },
  { resource: null, group: undefined },
  { resource: "ip", group: undefined, featureLevel: 3 },
])("$resource belongs to $group", ({ resource, group, featureLevel = 4 }) => {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error("the CIB has errors");
  const replica = createReplica(["a"] as NodeName[], parsed.value.cib);
  const place = { index: 1, ordinal: 0, atMs: 0, node: null, resource };
  const event = { ...place, type: "x.y", severity: "info", message: "", data: {} } as ClusterEvent;
  expect(withGroup(Object.assign(replica, { featureLevel }), event).group).toBe(group);
});
