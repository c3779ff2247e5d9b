import { expect, test } from "vitest";
import { type StreamReplica, compareReplica } from "./jetstream-replicas.ts";

const DAY_MS = 86_400_000;
const heard = (...silentMs: number[]) =>
  silentMs.map((ms, at) => ({ server: ["b", "c"][at]!, silentMs: ms }));
const WHOLE: StreamReplica = {
  stream: "events",
  leader: "a",
  followers: heard(500, 500),
  messages: 10,
  bytes: 1_000,
  first: { sequence: 1, ageMs: DAY_MS },
  last: { sequence: 10, ageMs: 60_000 },
  lastStoredAtMs: 5_000,
};
const HOLE = { messages: 9, bytes: 900 };
const BEHIND = { ...HOLE, last: { sequence: 9, ageMs: 70_000 } };
const SHORT = { ...HOLE, first: { sequence: 2, ageMs: DAY_MS } };
const NEW = { last: { sequence: 10, ageMs: 3 } };
const EXPIRING = { first: { sequence: 1, ageMs: 7 * DAY_MS - 1_000 } };
const LEADERLESS = { leader: null };

/** Each case has the replicas of a, b and c; null is a server that does not answer. */
test.each<[string, (Partial<StreamReplica> | null)[], string]>([
  ["equal replicas", [{}, {}, {}], "same, same, same"],
  ["a hole", [{}, HOLE, {}], "same, fewer events than a, same"],
  ["a hole in the leader", [HOLE, {}, {}], "fewer events than b, same, same"],
  ["a lost beginning", [{}, SHORT, {}], "same, fewer events than a, same"],
  ["a lost end", [{}, BEHIND, {}], "same, fewer events than a, same"],
  ["other sizes", [{}, { bytes: 999 }, {}], "same, other events than a, same"],
  ["another last event", [{}, { lastStoredAtMs: 1 }, {}], "same, other events than a, same"],
  ["no majority", [{}, HOLE, null], "more events than b, fewer events than a, same"],
  ["an event in flight", [NEW, BEHIND, NEW], "same, unknown, same"],
  ["an event that expires", [EXPIRING, SHORT, EXPIRING], "same, same, same"],
  ["a node that is off", [{ followers: heard(500, 60_000) }, {}, null], "same, same, same"],
  ["a cut-off follower", [{ followers: heard(60_000, 500) }, BEHIND, {}], "same, unknown, same"],
  ["no leader", [LEADERLESS, { ...BEHIND, ...LEADERLESS }, null], "unknown, unknown, unknown"],
  ["another stream", [{}, { ...HOLE, stream: "other" }, {}], "same, same, same"],
])("%s", (_, changes, want) => {
  const servers = ["a", "b", "c"];
  const reports = changes.flatMap((change, at) =>
    change === null ? [] : { server: servers[at]!, replicas: [{ ...WHOLE, ...change }] },
  );
  const results = servers.map((server) => {
    const found = compareReplica({ server, stream: "events", maxAgeMs: 7 * DAY_MS }, reports);
    return found.kind === "differs" ? `${found.cause} than ${found.peer}` : found.kind;
  });
  expect(results.join(", ")).toBe(want);
});
