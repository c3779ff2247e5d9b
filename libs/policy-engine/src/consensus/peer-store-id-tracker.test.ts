import { expect, test } from "vitest";
import { type SenderStore, PeerStores } from "./peer-store-id-tracker.ts";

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
