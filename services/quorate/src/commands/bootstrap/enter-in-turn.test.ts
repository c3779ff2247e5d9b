import { expect, test } from "vitest";
import { enterInTurn } from "./enter-in-turn.ts";

async function enterAfter(awaitedAt: (ms: number) => string[]) {
  const seen = { waitedMs: 0, reported: [] as string[] };
  const { clusterKey } = await enterInTurn(
    async (abandoned) => {
      const awaited = awaitedAt(seen.waitedMs).filter((node) => !abandoned.includes(node));
      return { awaited, clusterKey: awaited.length === 0 ? "key" : "", network: "" };
    },
    (nodes) => seen.reported.push(nodes),
    async (ms) => (seen.waitedMs += ms),
  );
  return { ...seen, clusterKey };
}

test("a machine waits for each earlier join, and names it once", async () => {
  const seen = await enterAfter((ms) => [["n4"], ["n5"], []][Math.floor(ms / 40_000)]);
  expect(seen).toEqual({ waitedMs: 80_000, reported: ["n4", "n5"], clusterKey: "key" });
});

test("an abandoned join delays it for a minute", async () => {
  const seen = await enterAfter(() => ["n4"]);
  expect(seen).toEqual({ waitedMs: 60_000, reported: ["n4"], clusterKey: "key" });
});
