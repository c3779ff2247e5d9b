import { expect, test } from "vitest";
import { createRaft } from "./raft.ts";
import type { Input } from "./types.ts";

const LIMITS = { electionTicks: 10, heartbeatTicks: 2, appendBytesMax: 1_000, inFlightMax: 4 };

/** Returns the commit index of node a, which has committed one of four entries, up to term 3. */
function commitAfter(input: Input, { voters = ["a", "b"], ...stored } = {}) {
  const learners = ["a", "b", "c"].filter((node) => !voters.includes(node));
  const entries = [1, 2, 3, 4].map((index) => ({
    index,
    term: Math.min(index, 3),
    data: Uint8Array.of(1),
  }));
  const hardState = { term: 3, votedFor: "b", commit: 1, ...stored };
  const raft = createRaft({ node: "a", voters, learners, ...LIMITS }, { hardState, entries }, 1);
  raft.step([input]);
  return raft.status().commit;
}

test.each([
  { name: "an entry from the other voter is committed", state: {}, want: 2 },
  { name: "the node's own entry is not", state: { votedFor: "a" }, want: 1 },
  { name: "a log that ends in an earlier term is not", state: { term: 4 }, want: 1 },
  { name: "a stale store proves nothing", state: { doubt: 7 }, want: 1 },
  { name: "a learner's copy proves nothing", state: { voters: ["b", "c"] }, want: 1 },
  { name: "two copies of four prove nothing", state: { voters: ["a", "b", "c", "d"] }, want: 1 },
])("commitReceived: $name", ({ state, want }) => {
  expect(commitAfter({ kind: "commitReceived", index: 2 }, state)).toBe(want);
});

test.each([
  { name: "the logs match", peerEnd: { index: 3, term: 3 }, want: 2 },
  { name: "the logs differ", peerEnd: { index: 3, term: 2 }, want: 1 },
  { name: "the peer's log is longer", peerEnd: { index: 5, term: 3 }, want: 1 },
  { name: "the peer lacks the entry", peerEnd: { index: 1, term: 1 }, want: 1 },
])("commitLikePeer: $name", ({ peerEnd, want }) => {
  expect(commitAfter({ kind: "commitLikePeer", index: 2, peerEnd })).toBe(want);
});
