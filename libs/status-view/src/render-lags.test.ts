import { expect, test } from "vitest";
import { renderReplicaLags } from "./render-lags.ts";

test.each([
  [0, "bytes", "0 bytes"],
  [1_200, "bytes", "1.2 kB"],
  [340_000_000, "bytes", "340 MB"],
  [1, "transactions", "1 transaction"],
  [2_500, "transactions", "2500 transactions"],
])("%i %s read as %s", (amount, unit, text) => {
  const replicaLags = [{ primitive: "db", node: "elm", unit, amount }];
  expect(renderReplicaLags({ replicaLags })).toEqual([`  * db on elm: ${text} behind`]);
});
