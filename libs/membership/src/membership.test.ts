import { expect, test } from "vitest";
import { daemonDownBeat } from "./proxy-heartbeat.ts";
import { createMembership } from "./membership.ts";
import type {
  Beat,
  MembershipConfig,
  MembershipEffect,
  MembershipInput,
  MembershipReport,
} from "./types.ts";

const LINKS = { u: "udp:lan", n: "nats" } as const;
const CONFIG: MembershipConfig = {
  node: "a",
  voters: ["a", "b", "c", "d", "e"],
  clusterId: "t",
  links: [LINKS.u, LINKS.n],
  beatIntervalMs: 100,
  deadTimeMs: 600,
};
const TICK_MS = 25;

/** One failure detector (node a, session A1), ticked every 25 ms and fed scripted heartbeats. */
class Bench {
  readonly #membership = createMembership(CONFIG, { bootId: "boot-a", session: "A1" }, 0);
  readonly #sequences = new Map<string, number>();
  nowMs = 0;
  readonly effects: { atMs: number; effect: MembershipEffect }[] = [];

  feed(input: MembershipInput): readonly MembershipEffect[] {
    const effects = this.#membership.step(input);
    this.effects.push(...effects.map((effect) => ({ atMs: this.nowMs, effect })));
    return effects;
  }

  get nextTickMs(): number {
    return this.#membership.nextTickMs;
  }

  until(atMs: number): void {
    for (; this.nowMs < atMs; this.nowMs += TICK_MS) this.feed({ kind: "tick", nowMs: this.nowMs });
  }

