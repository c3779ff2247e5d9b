import type { FenceRequest } from "@quorate/fencing-gateway";
import { expect, test } from "vitest";
import { StatusQueries } from "./status-queries.ts";

function askEvery(intervalMs: number, dc: (query: number) => string = () => "dc"): void {
  const queries = new StatusQueries();
  for (let query = 0; query < 24; query++) {
    const request = {
      action: "status",
      isAdvisory: true,
      target: "n1",
      devices: [{ id: "pdu" }],
      fenceId: `${query}`,
    };
    queries.asked(dc(query), request as unknown as FenceRequest, query * intervalMs);
  }
}

test("a DC may ask for the status of a node twelve times a minute, and no more", () => {
  expect(() => askEvery(5_000)).not.toThrow();
  expect(() => askEvery(4_999)).toThrow("status of n1 13 times in a minute");
});

test("each DC has its own limit", () => {
  expect(() => askEvery(100, (query) => (query < 12 ? "first" : "second"))).not.toThrow();
});
