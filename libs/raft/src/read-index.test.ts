/** A read requested on any member must see every write acknowledged before the request. */
import { expect, test } from "vitest";
import { type Raft, createRaft } from "./raft.ts";
import type { Input, Message, ReadIndex } from "./types.ts";

const config = { electionTicks: 10, heartbeatTicks: 2, appendBytesMax: 100, inFlightMax: 8 };

function start(voters: readonly string[]): {
  readonly feed: (node: string, ...inputs: Input[]) => void;
  readonly answers: Record<string, ReadIndex[]>;
  readonly cut: Set<string>;
} {
  const rafts: Record<string, Raft> = {};
  const answers: Record<string, ReadIndex[]> = {};
  const cut = new Set<string>();
  const feed = (node: string, ...inputs: Input[]): void => {
    const { messages, reads } = rafts[node]!.step(inputs);
    answers[node]!.push(...reads);
    const arrives = ({ from, to }: Message): boolean => !cut.has(from) && !cut.has(to);
    for (const message of messages.filter(arrives)) feed(message.to, { kind: "message", message });
  };
  for (const [seed, node] of voters.entries()) {
    const stored = { hardState: { term: 0, votedFor: null, commit: 0 }, entries: [] };
    rafts[node] = createRaft({ ...config, voters, node }, stored, seed);
    answers[node] = [];
  }
  feed("a", { kind: "campaign" });
  return { feed, answers, cut };
}

const TICK: Input = { kind: "tick" };
const entry: Input = { kind: "propose", data: [Uint8Array.of(1)] };

test("leader and follower get the commit index after the next heartbeat is answered", () => {
  const { feed, answers } = start(["a", "b", "c"]);
  feed("a", entry);
  feed("a", { kind: "read", id: 1 });
  feed("b", { kind: "read", id: 7 });
  expect(answers).toEqual({ a: [], b: [], c: [] });
  feed("a", TICK);
  feed("a", TICK);
  expect(answers).toEqual({ a: [{ id: 1, index: 2 }], b: [{ id: 7, index: 2 }], c: [] });
});

test("a deposed leader answers no reads", () => {
  const { feed, answers, cut } = start(["a", "b", "c"]);
  cut.add("a");
  for (const node of ["b", "c"]) feed(node, { kind: "peerDead", node: "a" });
  feed("b", { kind: "campaign" });
  feed("b", entry);
  feed("a", { kind: "read", id: 1 });
  for (let tick = 0; tick < 30; tick += 1) feed("a", TICK);
  expect(answers["a"]).toEqual([]);
  cut.clear();
  feed("b", TICK, TICK);
  feed("a", { kind: "read", id: 2 });
  feed("b", TICK, TICK);
  expect(answers["a"]).toEqual([{ id: 2, index: 3 }]);
});

test("answers only a member's latest read, and a single voter answers its own", () => {
  const { feed, answers } = start(["a"]);
  feed("a", { kind: "read", id: 1 }, { kind: "read", id: 2 });
  feed("a", TICK);
  expect(answers).toEqual({ a: [{ id: 2, index: 1 }] });
});

test("answers reads that are retried faster than the round-trip time", () => {
  const stored = { hardState: { term: 0, votedFor: null, commit: 0 }, entries: [] };
  const [a, b] = ["a", "b"].map((node) =>
    createRaft({ ...config, voters: ["a", "b"], node }, stored, 1),
  );
  const answers: ReadIndex[] = [];
  const late: Message[][] = [];
  const feed = (...inputs: Input[]): void => {
    const { messages, reads } = a!.step(inputs);
    answers.push(...reads);
    const replies = messages.flatMap((message) => b!.step([{ kind: "message", message }]).messages);
    late.push(replies);
  };
  feed({ kind: "campaign" });
  for (let tick = 1; tick <= 40; tick += 1) {
    const arrived = late.length > 6 ? late.shift()! : [];
    feed(
      TICK,
      { kind: "read", id: tick },
      ...arrived.map((message): Input => ({ kind: "message", message })),
    );
  }
  expect(answers.length).toBeGreaterThan(0);
});
