import { emptyCib, parseCib } from "@quorate/cib";
import type { MachineIdentity } from "@quorate/core";
import { type NodeCondition, createReplica, newNodeRecord } from "@quorate/replica";
import { expect, test } from "vitest";
import { type BootDoubt, doubtAboutBoot } from "./new-boot.ts";

const UNFENCED = `<cib admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config>
  <cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set>
  </crm_config><nodes/><resources/><constraints/></configuration><status/></cib>`;

test.each<{ condition: NodeCondition; heard: string | null; fencing?: false; want: boolean }>([
  { condition: "lost", heard: "b2", want: true },
  { condition: "fencing", heard: "b2", want: true },
  { condition: "lost", heard: null, want: true },
  { condition: "lost", heard: "b1", want: false },
  { condition: "fenced", heard: "b2", want: false },
  { condition: "left", heard: "b2", want: false },
  { condition: "member", heard: "b2", want: false },
  { condition: "lost", heard: "b2", fencing: false, want: false },
])(
  "$condition, with heartbeats from $heard and another store: may still run: $want",
  ({ condition, heard, fencing, want }) => {
    const parsed = parseCib(UNFENCED);
    if (!parsed.ok) throw new Error("the test CIB is invalid");
    const replica = createReplica(["b"], fencing === false ? parsed.value.cib : emptyCib());
    replica.nodes.set("b", { ...newNodeRecord(), condition, bootId: "b1" });
    const doubt = doubtAboutBoot(replica, { node: "b", bootId: heard }, "other");
    expect(doubt).toBe(want ? "other-store" : null);
  },
);

const BOTH = { firmware: "f1", machineId: "m1" };

test.each<[string, MachineIdentity | undefined, MachineIdentity | undefined, BootDoubt | null]>([
  ["the same ids", BOTH, BOTH, null],
  ["a copied disk", BOTH, { ...BOTH, firmware: "f2" }, "other-machine"],
  ["a new installation", BOTH, { ...BOTH, machineId: "m2" }, null],
  ["an unreadable UUID", BOTH, { machineId: "m1" }, null],
  ["no UUID, and another machine id", BOTH, { machineId: "m2" }, "other-machine"],
  ["ids of different kinds", { firmware: "f1" }, { machineId: "m1" }, null],
  ["no identity", BOTH, undefined, null],
  ["no recorded identity", undefined, BOTH, null],
])("a lost node returns with %s", (_name, recorded, machine, want) => {
  const replica = createReplica(["b"], emptyCib());
  replica.nodes.set("b", {
    ...newNodeRecord(),
    condition: "lost",
    bootId: "b1",
    machine: recorded,
  });
  expect(doubtAboutBoot(replica, { node: "b", bootId: "b2", machine }, "known")).toBe(want);
});
