import { Prng } from "@quorate/core";
import { expect, test } from "vitest";
import { createMembership } from "./membership.ts";
import type { MembershipEffect, MembershipInput } from "./types.ts";

const LINKS = ["udp:a", "udp:b", "nats"];
const STEP_MS = 5;
type Sent = Extract<MembershipEffect, { kind: "sendBeat" }>;

/** Failure detectors on a network without delay. */
class Ring {
  readonly names: string[];
  readonly cores;
  readonly busy = new Set<string>();
  readonly stopped = new Set<string>();
  readonly everSuspected = new Set<string>();
  isDropped;
  nowMs = 0;
  sent = 0;
  readonly #queue: Sent[] = [];

  constructor(size: number, isDropped = (_from: string, _to: string, _link: string) => false) {
    this.isDropped = isDropped;
    this.names = Array.from({ length: size }, (_, at) => `n${at + 1}`);
    const shared = { voters: this.names, clusterId: "c", links: LINKS, spareLinks: ["nats"] };
    const config = { ...shared, beatIntervalMs: 100, deadTimeMs: 600, tickMs: 20 };
    const create = (node: string) =>
      createMembership({ ...config, node }, { bootId: node, session: node }, 0);
    this.cores = new Map(this.names.map((node) => [node, create(node)]));
    this.run(2_500);
  }

  get idle() {
    return this.names.filter((node) => this.cores.get(node)!.isIdle);
  }

  view(from: string, about: string) {
    const { peers } = this.cores.get(from)!.report(this.nowMs);
    return peers.find(({ node }) => node === about)!;
  }

  run(lastsMs: number) {
    for (const endMs = this.nowMs + lastsMs; this.nowMs < endMs;) {
      const nowMs = (this.nowMs += STEP_MS);
      for (const node of this.names)
        this.#give(node, {
          kind: "progress",
          part: "policyEngine",
          isIdle: !this.busy.has(node),
          nowMs,
        });
      for (const { to, link, beat } of this.#queue)
        if (!this.isDropped(beat.from, to, link))
          this.#give(to, { kind: "beat", link, beat, nowMs });
      this.sent += this.#queue.splice(0).length;
    }
  }

  #give(node: string, input: MembershipInput) {
    if (this.stopped.has(node)) return;
    const core = this.cores.get(node)!;
    for (const effect of core.step(input)) {
      if (effect.kind === "sendBeat") this.#queue.push(effect);
      else
        for (const peer of effect.report.peers)
          if (peer.state === "suspected") this.everSuspected.add(peer.node);
    }
    if (core.nextTickMs <= this.nowMs) this.#give(node, { kind: "tick", nowMs: this.nowMs });
  }
}

test.each([2, 5, 24])("each of %i idle nodes sends at most 23 heartbeats a second", (size) => {
  const ring = new Ring(size);
  ring.sent = 0;
  ring.run(60_000);
  expect(ring.idle).toEqual(ring.names);
  expect(ring.sent / size / 60).toBeLessThanOrEqual(23);
});

test("one busy node keeps all awake, and no heartbeat counts as lost", () => {
  const ring = new Ring(5);
  ring.run(12_000);
  ring.busy.add("n3");
  ring.run(STEP_MS);
  expect(ring.idle).toEqual([]);
  ring.run(5_000);
  expect(ring.idle).toEqual([]);
  expect(ring.everSuspected).toEqual(new Set());
  for (const peer of ["n1", "n4"])
    expect(ring.view("n2", peer).links.filter(({ lost }) => lost !== undefined)).toEqual([]);
});

test("a link that works for the first time is reported", () => {
  const ring = new Ring(3, (_from, _to, link) => link === "udp:b");
  expect(ring.idle).toEqual(ring.names);
  ring.isDropped = () => false;
  ring.run(1_000);
  expect(ring.view("n1", "n2").links.map(({ up }) => up)).toEqual([true, true, true]);
});

test("a lossy path outside the ring gets all heartbeats, so that its losses are counted", () => {
  const ring = new Ring(3);
  let count = 0;
  ring.isDropped = (from, to, link) =>
    `${from} ${to} ${link}` === "n2 n1 udp:a" && count++ % 20 === 0;
  ring.run(60_000);
  expect(ring.view("n1", "n2").links[0]!.lost).toBeGreaterThan(25);
});

const SEEDS = Array.from({ length: 20 }, (_, seed) => seed);

/** Returns an idle ring at a random moment, and its nodes in random order. */
function draw(seed: number) {
  const prng = new Prng(seed);
  const ring = new Ring(3 + prng.below(7));
  ring.run(prng.below(10_000));
  expect(ring.idle).toEqual(ring.names);
  const left = [...ring.names];
  const nodes = ring.names.map(() => left.splice(prng.below(left.length), 1)[0]!);
  return { prng, ring, nodes: nodes as [string, string, ...string[]] };
}

test.each(SEEDS)("a majority suspects crashed nodes after the dead time, seed %i", (seed) => {
  const { prng, ring, nodes } = draw(seed);
  const crashed = nodes.slice(-1 - prng.below(Math.floor((nodes.length - 1) / 2)));
  for (const node of crashed) ring.stopped.add(node);
  ring.run(620);
  for (const node of crashed) expect(ring.view(nodes[0], node).majoritySuspects).toBe(true);
  expect(ring.everSuspected).toEqual(new Set(crashed));
});

test.each(SEEDS)("an isolated node loses quorum after the dead time, seed %i", (seed) => {
  const { ring, nodes } = draw(seed);
  ring.isDropped = (from, to) => from === nodes[0] || to === nodes[0];
  ring.run(620);
  expect(ring.cores.get(nodes[0])!.report(ring.nowMs).connectedQuorum).toBe(false);
});

test.each(SEEDS)("a pause of 480 ms raises no suspicion, seed %i", (seed) => {
  const { ring, nodes } = draw(seed);
  ring.stopped.add(nodes[0]);
  ring.run(480);
  ring.stopped.clear();
  ring.run(18_000);
  expect(ring.everSuspected).toEqual(new Set());
  expect(ring.idle).toEqual(ring.names);
});

test.each(SEEDS)("a link that fails in one direction is reported, seed %i", (seed) => {
  const { prng, ring, nodes } = draw(seed);
  const broken = LINKS[prng.below(LINKS.length)];
  ring.isDropped = (from, to, link) => from === nodes[0] && to === nodes[1] && link === broken;
  ring.run((nodes.length + 3) * 1_000);
  const down = ring.view(nodes[1], nodes[0]).links.filter(({ up }) => !up);
  expect(down.map(({ link }) => link)).toEqual([broken]);
  expect(ring.everSuspected).toEqual(new Set());
  expect(ring.idle).toEqual([]);
});

test.each([
  { name: "counts from when it was written", ageMs: 80, awakeAfterMs: 1_425 },
  { name: "is not aged by a pause of its reader", ageMs: 9_000, awakeAfterMs: 1_405 },
])("a polled liveness signal $name", ({ ageMs, awakeAfterMs }) => {
  const ring = new Ring(3);
  ring.cores.get("n2")!.step({ kind: "progress", part: "executor", ageMs, nowMs: ring.nowMs });
  ring.run(awakeAfterMs - STEP_MS);
  expect(ring.idle).toEqual(ring.names);
  ring.run(STEP_MS);
  expect(ring.idle).toEqual([]);
});
