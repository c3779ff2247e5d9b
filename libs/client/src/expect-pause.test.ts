import { parseExpectedPause } from "@quorate/core";
import type { ClusterStatus } from "@quorate/wire";
import { expect, test } from "vitest";
import { expectPause } from "./expect-pause.ts";

/** Calls `expectPause` twice, and returns the node attribute values that the calls set. */
async function announceTwice(): Promise<readonly (string | null)[]> {
  const values: (string | null)[] = [];
  const status = { nodes: [{ name: "n1", online: true }] };
  const client: Parameters<typeof expectPause>[0] = {
    status: async () => status as object as ClusterStatus,
    setAttribute: async ({ value }) => void values.push(value),
  };
  await expectPause(client, { node: "n1", durationMs: 90_000 });
  await expectPause(client, { node: "n1", durationMs: 90_000 });
  return values;
}

test("a repeated announcement has a new value, so that its time starts again", async () => {
  const values = await announceTwice();
  expect(values.map(parseExpectedPause)).toEqual([90_000, 90_000]);
  expect(values[0]).not.toBe(values[1]);
});
