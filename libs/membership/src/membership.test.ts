import { expect, test } from "vitest";
import { daemonDownBeat } from "./daemon-down.ts";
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

/** One detector (node a, session A1) with a tick each 25 ms, and beats made by hand. */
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
 * `b+` mutual, `b~` heard but not mutual, `b.` pending, `b<` leaving, `b!` suspected by us, `b!ace`
 * with those who suspect it, `b!!` by a majority; Q quorum.
 */
function summary({ peers, connectedQuorum }: MembershipReport): string {
  const words = peers.map(({ node, state, mutual, suspectedBy, majoritySuspects }) => {
    const mark = { pending: ".", leaving: "<", suspected: "", alive: mutual ? "+" : "~" }[state];
    return `${node}${mark}${suspectedBy.length > 0 ? `${majoritySuspects ? "!!" : "!"}${suspectedBy.join("")}` : ""}`;
  });
  return [...words, ...(connectedQuorum ? ["Q"] : [])].join(" ");
}

/**
 * Words of a script: `@300` time goes on, with ticks; `bcd` a beat of each; `?` a summary;
 * `seed:bc`; `pause:3000` no ticks for so long. After a sender: `=B2` session, `#7` sequence, `/n`
 * by NATS, `-cd` suspects c and d, `-cd%` both after another boot, `-cd?` and does not say in which
 * life, `^` does not hear a, `x` does not echo a, `<` leaving, `v` daemon-down, `%` another boot,
 * `o` another cluster.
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
  { name: "nobody is suspected who was never heard", script: "@5000 ?", want: "b. c. d. e." },
  {
    name: "heard peers are mutual, three of five are quorum",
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
  { name: "a minority does not", script: "@100 bcde @650 de c-b @725 ?", want: "b!ac c+ d+ e+ Q" },
  {
    name: "a majority may suspect whom we hear",
    script: "@100 b cde-b ?",
    want: "b+!!cde c+ d+ e+ Q",
  },
  {
    name: "who is suspected itself does not count",
    script: "@100 bcde c-b @600 bde @750 ?",
    want: "b+ c!a d+ e+ Q",
  },
  {
    name: "the latest beat counts, by whatever link it came",
    script: "@100 bcd c-b/n#5 ? c#4 ? c#6 ?",
    want: "b+!c c+ d+ e. Q | b+!c c+ d+ e. Q | b+ c+ d+ e. Q",
  },
  {
    name: "two of five die at once: the word of two others makes a majority",
    script: "@100 bcde @600 bc @700 ? @725 ? bc-de ?",
    want: "b+ c+ d+ e+ Q | b+ c+ d!a e!a Q | b+ c+ d!!abc e!!abc Q",
  },
  {
    name: "a beat ends suspicion",
    script: "@100 b @1000 ? b ?",
    want: "b!a c. d. e. | b+ c. d. e.",
  },
  {
    name: "seeded peers are suspected when they stay silent",
    script: "@100 d seed:abc @600 d @700 ? @725 ? b ?",
    want: "b. c. d+ e. | b!a c!a d+ e. | b+ c!a d+ e. Q",
  },
  {
    name: "nobody is missed by a process that hears nobody yet: its own links may not be open",
    script: "seed:bc @4975 ? d @5550 d ? @5600 ?",
    want: "b. c. d. e. | b. c. d+ e. | b!a c!a d+ e.",
  },
  {
    name: "but after five seconds they are",
    script: "seed:bc @5600 ? @5625 ?",
    want: "b. c. d. e. | b!a c!a d. e.",
  },
  {
    name: "a seed repeated does not begin the silence again",
    script: "@100 d seed:b @400 d seed:b @725 ?",
    want: "b!a c. d+ e.",
  },
  {
    name: "leaving is alive, and silence after it is silence",
    script: "@100 b b< ? @725 ?",
    want: "b< c. d. e. | b!a c. d. e.",
  },
  {
    name: "one way: it does not hear our session: its beats do not count",
    script: "@100 bx @300 d bx ? seed:b bx @800 d bx @950 bx ?",
    want: "b. c. d+ e. | b!a c. d+ e.",
  },
  {
    name: "one way: it lost us: alive, not mutual, no quorum from it",
    script: "@100 bc ? b^-a ? ",
    want: "b+ c+ d. e. Q | b~ c+ d. e.",
  },
  {
    name: "another cluster and a stranger are nothing",
    script: "@100 bo z ?",
    want: "b. c. d. e.",
  },
])("$name", ({ script, want }) => expect(trace(script)).toBe(want));

test.each([
  {
    name: "a suspicion of the life before is not one of the new life",
    script: "@100 bcde @725 cde-b ? b=B2% ? @800 cde-b ?",
    want: "b!!acde c+ d+ e+ Q | b+ c+ d+ e+ Q | b+ c+ d+ e+ Q",
  },
  {
    name: "one of the new life counts at once",
    script: "@100 bcde @700 cde-b b=B2% @750 cde-b% ?",
    want: "b+!!cde c+ d+ e+ Q",
  },
  {
    name: "who dies right after its first beats is suspected as fast as any other",
    script: "@100 cde-b? b @600 cde-b? ? @700 cde-b? @725 cde-b ?",
    want: "b+ c+ d+ e+ Q | b!!acde c+ d+ e+ Q",
  },
  {
    name: "who does not hear the new life within the dead time and some beats suspects it",
    script: "@100 b cde-b? @600 b cde-b? @1000 b cde-b? ? @1050 ?",
    want: "b+ c+ d+ e+ Q | b+!!cde c+ d+ e+ Q",
  },
  {
    name: "a restart of the process alone begins no new life",
    script: "@100 bcde @1050 cde-b ? b=B2 ?",
    want: "b!!acde c+ d+ e+ Q | b+!!cde c+ d+ e+ Q",
  },
  {
    name: "time in which nobody listened here is not counted",
    script: "@100 bcde cde-b? @125 pause:3000 @3225 ? bcde @3300 ?",
    want: "b+ c+ d+ e+ Q | b+ c+ d+ e+ Q",
  },
])("lives: $name", ({ script, want }) => expect(trace(script)).toBe(want));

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
    name: "a new session is taken when it echoes us, with any sequence",
    script: "@100 b#50 @600 b=B2#1 @725 ?",
    want: "b+ c. d. e.",
  },
  {
    name: "an earlier session never comes back",
    script: "@100 b#5 b=B2 @600 b#99 @725 ?",
    want: "b!a c. d. e.",
  },
  {
    name: "a session that only taught, and was passed over, is out as well",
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
    name: "does not bring back who is suspected",
    script: "@100 b @725 bv=P1 ?",
    want: "b!a c. d. e.",
  },
  {
    name: "is nothing from a node never heard, or of another boot",
    script: "@100 bv=P1 ? b @600 bv%=P2 @725 ?",
    want: "b. c. d. e. | b!a c. d. e.",
  },
  { name: "must echo us", script: "@100 b @600 bvx=P1 @725 ?", want: "b!a c. d. e." },
  {
    name: "counts each packet once, in the next gap too",
    script: "@100 b @200 bv=P1#1 @300 b @700 bv=P1#1 @925 ?",
    want: "b!a c. d. e.",
  },
  {
    name: "does not count: nobody there hears anything",
    script: "@100 b c-b @600 bcv=P1 @725 ?",
    want: "b+ c+ d. e. Q",
  },
  {
    name: "the process that comes back is taken at once",
    script: "@100 b @600 bv=P1 @800 b=B2 @1375 ?",
    want: "b+ c. d. e.",
  },
])("daemon-down: $name", ({ script, want }) => expect(trace(script)).toBe(want));

test.each([
  {
    name: "3 s stopped, beats come 100 ms after the wake-up",
    script: "@100 bcde @125 pause:3000 @3225 ? bcde @3800 ?",
    want: "b+ c+ d+ e+ Q | b+ c+ d+ e+ Q",
  },
  {
    name: "a minute stopped",
    script: "@100 bcde @125 pause:60000 @60225 ? bcde @60800 ?",
    want: "b+ c+ d+ e+ Q | b+ c+ d+ e+ Q",
  },
  {
    name: "who died meanwhile is suspected, later by at most the dead time",
    script: "@100 bcde @125 pause:3000 @3225 cde @3750 cde @4200 cde ? @4350 ?",
    want: "b!a c+ d+ e+ Q | b!a c+ d+ e+ Q",
  },
  {
    name: "after a while on time there is no more patience",
    script: "@100 b @125 pause:3000 @3225 b @5000 b @5600 ? @5625 ?",
    want: "b+ c. d. e. | b!a c. d. e.",
  },
  {
    name: "a suspicion that waited meanwhile may be over, and does not count",
    script: "@100 bcde @125 pause:3000 cde-b ? @3150 cde-b ?",
    want: "b+ c+ d+ e+ Q | b+ c+ d+ e+ Q",
  },
  {
    name: "nor does one from before",
    script: "@100 bcde cde-b @125 pause:3000 @3225 ?",
    want: "b+ c+ d+ e+ Q",
  },
  {
    name: "one beat interval after the wake-up it counts",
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

test("a process that stands still before every tick still learns whom the others miss", () => {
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

test("a process that is late at every tick still notices the dead, within twice the dead time", () => {
  const bench = new Bench();
  bench.receive(bench.beat("b"));
  let atMs = 0;
  while (bench.report().peers[0]?.state === "alive" && atMs < 10_000)
    bench.feed({ kind: "tick", nowMs: (bench.nowMs = atMs += 60) });
  expect(atMs).toBeGreaterThan(600);
  expect(atMs).toBeLessThanOrEqual(1_260);
});

test("ticks are due with each beat, and more often only while a beat is missing", () => {
  const bench = new Bench();
  /** How long after each tick the next was due. */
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
  expect(suspecting.at(-1)).toBe(100); // b is suspected, and nothing is waited for any more
});

