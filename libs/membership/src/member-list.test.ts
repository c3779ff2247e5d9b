/** Only the voters in the member list count towards quorum. */
import { expect, test } from "vitest";
import { createMembership } from "./membership.ts";
import type { Beat, MembershipReport } from "./types.ts";

const CONFIG = { node: "a", clusterId: "t", links: ["nats"], beatIntervalMs: 100, deadTimeMs: 600 };

function beatOf(from: string, sequence: number): Beat {
  return {
    clusterId: "t",
    from,
    bootId: `boot-${from}`,
    session: from,
    sequence,
    link: "nats",
    echoes: { a: "A" },
    hears: ["a"],
    suspects: [],
    suspectedLives: {},
    progress: { policyEngineAgeMs: 0, executorAgeMs: 0 },
    state: "up",
  };
}

class Observer {
  readonly #membership;
  #nowMs = 0;
  #sequence = 0;
  reports: MembershipReport[] = [];

  constructor(config: { voters: readonly string[]; founded: boolean }) {
    this.#membership = createMembership({ ...CONFIG, ...config }, { bootId: "b", session: "A" }, 0);
  }

  get last(): MembershipReport | undefined {
    return this.reports.at(-1);
  }

  step(input: Parameters<ReturnType<typeof createMembership>["step"]>[0]): void {
    for (const effect of this.#membership.step(input)) {
      if (effect.kind === "report") this.reports.push(effect.report);
    }
  }

  learn(voters: readonly string[]): void {
    this.step({ kind: "roster", nowMs: this.#nowMs, voters });
  }

  hear(names: readonly string[], ms: number): void {
    for (const end = this.#nowMs + ms; this.#nowMs < end; this.#nowMs += 25) {
      this.step({ kind: "tick", nowMs: this.#nowMs });
      if (this.#nowMs % 100 !== 0) continue;
      this.#sequence += 1;
      for (const name of names) {
        const beat = beatOf(name, this.#sequence);
        this.step({ kind: "beat", nowMs: this.#nowMs, link: "nats", beat });
      }
    }
  }
}

test("has no quorum before bootstrap, even with all peers reachable", () => {
  const observer = new Observer({ voters: ["a", "b", "c"], founded: false });
  observer.hear(["b", "c"], 2_000);
  expect(observer.last).toMatchObject({ connectedQuorum: false, peers: [{ mutual: true }, {}] });
  observer.learn(["a", "b", "c"]);
  expect(observer.last?.connectedQuorum).toBe(true);
});

test("the member list overrides a shorter configured list", () => {
  const observer = new Observer({ voters: ["a"], founded: false });
  observer.hear([], 1_000);
  const before = observer.reports.length;
  observer.learn(["a", "b", "c"]);
  expect(observer.reports.length, "nothing is known of them yet").toBe(before);
  observer.hear(["b"], 2_000);
  expect(
    observer.reports[before]?.connectedQuorum,
    "the first report does not claim a loss of quorum",
  ).toBe(true);
  expect(observer.last?.peers.map(({ node, state }) => [node, state])).toEqual([
    ["b", "alive"],
    ["c", "pending"],
  ]);
  observer.hear([], 2_000);
  expect(observer.last?.connectedQuorum).toBe(false);
});

test("reports a sender outside the member list as an unknown peer while it keeps sending", () => {
  const observer = new Observer({ voters: ["a"], founded: false });
  observer.hear(["x", "b"], 500);
  expect(observer.last).toMatchObject({ strangers: ["b", "x"], peers: [] });
  observer.hear([], 5_000);
  expect(observer.last?.strangers).toBeUndefined();
});
