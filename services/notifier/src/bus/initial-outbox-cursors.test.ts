import type { Position } from "@quorate/notifier";
import { expect, test } from "vitest";
import { startPositions } from "./initial-outbox-cursors.ts";

const at = (index: number): Position => ({ index, ordinal: 0 });

test("reuses a starting position that could not be committed, even if other cursors have advanced", async () => {
  const end = new AbortController();
  const positions = new Map<string, Position>();
  let others = 4;
  let tries = 0;
  const outbox = {
    cursors: async () => [{ recipient: "hook", position: at(others) }],
    commit: async () => {
      tries += 1;
      throw new Error("no quorum");
    },
  };
  const given = { routes: [{ name: "hook" }, { name: "ops" }], outbox, positions, end: end.signal };
  const first = await startPositions(given);
  const ops = { recipient: "ops", position: at(4), isNew: true };
  expect(first).toEqual([{ recipient: "hook", position: at(4) }, ops]);
  others = 9;
  expect(await startPositions(given)).toContainEqual(ops);
  expect(tries).toBe(1);
  end.abort();
});
