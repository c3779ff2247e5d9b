import { expect, test } from "vitest";
import { createRaft } from "./raft.ts";
import type { Input, Message } from "./types.ts";

const LIMITS = { electionTicks: 10, heartbeatTicks: 2, appendBytesMax: 1_000, inFlightMax: 4 };
const data = (text: string) => Uint8Array.from(text, (letter) => letter.charCodeAt(0));
const BECOME_SOLE_VOTER: Input = {
  kind: "becomeSoleVoter",
  after: { index: 2, term: 3 },
  data: [data("shrink")],
};

/** Node a in term 3, with two entries of which it knows the first to be committed. */
function member({ voters = ["a", "b"], isPair = true, isStale = false } = {}) {
  const learners = ["a", "b"].filter((node) => !voters.includes(node));
  const entries = [1, 2].map((index) => ({ index, term: 3, data: data("x") }));
  const stored = { hardState: { term: 3, votedFor: "b", commit: 1 }, entries };
  const raft = createRaft({ node: "a", voters, learners, ...LIMITS }, stored, 1);
  raft.step([{ kind: "pair", isPair }, ...(isStale ? [{ kind: "doubt" } as const] : [])]);
  return raft;
}

const fromB = (message: object): Input => ({
  kind: "message",
  message: { from: "b", to: "a", ...message } as Message,
});
const append = (term: number) =>
  fromB({ kind: "append", term, prevIndex: 0, prevTerm: 0, entries: [], commit: 0, round: 1 });

test("a peer failover commits the whole log and elects the node, in one batch", () => {
  const ready = member().step([BECOME_SOLE_VOTER]);
  expect(ready.append.map(({ index, term }) => `${index}/${term}`)).toEqual(["3/4", "4/5"]);
  expect(ready.hardState).toEqual({ term: 5, votedFor: "a", commit: 4 });
  expect(ready.committed.map(({ index }) => index)).toEqual([2, 3, 4]);
  expect(ready.status).toMatchObject({ role: "leader", term: 5 });
});

test.each([
  { name: "outside a pair", raft: member({ isPair: false }), input: BECOME_SOLE_VOTER },
  { name: "with a stale store", raft: member({ isStale: true }), input: BECOME_SOLE_VOTER },
  { name: "on a learner", raft: member({ voters: ["b"] }), input: BECOME_SOLE_VOTER },
  {
    name: "if the log has grown",
    raft: member(),
    input: { ...BECOME_SOLE_VOTER, after: { index: 1, term: 3 } },
  },
  {
    name: "if the last entry was replaced",
    raft: member(),
    input: { ...BECOME_SOLE_VOTER, after: { index: 2, term: 2 } },
  },
])("a peer failover is ignored $name", ({ raft, input }) => {
  expect(raft.step([input])).toMatchObject({ append: [], committed: [], hardState: null });
});

test("a sole voter reports a leader that it did not elect, and keeps leading", () => {
  const raft = member();
  raft.step([BECOME_SOLE_VOTER]);
  expect(raft.step([append(3)]).rival).toBeUndefined();
  expect([5, 9].map((term) => raft.step([append(term)]).rival)).toEqual(["b", "b"]);
  expect(raft.status()).toMatchObject({ role: "leader", term: 5 });
});

test.each([true, false])("a stale sole voter needs its learner's vote (pair: %s)", (isPair) => {
  const raft = member({ voters: ["a"], isStale: true, isPair });
  const { messages } = raft.step([{ kind: "campaign" }]);
  expect(messages).toMatchObject([{ kind: "preVote", to: "b" }]);
  raft.step([fromB({ kind: "preVoteReply", term: 4, granted: true })]);
  expect(raft.status().role).toBe("candidate");
  raft.step([fromB({ kind: "voteReply", term: 4, granted: true })]);
  expect(raft.status()).toMatchObject({ role: "leader", hasStaleStore: false });
});

test("the learner of a pair forgets a silent leader, and campaigns only on request", () => {
  const raft = member({ voters: ["b"] });
  raft.step([append(3)]);
  const { messages } = raft.step(Array.from({ length: 40 }, () => ({ kind: "tick" }) as const));
  expect([messages, raft.status().leader]).toEqual([[], null]);
  expect(raft.step([{ kind: "campaign" }]).messages).toMatchObject([{ kind: "preVote", to: "b" }]);
});
