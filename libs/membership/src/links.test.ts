/** Adding and removing links at run time. */
import { expect, test } from "vitest";
import { createMembership } from "./membership.ts";
import type { Beat, MembershipInput } from "./types.ts";

const CONFIG = {
  node: "a",
  voters: ["a", "b"],
  clusterId: "t",
  beatIntervalMs: 100,
  deadTimeMs: 600,
};

const beatOf = (sequence: number, link: string): Beat => ({
  clusterId: "t",
  from: "b",
  bootId: "boot-b",
  session: "B",
  sequence,
  link,
  echoes: { a: "A" },
  hears: ["a"],
  suspects: [],
  suspectedLives: {},
  progress: { policyEngineAgeMs: 0, executorAgeMs: 0 },
  state: "up",
});

function bench(links: readonly string[]) {
  const membership = createMembership({ ...CONFIG, links }, { bootId: "boot-a", session: "A" }, 0);
  const sent = new Set<string>();
  const reportedAtMs: number[] = [];
  let nowMs = 0;
  const step = (input: MembershipInput): void => {
    for (const effect of membership.step(input)) {
      if (effect.kind === "sendBeat") sent.add(effect.link);
      else reportedAtMs.push(nowMs);
    }
  };
  return {
    reportedAtMs,
    use: (now: readonly string[]) => step({ kind: "links", nowMs, links: now }),
    hear: (sequence: number, link: string, linkSequence?: number) => {
      const beat = beatOf(sequence, link);
      const counted = linkSequence === undefined ? beat : { ...beat, linkSequence };
      step({ kind: "beat", nowMs, link, beat: counted });
    },
    /** Runs for `forMs` and returns the links on which heartbeats were sent. */
    run: (forMs = 100): string[] => {
      sent.clear();
      for (const endMs = nowMs + forMs; nowMs < endMs; nowMs += 25) step({ kind: "tick", nowMs });
      return [...sent].toSorted();
    },
    lost: () => membership.report(nowMs).peers[0]?.links.map(({ link, lost = 0 }) => [link, lost]),
    peer: () => {
      const [peer] = membership.report(nowMs).peers;
      const up = peer?.links.map(({ link, up: isUp }) => `${link} ${isUp ? "up" : "down"}`);
      return `${peer?.state}: ${up?.join(", ")}`;
    },
  };
}

test("heartbeats move to a new link and off a removed one without causing suspicion", () => {
  const { use, hear, run, peer } = bench(["lan"]);
  hear(1, "lan");
  expect([run(), peer()]).toEqual([["lan"], "alive: lan up"]);
  use(["lan", "san"]);
  expect([run(), peer()]).toEqual([["lan", "san"], "alive: lan up, san down"]);
  hear(2, "san");
  use(["san"]);
  expect([run(), peer()]).toEqual([["san"], "alive: san up"]);
  hear(3, "lan");
  run(500);
  expect(peer()).toBe("alive: san up");
  run(200);
  expect(peer()).toBe("suspected: san down"); // heartbeat 3 was ignored
});

test("ignores replayed heartbeats on a link that was removed and added again", () => {
  const { use, hear, run, peer } = bench(["lan", "san"]);
  for (const sequence of [1, 2, 3]) for (const link of ["lan", "san"]) hear(sequence, link);
  use(["lan"]);
  use(["lan", "san"]);
  run(700);
  hear(3, "san");
  expect(peer()).toBe("suspected: lan down, san down");
  hear(4, "san");
  expect(peer()).toBe("alive: lan down, san up");
});

test("counts lost heartbeats per link", () => {
  const { use, hear, lost } = bench(["lan", "san"]);
  hear(40, "lan"); // the peer started before this process
  hear(40, "san");
  for (const sequence of [41, 42, 43, 44]) hear(sequence, "lan");
  hear(44, "san");
  hear(43, "san"); // arrives out of order
  expect(Object.fromEntries(lost() ?? [])).toEqual({ lan: 0, san: 3 });
  use(["lan", "san", "new"]);
  // the link's first sequence number is unknown, so no earlier heartbeat counts as lost
  hear(50, "new");
  hear(51, "new");
  hear(53, "new");
  expect(lost()?.at(-1)).toEqual(["new", 1]);
});

test("a backup link carries every second heartbeat while another is up", () => {
  const links = ["lan", "bus"];
  const config = { ...CONFIG, links, spareLinks: ["bus"] };
  const membership = createMembership(config, { bootId: "boot-a", session: "A" }, 0);
  let [nowMs, sequence] = [0, 0];
  /**
   * Counts the heartbeats sent on each link in one second, while the peer's heartbeats arrive on
   * the link `heardOn`.
   */
  const run = (heardOn: string): number[] => {
    const sent: string[] = [];
    for (const endMs = nowMs + 1_000; nowMs < endMs; nowMs += 100) {
      sequence += 1;
      const beat = beatOf(sequence, heardOn);
      const inputs: MembershipInput[] = [
        {
          kind: "beat",
          nowMs,
          link: heardOn,
          beat: { ...beat, linkSequence: sequence },
        },
        { kind: "tick", nowMs },
      ];
      for (const effect of inputs.flatMap((input) => membership.step(input)))
        if (effect.kind === "sendBeat") sent.push(effect.link);
    }
    return links.map((link) => sent.filter((one) => one === link).length);
  };
  run("lan");
  expect(run("lan")).toEqual([10, 5]);
  run("bus");
  expect(run("bus")).toEqual([10, 10]);
});

test("heartbeats skipped on a backup link do not count as lost", () => {
  const { hear, lost } = bench(["bus"]);
  hear(1, "bus", 1);
  hear(3, "bus", 2);
  expect(lost()).toEqual([["bus", 0]]);
  hear(7, "bus", 4);
  expect(lost()).toEqual([["bus", 1]]);
});

test("a link whose heartbeats go missing is reported before it is down", () => {
  const { hear, run, reportedAtMs } = bench(["lan", "san"]);
  hear(1, "lan");
  for (let sequence = 1; sequence <= 7; sequence += 1) {
    hear(sequence, "san");
    run();
  }
  expect(reportedAtMs.filter((atMs) => atMs > 0)).toEqual([300, 600]);
});