  beat(from: string, options: Partial<Beat> = {}): Beat {
    const session = options.session ?? `${from.toUpperCase()}1`;
    const sequence = options.sequence ?? (this.#sequences.get(session) ?? 0) + 1;
    this.#sequences.set(session, sequence);
    const others = CONFIG.voters.filter((voter) => voter !== from);
    return {
      clusterId: "t",
      from,
      bootId: `boot-${from}`,
      session,
      sequence,
      link: LINKS.u,
      echoes: { a: "A1" },
      hears: others,
      suspects: [],
      suspectedLives: {},
      progress: { policyEngineAgeMs: null, executorAgeMs: null },
      state: "up",
      ...options,
    };
  }

  receive(beat: Beat, link: string = beat.link): readonly MembershipEffect[] {
    return this.feed({ kind: "beat", nowMs: this.nowMs, link, beat });
  }

  report(): MembershipReport {
    return this.#membership.report(this.nowMs);
  }

  sent(): readonly Beat[] {
    return this.effects.flatMap(({ effect }) => (effect.kind === "sendBeat" ? [effect.beat] : []));
  }

  reports(): readonly MembershipReport[] {
    return this.effects.flatMap(({ effect }) => (effect.kind === "report" ? [effect.report] : []));
  }
}

/**
 * Summarizes a report: `b+` mutual, `b~` reachable but not mutual, `b.` pending, `b<` leaving,
 * `b!ace` suspected by a, c and e, `b!!` suspected by a majority, `Q` quorum.
 */
function summary({ peers, connectedQuorum }: MembershipReport): string {
  const words = peers.map(({ node, state, mutual, suspectedBy, majoritySuspects }) => {
    const mark = { pending: ".", leaving: "<", suspected: "", alive: mutual ? "+" : "~" }[state];
    return `${node}${mark}${suspectedBy.length > 0 ? `${majoritySuspects ? "!!" : "!"}${suspectedBy.join("")}` : ""}`;
  });
  return [...words, ...(connectedQuorum ? ["Q"] : [])].join(" ");
}

/**
 * Runs a script and returns its summaries. Script words:
 * - `@300` ticks until 300 ms; `pause:3000` lets time pass without ticks
 * - `bcd` delivers a heartbeat from each of these nodes
 * - `?` takes a summary; `seed:bc` seeds the expected members
 *
 * Modifiers after the senders:
 * - `=B2` session, `#7` sequence, `/n` over NATS, `%` another boot id, `o` another cluster
 * - `-cd` suspects c and d; `-cd%` in their next boot; `-cd?` without boot ids
 * - `^` does not receive a; `x` does not echo a's session; `<` leaving; `v` daemon-down
 */
function trace(script: string): string {
  const bench = new Bench();
  const seen: string[] = [];
  for (const word of script.split(" ").filter((each) => each !== "")) {
    if (word === "?") seen.push(summary(bench.report()));
    else if (word.startsWith("@")) bench.until(Number(word.slice(1)));
    else if (word.startsWith("pause:")) bench.nowMs += Number(word.slice(6));
    else if (word.startsWith("seed:"))
      bench.feed({ kind: "seed", nowMs: bench.nowMs, members: word.slice(5).split("") });
    else receiveAll(bench, word);
  }
  return seen.join(" | ");
}

function receiveAll(bench: Bench, word: string): void {
  const [, senders = "", rest = ""] = /^([b-ez]+)(.*)$/.exec(word) ?? [];
  const option = (pattern: RegExp): string | undefined => pattern.exec(rest)?.[1];
  const session = option(/=([A-Z]\d)/);
  const sequence = option(/#(\d+)/);
  const suspects = option(/-([a-e]+)/)?.split("") ?? [];
  const life = option(/-[a-e]+([%?])/);
  const lives = suspects.map((node) => [node, `boot-${node}${life === "%" ? "-2" : ""}`]);
  const suspectedLives = life === "?" ? {} : Object.fromEntries(lives);
  for (const from of senders) {
    bench.receive(
      bench.beat(from, {
        ...(session === undefined ? {} : { session }),
        ...(sequence === undefined ? {} : { sequence: Number(sequence) }),
        suspects,
        suspectedLives,
        hears: CONFIG.voters.filter(
          (voter) =>
            voter !== from && !suspects.includes(voter) && !(rest.includes("^") && voter === "a"),
        ),
        link: rest.includes("/n") ? LINKS.n : LINKS.u,
        ...(rest.replace(/-[a-e]+%/, "").includes("%") ? { bootId: `boot-${from}-2` } : {}),
        ...(rest.includes("o") ? { clusterId: "other" } : {}),
        ...(rest.includes("x") ? { echoes: { a: "A0" } } : {}),
        state: rest.includes("<") ? "leaving" : rest.includes("v") ? "daemon-down" : "up",
      }),
    );
  }
}

test.each([
  { name: "a peer that was never seen is not suspected", script: "@5000 ?", want: "b. c. d. e." },
  {
    name: "reachable peers are mutual, and three of five make quorum",
    script: "@100 b ? c ?",
    want: "b+ c. d. e. | b+ c+ d. e. Q",
  },
  {
    name: "suspected after the dead time, at the tick",
    script: "@100 bcde @600 cde @700 ? @725 ?",
    want: "b+ c+ d+ e+ Q | b!a c+ d+ e+ Q",
  },
  {
    name: "one link is enough to be alive",
    script: "@100 b b/n @600 b/n @1100 b/n @1600 ?",
    want: "b+ c. d. e.",
  },
  {
    name: "a majority of voters suspects",
    script: "@100 bcde @650 cde-b @725 ?",
    want: "b!!acde c+ d+ e+ Q",
  },
  {
    name: "a minority's suspicion is not a majority's",
    script: "@100 bcde @650 de c-b @725 ?",
    want: "b!ac c+ d+ e+ Q",
  },
  {
    name: "a majority may suspect a peer that we receive",
    script: "@100 b cde-b ?",
    want: "b+!!cde c+ d+ e+ Q",
  },
  {
    name: "a suspected node's suspicions do not count",
    script: "@100 bcde c-b @600 bde @750 ?",
    want: "b+ c!a d+ e+ Q",
  },
  {
    name: "the latest heartbeat counts, on whichever link",
    script: "@100 bcd c-b/n#5 ? c#4 ? c#6 ?",
    want: "b+!c c+ d+ e. Q | b+!c c+ d+ e. Q | b+ c+ d+ e. Q",
  },
  {
    name: "two of five die at once: two other suspicions make a majority",
    script: "@100 bcde @600 bc @700 ? @725 ? bc-de ?",
    want: "b+ c+ d+ e+ Q | b+ c+ d!a e!a Q | b+ c+ d!!abc e!!abc Q",
  },
  {
    name: "a heartbeat ends suspicion",
    script: "@100 b @1000 ? b ?",
    want: "b!a c. d. e. | b+ c. d. e.",
  },
  {
    name: "seeded peers are suspected when they stay silent",
    script: "@100 d seed:abc @600 d @700 ? @725 ? b ?",
    want: "b. c. d+ e. | b!a c!a d+ e. | b+ c!a d+ e. Q",
  },
  {
    name: "seeded peers are not suspected while our own links may still be opening",
    script: "seed:bc @4975 ? d @5550 d ? @5600 ?",
    want: "b. c. d. e. | b. c. d+ e. | b!a c!a d+ e.",
  },
  {
    name: "seeded peers are suspected after five seconds without any heartbeat",
    script: "seed:bc @5600 ? @5625 ?",
    want: "b. c. d. e. | b!a c!a d. e.",
  },
  {
    name: "a repeated seed does not restart the silence timer",
    script: "@100 d seed:b @400 d seed:b @725 ?",
    want: "b!a c. d+ e.",
  },
  {
    name: "a leaving peer is alive until it falls silent",
    script: "@100 b b< ? @725 ?",
    want: "b< c. d. e. | b!a c. d. e.",
  },
  {
    name: "one-way link: heartbeats that do not echo our session are ignored",
    script: "@100 bx @300 d bx ? seed:b bx @800 d bx @950 bx ?",
    want: "b. c. d+ e. | b!a c. d+ e.",
  },
  {
    name: "one-way link: a peer that lost us is alive but adds nothing to quorum",
    script: "@100 bc ? b^-a ? ",
    want: "b+ c+ d. e. Q | b~ c+ d. e.",
  },
  {
    name: "another cluster and an unknown peer do not count",
    script: "@100 bo z ?",
    want: "b. c. d. e.",
  },
])("$name", ({ script, want }) => expect(trace(script)).toBe(want));

test.each([
  {
    name: "a suspicion of the previous boot does not apply to the new one",
    script: "@100 bcde @725 cde-b ? b=B2% ? @800 cde-b ?",
    want: "b!!acde c+ d+ e+ Q | b+ c+ d+ e+ Q | b+ c+ d+ e+ Q",
  },
  {
    name: "a suspicion of the new boot counts at once",
    script: "@100 bcde @700 cde-b b=B2% @750 cde-b% ?",
    want: "b+!!cde c+ d+ e+ Q",
  },
  {
    name: "a node that dies right after its first heartbeats is suspected as fast as any other",
    script: "@100 cde-b? b @600 cde-b? ? @700 cde-b? @725 cde-b ?",
    want: "b+ c+ d+ e+ Q | b!!acde c+ d+ e+ Q",
  },
  {
    name: "a suspicion without a boot id counts after the dead time and a few intervals",
    script: "@100 b cde-b? @600 b cde-b? @1000 b cde-b? ? @1050 ?",
    want: "b+ c+ d+ e+ Q | b+!!cde c+ d+ e+ Q",
  },
  {
    name: "a process restart is not a new boot",
    script: "@100 bcde @1050 cde-b ? b=B2 ?",
    want: "b!!acde c+ d+ e+ Q | b+!!cde c+ d+ e+ Q",
  },
  {
    name: "a local pause does not count towards that wait",
    script: "@100 bcde cde-b? @125 pause:3000 @3225 ? bcde @3300 ?",
    want: "b+ c+ d+ e+ Q | b+ c+ d+ e+ Q",
  },
])("reboots: $name", ({ script, want }) => expect(trace(script)).toBe(want));

test.each([
  {
    name: "the same packet again does not count",
    script: "@100 b#5 @600 b#5 @725 ?",
    want: "b!a c. d. e.",
  },
  {
    name: "an older one does not count, on the other link it does once",
    script: "@100 b#5 @600 b#4 @650 b#5/n @725 ? @1200 b#5/n @1275 ?",
    want: "b+ c. d. e. | b!a c. d. e.",
  },
  {
    name: "a new session is accepted when it echoes us, with any sequence",
    script: "@100 b#50 @600 b=B2#1 @725 ?",
    want: "b+ c. d. e.",
  },
  {
    name: "an earlier session never comes back",
    script: "@100 b#5 b=B2 @600 b#99 @725 ?",
    want: "b!a c. d. e.",
  },
  {
    name: "a session that was only echoed and then replaced is also retired",
    script: "@100 b=B0x b=B1 @600 b=B0#9 @725 ?",
    want: "b!a c. d. e.",
  },
  {
    name: "two processes of one name: the newer one counts",
    script: "@100 b b=B2 b @600 b ? @725 ?",
    want: "b+ c. d. e. | b!a c. d. e.",
  },
])("replay: $name", ({ script, want }) => expect(trace(script)).toBe(want));

test.each([
  {
    name: "keeps a node from being suspected",
    script: "@100 b @600 bv=P1 @1100 bv=P1 @1675 ? @1725 ?",
    want: "b+ c. d. e. | b!a c. d. e.",
  },
  {
    name: "for five seconds at most",
    script:
      `@100 b ${Array.from({ length: 60 }, (_, i) => `@${200 + i * 100} bv=P1`).join(" ")}`.replace(
        "@5100 ",
        "@5075 ? @5125 ? ",
      ),
    want: "b+ c. d. e. | b!a c. d. e.",
  },
  {
    name: "does not revive a suspected node",
    script: "@100 b @725 bv=P1 ?",
    want: "b!a c. d. e.",
  },
  {
    name: "is ignored for a never-seen node or another boot id",
    script: "@100 bv=P1 ? b @600 bv%=P2 @725 ?",
    want: "b. c. d. e. | b!a c. d. e.",
  },
  { name: "must echo us", script: "@100 b @600 bvx=P1 @725 ?", want: "b!a c. d. e." },
  {
    name: "counts each packet once, even in a later outage",
    script: "@100 b @200 bv=P1#1 @300 b @700 bv=P1#1 @925 ?",
    want: "b!a c. d. e.",
  },
  {
    name: "the node's earlier suspicions stop counting",
    script: "@100 b c-b @600 bcv=P1 @725 ?",
    want: "b+ c+ d. e. Q",
  },
  {
    name: "the restarted process is accepted at once",
    script: "@100 b @600 bv=P1 @800 b=B2 @1375 ?",
    want: "b+ c. d. e.",
  },
])("daemon-down: $name", ({ script, want }) => expect(trace(script)).toBe(want));

test.each([
  {
    name: "3 s stopped, heartbeats arrive 100 ms after the wake-up",
    script: "@100 bcde @125 pause:3000 @3225 ? bcde @3800 ?",
    want: "b+ c+ d+ e+ Q | b+ c+ d+ e+ Q",
  },
  {
    name: "a minute stopped",
    script: "@100 bcde @125 pause:60000 @60225 ? bcde @60800 ?",
    want: "b+ c+ d+ e+ Q | b+ c+ d+ e+ Q",
  },
  {
    name: "a peer that died meanwhile is suspected at most one dead time late",
    script: "@100 bcde @125 pause:3000 @3225 cde @3750 cde @4200 cde ? @4350 ?",
    want: "b!a c+ d+ e+ Q | b!a c+ d+ e+ Q",
  },
  {
    name: "the grace period decays while ticks are on time",
    script: "@100 b @125 pause:3000 @3225 b @5000 b @5600 ? @5625 ?",
    want: "b+ c. d. e. | b!a c. d. e.",
  },
  {
    name: "a suspicion buffered during the pause does not count",
    script: "@100 bcde @125 pause:3000 cde-b ? @3150 cde-b ?",
    want: "b+ c+ d+ e+ Q | b+ c+ d+ e+ Q",
  },
  {
    name: "a suspicion from before the pause does not count",
    script: "@100 bcde cde-b @125 pause:3000 @3225 ?",
    want: "b+ c+ d+ e+ Q",
  },
  {
    name: "suspicions count again one heartbeat interval after the wake-up",
    script: "@100 bcde @125 pause:3000 cde-b @3225 cde-b ?",
    want: "b+!!cde c+ d+ e+ Q",
  },
])("paused process: $name", ({ script, want }) => expect(trace(script)).toBe(want));

test("after a pause, a suspicion that is repeated unchanged is reported at once", () => {
  const bench = new Bench();
  const accuse = () => {
    for (const from of ["c", "d", "e"])
      bench.receive(bench.beat(from, { suspects: ["b"], suspectedLives: { b: "boot-b" } }));
    return bench.reports().at(-1)?.peers[0]?.majoritySuspects;
  };
  bench.until(100);
  for (const from of ["b", "c", "d", "e"]) bench.receive(bench.beat(from));
  bench.nowMs += 3_000;
  expect(accuse()).toBe(false);
  bench.until(bench.nowMs + 125);
  expect(accuse()).toBe(true);
});

test("a process that stalls before every tick still accepts the others' suspicions eventually", () => {
  const bench = new Bench();
  let gaps = 0;
  const learns = () => {
    bench.nowMs += 1_000;
    for (const from of ["b", "c", "d", "e"])
      bench.receive(
        bench.beat(from, from === "b" ? {} : { suspects: ["b"], suspectedLives: { b: "boot-b" } }),
      );
    bench.feed({ kind: "tick", nowMs: bench.nowMs });
    return bench.report().peers[0]?.majoritySuspects;
  };
  bench.until(25);
  while (learns() === false && gaps < 100) gaps += 1;
  expect(gaps).toBe(8);
});

test("a process that is late at every tick still detects a dead peer within twice the dead time", () => {
  const bench = new Bench();
  bench.receive(bench.beat("b"));
  let atMs = 0;
  while (bench.report().peers[0]?.state === "alive" && atMs < 10_000)
    bench.feed({ kind: "tick", nowMs: (bench.nowMs = atMs += 60) });
  expect(atMs).toBeGreaterThan(600);
  expect(atMs).toBeLessThanOrEqual(1_260);
});

test("ticks once per heartbeat interval, and faster only while a heartbeat is missing", () => {
  const bench = new Bench();
  /** Returns the delay from each tick to the next. */
  const run = (forMs: number, senders: string): number[] => {
    const pauses: number[] = [];
    for (const endMs = bench.nowMs + forMs; bench.nowMs < endMs; bench.nowMs = bench.nextTickMs) {
      for (const from of senders) bench.receive(bench.beat(from));
      bench.feed({ kind: "tick", nowMs: bench.nowMs });
      pauses.push(bench.nextTickMs - bench.nowMs);
    }
    return pauses;
  };
  run(1_000, "bcde");
  expect(new Set(run(1_000, "bcde"))).toEqual(new Set([100]));
  const suspecting = run(1_000, "cde");
  expect(suspecting.filter((pauseMs) => pauseMs === TICK_MS).length).toBeGreaterThan(10);
  expect(suspecting.at(-1)).toBe(100); // b is already suspected, so no fast ticks are needed
});

test("sends the same heartbeat to every peer, on every link, once per interval", () => {
  const bench = new Bench();
  bench.until(1_000);
  const sent = bench.effects.flatMap(({ atMs, effect }) =>
    effect.kind === "sendBeat" ? [{ atMs, ...effect }] : [],
  );
  const roundTimes = [...new Set(sent.map(({ atMs }) => atMs))];
  expect(roundTimes).toEqual([0, 100, 200, 300, 400, 500, 600, 700, 800, 900]);
  for (const roundTime of roundTimes) {
    const round = sent.filter(({ atMs }) => atMs === roundTime);
    expect(round.map(({ to, link }) => `${to}/${link}`)).toEqual([
      "b/udp:lan",
      "c/udp:lan",
      "d/udp:lan",
      "e/udp:lan",
      "b/nats",
      "c/nats",
      "d/nats",
      "e/nats",
    ]);
    expect(new Set(round.map(({ beat }) => beat)).size).toBe(2);
  }
  expect(bench.sent().map(({ sequence }) => sequence)).toEqual(
    bench.sent().map((_, index) => Math.floor(index / 8) + 1),
  );
});

test("sends at once on first contact, a reachable peer, a new suspicion and a leave", () => {
  const bench = new Bench();
  bench.until(110);
  const said = (effects: readonly MembershipEffect[]): Partial<Beat> | null => {
    const [first] = effects.filter((effect) => effect.kind === "sendBeat");
    return first === undefined
      ? null
      : {
          echoes: first.beat.echoes,
          hears: first.beat.hears,
          suspects: first.beat.suspects,
          state: first.beat.state,
        };
  };
  expect(said(bench.receive(bench.beat("b", { echoes: {} })))).toEqual({
    echoes: { b: "B1" },
    hears: [],
    suspects: [],
    state: "up",
  });
  expect(said(bench.receive(bench.beat("b", { echoes: {} })))).toBeNull();
  expect(said(bench.receive(bench.beat("b")))).toEqual({
    echoes: { b: "B1" },
    hears: ["b"],
    suspects: [],
    state: "up",
  });
  expect(said(bench.receive(bench.beat("b")))).toBeNull();
  bench.until(725);
  bench.nowMs = 730;
  expect(said(bench.feed({ kind: "tick", nowMs: 730 }))).toEqual({
    echoes: { b: "B1" },
    hears: [],
    suspects: ["b"],
    state: "up",
  });
  expect(said(bench.feed({ kind: "leave", nowMs: 740 }))).toEqual({
    echoes: { b: "B1" },
    hears: [],
    suspects: ["b"],
    state: "leaving",
  });
});

test("waits up to 15 s for an announced restart, or until the new process sends a heartbeat", () => {
  const suspectedAt = (next: number | null): number => {
    const bench = new Bench();
    bench.until(100);
    bench.receive(bench.beat("b", { pauseMs: 60_000, sequence: 9 }));
    bench.receive(bench.beat("b", { link: LINKS.n, sequence: 8 })); // arrives out of order
    while (bench.report().peers[0]?.state === "alive" && bench.nowMs < 19_000) {
      if (bench.nowMs === next) bench.receive(bench.beat("b", { session: "B2" }));
      bench.until(bench.nowMs + TICK_MS);
    }
    return bench.nowMs - TICK_MS;
  };
  expect([suspectedAt(null), suspectedAt(2_000)]).toEqual([15_100, 2_600]);

  const own = new Bench();
  own.until(100);
  own.feed({ kind: "pause", nowMs: 100 });
  expect(
    own
      .sent()
      .map(({ pauseMs }) => pauseMs)
      .slice(-9),
  ).toEqual([undefined, ...Array<number>(8).fill(15_000)]);
});

test("answers a restarted peer at once, even if its old session was just active", () => {
  const bench = new Bench();
  bench.until(125);
  bench.receive(bench.beat("b"));
  const echoes = (effects: readonly MembershipEffect[]): unknown =>
    effects.find((effect) => effect.kind === "sendBeat")?.beat.echoes;
  expect(echoes(bench.receive(bench.beat("b", { session: "B2", echoes: {} })))).toEqual({
    b: "B1",
  });
  expect(echoes(bench.receive(bench.beat("b", { session: "B2" })))).toEqual({ b: "B2" });
});

test("does not catch up on heartbeats missed during a pause", () => {
  const bench = new Bench();
  bench.until(125);
  bench.nowMs += 3_000;
  const before = bench.sent().length;
  bench.until(3_525);
  expect((bench.sent().length - before) / 8).toBe(4);
});

test("replayed sessions without an echo neither displace the live session nor trigger unbounded replies", () => {
  const bench = new Bench();
  bench.until(100);
  bench.receive(bench.beat("b"));
  const before = bench.sent().length;
  for (let n = 0; n < 1_000; n += 1)
    bench.receive(bench.beat("b", { session: `R${n}`, echoes: {} }));
  expect((bench.sent().length - before) / 8).toBeLessThanOrEqual(8);
  bench.until(200);
  expect(bench.sent().at(-1)?.echoes).toEqual({ b: "B1" });
  // Session B1 has gone silent, so a heartbeat from an unknown session may mean that b restarted.
  bench.until(325);
  bench.receive(bench.beat("b", { session: "B2", echoes: {} }));
  expect(bench.sent().at(-1)?.echoes).toEqual({ b: "B2" });
});

test("reports only once its view is reliable, then on each change and at least every second", () => {
  const alone = new Bench();
  alone.until(9_000);
  const times = alone.effects
    .filter(({ effect }) => effect.kind === "report")
    .map(({ atMs }) => atMs);
  expect(times[0], "a lack of quorum is not reported before the links had time to open").toBe(
    5_000,
  );
  for (const [index, atMs] of times.entries())
    expect(atMs - (times[index - 1] ?? 5_000)).toBeLessThanOrEqual(1_000);

  const most = new Bench();
  for (const atMs of [100, 500]) {
    most.until(atMs);
    for (const peer of "bc") most.receive(most.beat(peer));
  }
  most.until(700);
  expect(
    most.effects.find(({ effect }) => effect.kind === "report")?.atMs,
    "quorum is reported after the dead time",
  ).toBe(600);

  const bench = new Bench();
  bench.until(50);
  for (const peer of "bcd") bench.receive(bench.beat(peer));
  expect(bench.reports()).toEqual([]);
  bench.receive(bench.beat("e"));
  expect(bench.reports().map(summary)).toEqual(["b+ c+ d+ e+ Q"]);
  bench.receive(bench.beat("e"));
  bench.receive(bench.beat("e", { progress: { policyEngineAgeMs: null, executorAgeMs: 40 } }));
  bench.receive(bench.beat("e", { progress: { policyEngineAgeMs: null, executorAgeMs: 140 } }));
  bench.receive(
    bench.beat("e", {
      session: "E2",
      bootId: "boot-e-2",
      suspects: ["b"],
      suspectedLives: { b: "boot-b" },
    }),
  );
  expect(
    bench
      .reports()
      .slice(1)
      .map(
        (report) =>
          `${report.peers[3]?.bootId} ${report.peers[3]?.progress?.executorAgeMs} ${report.peers[0]?.suspectedBy.join()}`,
      ),
  ).toEqual(["boot-e 40 ", "boot-e-2 null e"]);
  expect(bench.reports().map(({ sequence }) => sequence)).toEqual([1, 2, 3]);
});

test("reports which nodes receive each peer", () => {
  const bench = new Bench();
  const listeners = (): string[] =>
    bench.report().peers.map(({ node, heardBy }) => `${node}:${heardBy?.join("")}`);
  for (const [peer, hears] of [
    ["b", "ac"],
    ["c", "ae"],
    ["d", ""],
  ] as const) {
    bench.receive(bench.beat(peer, { hears: hears.split("") }));
  }
  expect(listeners()).toEqual(["b:a", "c:ab", "d:a", "e:c"]);
  bench.until(2_000);
  expect(listeners(), "a silent node's view is outdated").toEqual(["b:", "c:", "d:", "e:"]);
});

test("reports each link separately", () => {
  const bench = new Bench();
  bench.until(100);
  for (const peer of "bcde") bench.receive(bench.beat(peer));
  bench.receive(bench.beat("b", { link: LINKS.n }));
  bench.until(500);
  bench.receive(bench.beat("b"));
  // The heartbeat arrives on NATS, but its `link` field names a UDP link.
  bench.receive(bench.beat("b", { link: "udp:lan" }), "nats");
  bench.until(800);
  expect(bench.report().peers[0]?.links).toMatchObject([
    { link: "udp:lan", silentMs: 300, up: true },
    { link: "nats", silentMs: 700, up: false },
  ]);
  expect(bench.reports().at(-1)?.peers[0]?.links[1]?.up).toBe(false);
  bench.receive(bench.beat("b", { link: LINKS.n }));
  expect(bench.reports().at(-1)?.peers[0]?.links[1]).toMatchObject({
    link: "nats",
    silentMs: 0,
    up: true,
  });
});

test("heartbeats carry the progress ages of local services", () => {
  const bench = new Bench();
  bench.until(150);
  bench.feed({ kind: "progress", nowMs: 150, part: "executor" });
  bench.until(225);
  expect(bench.sent().at(-1)?.progress).toEqual({ policyEngineAgeMs: null, executorAgeMs: 50 });
  bench.feed({ kind: "partEnded", nowMs: 230, part: "executor" });
  bench.until(500);
  expect(bench.sent().at(-1)?.progress, "an exited service is absent, not hung").toEqual({
    policyEngineAgeMs: null,
    executorAgeMs: null,
  });
});

test("builds a daemon-down heartbeat from the last report", () => {
  const bench = new Bench();
  bench.until(100);
  bench.receive(bench.beat("b"));
  const beat = daemonDownBeat({
    clusterId: "t",
    report: bench.report(),
    link: "nats",
    session: "P1",
    sequence: 1,
    progress: { policyEngineAgeMs: 0, executorAgeMs: null },
  });
  expect(beat).toMatchObject({
    from: "a",
    bootId: "boot-a",
    session: "P1",
    echoes: { b: "B1" },
    hears: [],
    suspects: [],
    state: "daemon-down",
  });
});

test("counts a suspect that is listed twice only once", () => {
  const bench = new Bench();
  for (const from of "bcde") bench.receive(bench.beat(from));
  const suspectedLives = { c: "boot-c" };
  bench.receive(bench.beat("b", { hears: ["a", "d", "e"], suspects: ["c", "c"], suspectedLives }));
  const about = bench.report().peers.find(({ node }) => node === "c");
  expect(about).toMatchObject({ suspectedBy: ["b"], majoritySuspects: false });
});

test("suspicions in a heartbeat that also suspects this node do not count: it may be stale", () => {
  const bench = new Bench();
  for (const from of "bcde") bench.receive(bench.beat(from));
  bench.until(100);
  const stale = { hears: [], suspects: ["a", "e"], suspectedLives: { e: "boot-e" } };
  for (const from of "bcd") bench.receive(bench.beat(from, stale));
  expect(summary(bench.report())).toBe("b~ c~ d~ e+");
  const fresh = { hears: ["a"], suspects: ["e"], suspectedLives: { e: "boot-e" } };
  for (const from of "bcd") bench.receive(bench.beat(from, fresh));
  expect(summary(bench.report())).toBe("b+ c+ d+ e+!!bcd Q");
});

test("suspicions do not count if their sender excuses this node after an outage", () => {
  const bench = new Bench();
  for (const from of "bcde") bench.receive(bench.beat(from));
  bench.until(100);
  const stale = { hears: [], suspects: ["e"], suspectedLives: { e: "boot-e" } };
  for (const from of "bcd") bench.receive(bench.beat(from, stale));
  expect(summary(bench.report())).toBe("b~ c~ d~ e+");
});

test("suspicions do not count while their sender may have restarted", () => {
  const bench = new Bench();
  for (const from of "bcde") bench.receive(bench.beat(from));
  bench.until(100);
  const accusing = { suspects: ["e"], suspectedLives: { e: "boot-e" } };
  const accusers = () => bench.reports().at(-1).peers.at(-1).suspectedBy;
  for (const from of "bcd") bench.receive(bench.beat(from, accusing));
  expect(accusers()).toEqual(["b", "c", "d"]);
  bench.receive(bench.beat("b", { session: "B2", echoes: {} }));
  expect(accusers()).toEqual(["c", "d"]);
  // That was a replay: the known session continues
  bench.receive(bench.beat("b", accusing));
  expect(accusers()).toEqual(["b", "c", "d"]);
});

test("a pause of the whole machine does not make its executor look hung", () => {
  const bench = new Bench();
  bench.until(100);
  bench.feed({ kind: "progress", part: "executor", nowMs: bench.nowMs });
  bench.nowMs += 8_000;
  bench.until(8_200);
  expect(bench.sent().at(-1)!.progress.executorAgeMs).toBeLessThan(500);
});

test("heartbeats carry a daemon's disk wait for as long as the daemon reports it", () => {
  const bench = new Bench();
  bench.feed({ kind: "progress", part: "executor", diskWaitMs: 4_000, nowMs: 0 });
  bench.until(200);
  expect(bench.sent().at(-1)!.progress.diskWaitMs).toBe(4_000);
  expect(bench.report().diskWaitMs).toBe(4_000);
  bench.until(3_300);
  expect(bench.sent().at(-1)!.progress.diskWaitMs).toBeUndefined();
});

test("after being isolated, a node gives the peers it lost another dead time", () => {
  const bench = new Bench();
  const hear = (senders: string, untilMs: number): void => {
    for (; bench.nowMs < untilMs; bench.until(bench.nowMs + 100))
      for (const from of senders) bench.receive(bench.beat(from));
  };
  hear("bcde", 200);
  hear("bcd", 1_000);
  bench.until(3_000);
  hear("bc", 3_500);
  expect(bench.sent().at(-1)!.suspects).toEqual(["e"]);
  hear("bc", 3_800);
  expect(bench.sent().at(-1)!.suspects).toEqual(["d", "e"]);
});

test("an isolated node does not accuse the peer whose dead time expires first", () => {
  const bench = new Bench();
  for (const from of "bcde") bench.receive(bench.beat(from));
  for (bench.until(100); bench.nowMs < 1_000; bench.until(bench.nowMs + 100))
    for (const from of "bcd") bench.receive(bench.beat(from));
  for (const from of "bc") bench.receive(bench.beat(from));
  bench.until(1_550);
  expect(bench.sent().at(-1)).toMatchObject({ hears: ["b", "c"], suspects: ["e"] });
});

test("a process that started during an outage gives the other members another dead time", () => {
  const bench = new Bench();
  const hear = (untilMs: number): void => {
    for (; bench.nowMs < untilMs; bench.until(bench.nowMs + 100)) bench.receive(bench.beat("b"));
  };
  bench.feed({ kind: "seed", members: ["b", "c", "d"], nowMs: 0 });
  bench.until(7_000);
  hear(7_500);
  expect(bench.sent().at(-1)!.suspects).toEqual([]);
  hear(7_800);
  expect(bench.sent().at(-1)!.suspects).toEqual(["c", "d"]);
});

test("a peer that sent proxy heartbeats until an outage gets another dead time too", () => {
  const bench = new Bench();
  const hear = (untilMs: number, fromC: Partial<Beat> | null): void => {
    for (; bench.nowMs < untilMs; bench.until(bench.nowMs + 100)) {
      bench.receive(bench.beat("b"));
      if (fromC !== null) bench.receive(bench.beat("c", fromC));
    }
  };
  hear(500, {});
  hear(2_000, { state: "daemon-down", link: LINKS.n });
  bench.until(4_000);
  hear(4_500, null);
  expect(bench.sent().at(-1)!.suspects).toEqual([]);
  hear(4_800, null);
  expect(bench.sent().at(-1)!.suspects).toEqual(["c"]);
});

test("a member that was first expected just before an outage gets another dead time too", () => {
  const bench = new Bench();
  const hear = (senders: string, untilMs: number): void => {
    for (; bench.nowMs < untilMs; bench.until(bench.nowMs + 100))
      for (const from of senders) bench.receive(bench.beat(from));
  };
  hear("bcd", 1_000);
  bench.feed({ kind: "seed", members: ["b", "c", "d", "e"], nowMs: bench.nowMs });
  bench.until(3_000);
  hear("bcd", 3_500);
  expect(bench.sent().at(-1)!.suspects).toEqual([]);
  hear("bcd", 3_800);
  expect(bench.sent().at(-1)!.suspects).toEqual(["e"]);
});
