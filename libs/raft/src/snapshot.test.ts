/**
 * Snapshot transfer and its interaction with log compaction. safety.test.ts covers the safety
 * properties.
 */
import { describe, expect, test } from "vitest";
import { crc32 } from "./checksum.ts";
import { type Raft, createRaft } from "./raft.ts";
import type { Entry, Input, Message, Ready, Snapshot, StoredState } from "./types.ts";

const PART = 10;
const config = {
  voters: ["a", "b", "c"],
  electionTicks: 10,
  heartbeatTicks: 2,
  appendBytesMax: PART,
  inFlightMax: 8,
};
const STATE = new TextEncoder().encode("what thirty entries made, in 40 bytes ..");

type Part = Extract<Message, { kind: "snapshot" }>;

/** Node a leads b. Node c was unreachable while thirty entries were committed and compacted. */
class Cluster {
  readonly rafts: Record<string, Raft> = {};
  readonly parts: Part[] = [];
  installed: Snapshot | null = null;
  /** The network: returns the message to deliver, or null to drop it. */
  network: (message: Message) => Message | null = ({ to, from, ...rest }) =>
    to === "c" || from === "c" ? null : ({ to, from, ...rest } as Message);

  constructor() {
    for (const [seed, node] of config.voters.entries()) this.start(node, seed);
    this.feed("a", { kind: "campaign" });
    for (let count = 1; count < 30; count += 1)
      this.feed("a", { kind: "propose", data: [Uint8Array.of(1)] });
    this.feed("a", { kind: "compact", index: 30 });
  }

  start(node: string, seed: number): void {
    const stored: StoredState = { hardState: { term: 0, votedFor: null, commit: 0 }, entries: [] };
    this.rafts[node] = createRaft({ ...config, node }, stored, seed);
  }

  feed(node: string, input: Input): Ready {
    const ready = this.rafts[node]!.step([input]);
    if (ready.install !== null) this.installed = ready.install;
    for (const sent of ready.messages) {
      if (sent.kind === "snapshot") this.parts.push(sent);
      const message = this.network(sent);
      if (message !== null) this.feed(message.to, { kind: "message", message });
    }
    if (ready.snapshotWanted) {
      const { commit } = this.rafts[node]!.status();
      this.feed(node, { kind: "snapshot", index: commit, data: STATE });
    }
    return ready;
  }

  tick(count: number): void {
    for (let done = 0; done < count; done += 1) this.feed("a", { kind: "tick" });
  }
}

test("a follower behind the compacted log gets a snapshot in parts, then entries", () => {
  const cluster = new Cluster();
  cluster.network = (message) => message;
  cluster.tick(4);
  expect(cluster.parts.map(({ offset, data }) => [offset, data.length])).toEqual([
    [0, 10],
    [10, 10],
    [20, 10],
    [30, 10],
  ]);
  expect(cluster.installed).toEqual({ index: 30, term: 1, data: STATE });
  cluster.feed("a", { kind: "propose", data: [Uint8Array.of(2)] });
  expect(cluster.rafts["c"]!.status()).toMatchObject({ role: "follower", leader: "a", commit: 31 });
  expect(cluster.parts).toHaveLength(4);
});

test("a diverged member gets a new snapshot, then stores and applies later entries again", () => {
  const cluster = new Cluster();
  cluster.network = (message) => message;
  cluster.tick(4);
  cluster.parts.length = 0;
  let lost = false;
  cluster.network = (message) => {
    if (message.kind !== "snapshot" || message.offset !== 20 || lost) return message;
    lost = true;
    return null;
  };
  cluster.feed("a", { kind: "differs", node: "c" });
  cluster.feed("a", { kind: "propose", data: [Uint8Array.of(2)] });
  let last: Ready | undefined;
  cluster.network = (message) => {
    if (message.to !== "c") return message;
    const ready = cluster.feed("c", { kind: "message", message });
    if (ready.install !== null) last = ready;
    return null;
  };
  cluster.tick(20);
  expect(last?.install).toEqual({ index: 30, term: 1, data: STATE });
  expect(last?.append.map(({ index }) => index)).toEqual([31]);
  expect(last?.committed.map(({ index }) => index)).toEqual([31]);
  expect(cluster.parts.map(({ offset }) => offset)).toEqual([0, 10, 20, 20, 30]);
});

