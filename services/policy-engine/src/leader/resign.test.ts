import type { Engine, EngineInput } from "@quorate/policy-engine";
import { expect, test } from "vitest";
import { resign } from "./resign.ts";

type Role = Engine["raftStatus"]["role"];

/** What it asks for, and how long it takes. `after`: the role once it was asked. */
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

test("who does not lead ends at once", async () => {
  expect((await attempt("follower", "follower")).asked).toEqual([]);
});

test("who leads waits for the next leader, and for what is being delivered", async () => {
  const { asked, ms } = await attempt("leader", "follower");
  expect(asked).toEqual(["resign"]);
  expect(ms).toBeGreaterThan(45);
});

test("without another node it ends all the same", async () => {
  const { asked, ms } = await attempt("leader", "leader");
  expect(asked).toEqual(["resign"]);
  expect(ms).toBeGreaterThan(195);
});
