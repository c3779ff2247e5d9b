import { expect, test } from "vitest";
import { createObserverLimit } from "./check-readiness.ts";

test("observers who poll every second cause two new checks a minute", () => {
  let nowMs = 0;
  const isTurn = createObserverLimit(() => nowMs);
  const granted: number[] = [];
  for (; nowMs < 60_000; nowMs += 1_000) if (isTurn()) granted.push(nowMs);
  expect(granted).toEqual([0, 30_000]);
});