test("a round goes to every peer on every link each beat interval; one beat per link, the same for all", () => {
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

test("what changes is said at once: first contact, a peer heard, a peer suspected, leaving", () => {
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

test("an announced restart is waited for, for fifteen seconds and no longer; a beat of the next process ends the wait", () => {
  const suspectedAt = (next: number | null): number => {
    const bench = new Bench();
    bench.until(100);
    bench.receive(bench.beat("b", { pauseMs: 60_000, sequence: 9 }));
    bench.receive(bench.beat("b", { link: LINKS.n, sequence: 8 })); // overtaken on its way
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

test("a peer that restarts finds out our session at once, though its old session was heard a moment ago", () => {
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

test("beats missed in a pause are not made up for", () => {
  const bench = new Bench();
  bench.until(125);
  bench.nowMs += 3_000;
  const before = bench.sent().length;
  bench.until(3_525);
  expect((bench.sent().length - before) / 8).toBe(4);
});

test("replayed sessions without an echo cannot displace a session that is heard, and do not make us talk without end", () => {
  const bench = new Bench();
  bench.until(100);
  bench.receive(bench.beat("b"));
  const before = bench.sent().length;
  for (let n = 0; n < 1_000; n += 1)
    bench.receive(bench.beat("b", { session: `R${n}`, echoes: {} }));
  expect((bench.sent().length - before) / 8).toBeLessThanOrEqual(8);
  bench.until(200);
  expect(bench.sent().at(-1)?.echoes).toEqual({ b: "B1" });
  bench.until(325); // B1 has been silent: now an unknown session may be a restart
  bench.receive(bench.beat("b", { session: "B2", echoes: {} }));
  expect(bench.sent().at(-1)?.echoes).toEqual({ b: "B2" });
});

test("reports: not before there is something to know, then at each change and at least each second", () => {
  const alone = new Bench();
  alone.until(9_000);
  const times = alone.effects
    .filter(({ effect }) => effect.kind === "report")
    .map(({ atMs }) => atMs);
  expect(times[0], "no quorum is not said before the links had the time to open").toBe(5_000);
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
    "quorum is, after the dead time",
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

test("who hears a peer is told: this node, and others by their beats", () => {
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
  expect(listeners(), "what a silent node said is of the past").toEqual(["b:", "c:", "d:", "e:"]);
});

test("links are reported each by itself", () => {
  const bench = new Bench();
  bench.until(100);
  for (const peer of "bcde") bench.receive(bench.beat(peer));
  bench.receive(bench.beat("b", { link: LINKS.n }));
  bench.until(500);
  bench.receive(bench.beat("b"));
  bench.receive(bench.beat("b", { link: "udp:lan" }), "nats"); // on another way than it says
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

test("ages of progress are in the beats", () => {
  const bench = new Bench();
  bench.until(150);
  bench.feed({ kind: "progress", nowMs: 150, part: "executor" });
  bench.until(225);
  expect(bench.sent().at(-1)?.progress).toEqual({ policyEngineAgeMs: null, executorAgeMs: 50 });
  bench.feed({ kind: "partEnded", nowMs: 230, part: "executor" });
  bench.until(500);
  expect(bench.sent().at(-1)?.progress, "it is away, which is not to hang").toEqual({
    policyEngineAgeMs: null,
    executorAgeMs: null,
  });
});

test("the policy-engine can make a daemon-down beat from the last report", () => {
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

test("whoever names a suspect twice counts once", () => {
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

test("a pause of the whole machine does not make its executor look hung", () => {
  const bench = new Bench();
  bench.until(100);
  bench.feed({ kind: "progress", part: "executor", nowMs: bench.nowMs });
  bench.nowMs += 8_000;
  bench.until(8_200);
  expect(bench.sent().at(-1)!.progress.executorAgeMs).toBeLessThan(500);
});

test("heartbeats carry a daemon's wait for its disk for as long as it keeps reporting it", () => {
  const bench = new Bench();
  bench.feed({ kind: "progress", part: "executor", diskWaitMs: 4_000, nowMs: 0 });
  bench.until(200);
  expect(bench.sent().at(-1)!.progress.diskWaitMs).toBe(4_000);
  expect(bench.report().diskWaitMs).toBe(4_000);
  bench.until(3_300);
  expect(bench.sent().at(-1)!.progress.diskWaitMs).toBeUndefined();
});

test("a node that heard nobody gives the peers that it lost meanwhile another dead time", () => {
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
