import type { Engine, EngineInput } from "@quorate/policy-engine";
import { expect, test } from "vitest";
import { resign } from "./resign.ts";

type Role = Engine["raftStatus"]["role"];

/**
 * Calls `resign`, and returns the engine inputs that `resign` posted and how long the call took.
 * `after` is the Raft role that the node then assumes.
 */
async function attempt(role: Role, after: Role): Promise<{ asked: string[]; ms: number }> {
  const asked: string[] = [];
  const status = { role } as {
    -readonly [Key in keyof Engine["raftStatus"]]: Engine["raftStatus"][Key];
  };
  const post = ({ kind }: EngineInput): void => {
    asked.push(kind);
    status.role = after;
  };
  const startedMs = performance.now();
  const limits = { handOverMs: 200, settleMs: 50 };
  await resign({ engine: { raftStatus: status }, post, limits });
  return { asked, ms: performance.now() - startedMs };
}

test("a follower returns immediately", async () => {
  expect((await attempt("follower", "follower")).asked).toEqual([]);
});

test("a leader waits for its successor, and for deliveries in progress", async () => {
  const { asked, ms } = await attempt("leader", "follower");
  expect(asked).toEqual(["resign"]);
  expect(ms).toBeGreaterThan(45);
});

test("a leader without a successor returns after the timeout", async () => {
  const { asked, ms } = await attempt("leader", "leader");
  expect(asked).toEqual(["resign"]);
  expect(ms).toBeGreaterThan(195);
});
