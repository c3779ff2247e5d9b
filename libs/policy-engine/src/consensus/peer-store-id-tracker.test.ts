import { emptyCib, parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { type NodeCondition, createReplica, newNodeRecord } from "@quorate/replica";
import { type SenderStore, PeerStores, mayStillRun } from "./peer-store-id-tracker.ts";

const BOOT_MS = 100_000;
const NOW_MS = 120_000;

/** Each case classifies the store of a boot that was first seen 20 s earlier. */
test.each<{ name: string; seen: Partial<Record<SenderStore, number>>; want: string | null }>([
  { name: "no packet yet", seen: {}, want: null },
  { name: "a packet only from the previous boot", seen: { known: BOOT_MS - 1 }, want: null },
  { name: "a packet from this boot", seen: { known: BOOT_MS }, want: "known" },
  {
    name: "another store is also sending",
    seen: { known: NOW_MS, other: NOW_MS - 2_999 },
    want: "other",
  },
  {
    name: "another store has stopped sending",
    seen: { known: NOW_MS, other: NOW_MS - 3_000 },
    want: "known",
  },
  {
    name: "the store reported that it is a copy",
    seen: { known: NOW_MS, copy: BOOT_MS + 1 },
    want: "other",
  },
  {
    name: "it reported being a copy before its first heartbeat",
    seen: { known: NOW_MS, copy: BOOT_MS - 5_000 },
    want: "other",
  },
  {
    name: "only the previous boot used a copy",
    seen: { known: NOW_MS, copy: BOOT_MS - 5_001 },
    want: "known",
  },
])("$name: $want", ({ seen, want }) => {
  const stores = new PeerStores();
  const boot = { node: "b", bootId: "b2" };
  const report = (atMs: number): void => stores.onReport({ peers: [boot] as never }, atMs);
  report(BOOT_MS);
  report(BOOT_MS + 10_000); // the same boot, reported again
  for (const [senderStore, atMs] of Object.entries(seen))
    stores.note("b", senderStore as SenderStore, atMs);
  expect(stores.of("b", NOW_MS)).toBe(want);
});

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
  "$condition, with heartbeats from $heard: may still run: $want",
  ({ condition, heard, fencing, want }) => {
    const parsed = parseCib(UNFENCED);
    if (!parsed.ok) throw new Error("the test CIB is invalid");
    const replica = createReplica(["b"], fencing === false ? parsed.value.cib : emptyCib());
    replica.nodes.set("b", { ...newNodeRecord(), condition, bootId: "b1" });
    expect(mayStillRun(replica, { node: "b", bootId: heard })).toBe(want);
  },
);