describe("on an unreliable network", () => {
  test("resends only the lost part", () => {
    const cluster = new Cluster();
    let lost = 0;
    cluster.network = (message) =>
      message.kind === "snapshot" && message.offset === 20 && (lost += 1) < 3 ? null : message;
    cluster.tick(60);
    expect(cluster.parts.map(({ offset }) => offset)).toEqual([0, 10, 20, 20, 20, 30]);
    expect(cluster.installed?.data).toEqual(STATE);
  });

  test("resends the whole snapshot if the checksum fails", () => {
    const cluster = new Cluster();
    let damaged = false;
    cluster.network = (message) => {
      if (message.kind !== "snapshot" || message.offset !== 10 || damaged) return message;
      damaged = true;
      return { ...message, data: message.data.map((byte) => byte ^ 1) };
    };
    cluster.tick(4);
    expect(cluster.parts.map(({ offset }) => offset)).toEqual([0, 10, 20, 30, 0, 10, 20, 30]);
    expect(cluster.installed?.data).toEqual(STATE);
  });

  test("delays compaction during a snapshot transfer, unless the transfer has stalled", () => {
    const cluster = new Cluster();
    cluster.network = (message) =>
      message.kind === "snapshot" && message.offset === 20 ? null : message;
    cluster.tick(4);
    const propose: Input = { kind: "propose", data: [Uint8Array.of(3)] };
    for (let count = 0; count < 10; count += 1) cluster.feed("a", propose);
    expect(cluster.feed("a", { kind: "compact", index: 35 }).forget).toBeNull();
    cluster.tick(101);
    expect(cluster.feed("a", { kind: "compact", index: 35 }).forget).toBe(35);
    cluster.network = (message) => message;
    cluster.tick(20);
    expect(cluster.installed?.index).toBe(40);
  });
});

test("sends no snapshot to an unreachable follower", () => {
  const cluster = new Cluster();
  cluster.tick(40);
  expect(cluster.parts).toEqual([]);
});

test("a follower that only lost its acknowledgements needs no snapshot", () => {
  const cluster = new Cluster();
  cluster.network = (message) =>
    message.from === "b" && message.kind === "appendReply" ? null : message;
  for (let count = 0; count < 20; count += 1)
    cluster.feed("a", { kind: "propose", data: [Uint8Array.of(3)] });
  cluster.network = (message) => message;
  cluster.tick(4);
  expect(cluster.rafts["b"]!.status().commit).toBe(50);
  expect(cluster.parts.filter(({ to }) => to === "b")).toEqual([]);
});

test.each([
  { name: "the log starts before the snapshot", first: 3, applied: [6, 7] },
  { name: "the log starts at the snapshot", first: 5, applied: [6, 7] },
  { name: "the log starts after the snapshot", first: 6, applied: [6, 7] },
  { name: "the log is empty", first: 8, applied: [] },
])("a member starts from a stored snapshot: $name", ({ first, applied }) => {
  const all: Entry[] = [1, 2, 3, 4, 5, 6, 7].map((index) => ({
    index,
    term: 1,
    data: Uint8Array.of(index),
  }));
  const entries = all.filter(({ index }) => index >= first);
  const commit = first > 7 ? 2 : 7; // the commit index need not be durable
  const stored = {
    hardState: { term: 1, votedFor: null, commit },
    entries,
    snapshot: { index: 5, term: 1 },
  };
  const raft = createRaft({ ...config, node: "a" }, stored, 1);
  expect(raft.step([]).committed.map(({ index }) => index)).toEqual(applied);
  expect(raft.lastIndex()).toBe(first > 7 ? 5 : 7);
});

test("rejects a stored snapshot that does not match the stored log", () => {
  const hardState = { term: 3, votedFor: null, commit: 5 };
  const entries: Entry[] = [4, 5, 6].map((index) => ({
    index,
    term: 2,
    data: Uint8Array.of(index),
  }));
  const start = (snapshot: { index: number; term: number }) => () =>
    createRaft({ ...config, node: "a" }, { hardState, entries, snapshot }, 1);
  expect(start({ index: 5, term: 1 })).toThrow("stored snapshot of index 5");
  expect(start({ index: 2, term: 1 })).toThrow("stored log is broken at index 4");
});

test("crc32 is that of zlib", () => {
  expect(crc32(new TextEncoder().encode("123456789"))).toBe(0xcbf43926);
});
