import { expect, test } from "vitest";
import { lineageOf, segmentName } from "../lineage.ts";
import type { Copy, Source } from "./ports.ts";
import { planRewind } from "./rewind-rules.ts";

const control = {
  system: "7",
  isShutDown: false,
  checkpointTimeline: 2,
  logsHints: true,
  segmentBytes: 1n << 24n,
};
const COPY: Copy = {
  isRunning: false,
  control,
  branches: ["1@0/0@0", "2@0/100@5"],
  hasConninfo: true,
  hasCrashedAsPrimary: true,
  isHalfRewound: false,
  isIntact: true,
  hasLinkedParts: false,
  rule: { acks: 1, servers: ["N1", "n2", "n3"] },
};
const LOSSY = "a later promotion is not known to have kept every commit";
const UNRELATED = "the primary does not descend from its timeline";
const OTHER_RULE = "its settings for synchronous commits differ from the recorded ones";

/** `g6` is the tag of generation 6, `l6` its lossless line, and `fork` the line of PostgreSQL. */
function sourceWith(words: string, more: Partial<Source> = {}): Source {
  let timeline = 1;
  const lines = words.split(" ").map((word) => {
    if (word === "fork") return `${timeline}\t0/${timeline++}00\tno recovery target specified`;
    const number = word.slice(1);
    if (word.startsWith("g")) return `# quorate generation ${number}`;
    return `# quorate lossless ${number} 1 n1,n2,n3`;
  });
  const lineage = lineageOf(timeline, lines.join("\n"));
  const { generation } = lineage.at(-1)!;
  return { system: "7", lineage, isProven: true, generation, node: "n2", standbys: [], ...more };
}

function verdict(copy: Copy, source: Source): string {
  const plan = planRewind(copy, source);
  return plan.ok ? `rewind to ${plan.value.fork.toString(16)}` : plan.error;
}

test.each([
  ["one lossless promotion", "g5 fork g6 l6 fork", "rewind to 200"],
  ["two lossless promotions", "g5 fork g6 l6 fork g7 l7 fork", "rewind to 200"],
  ["a promotion that accepted a loss, or by 0.8.0", "g5 fork g6 fork", LOSSY],
  ["a lossy promotion before a lossless one", "g5 fork g6 fork g7 l7 fork", LOSSY],
  ["a lossy promotion after a lossless one", "g5 fork g6 l6 fork g7 fork", LOSSY],
  ["a restore before a lossless promotion", "g5 fork fork g7 l7 fork", LOSSY],
  ["an interrupted promotion on another node", "g5 fork g7 l7 fork", LOSSY],
  ["the lines of an interrupted promotion", "g5 fork g6 l6 g7 fork", LOSSY],
  ["such lines, and the same generation again", "g5 fork g6 l6 g6 fork", LOSSY],
  ["a line that names another generation", "g5 fork g6 l5 fork", LOSSY],
  ["the line of the copy's own promotion", "g5 l5 fork g6 fork", LOSSY],
  ["another promotion with its timeline and fork", "g4 fork g6 l6 fork", UNRELATED],
  ["no later promotion", "g5 l5 fork", UNRELATED],
])("%s: %s", (_, history, want) => expect(verdict(COPY, sourceWith(history))).toBe(want));

test.each<[Partial<Copy>, Partial<Source>, string]>([
  [{}, { isProven: false }, LOSSY],
  [{}, { generation: 7 }, LOSSY],
  [{ rule: null }, {}, OTHER_RULE],
  [{ rule: { acks: 1, servers: ["n2", "n4"] } }, {}, OTHER_RULE],
  [{ rule: { acks: 2, servers: ["n2", "n3"] } }, {}, "rewind to 200"],
  [
    { rule: { acks: 1, servers: ["n2", "+"] } },
    {},
    "a wildcard lets unknown servers confirm its commits",
  ],
  [{ isHalfRewound: true }, {}, "an earlier rewind was interrupted"],
  [{ isIntact: false }, {}, "it was restored, or has run outside the cluster"],
  [{ hasCrashedAsPrimary: false }, {}, "it has crashed as a standby"],
  [{ branches: [] }, {}, "its data cannot be read"],
  [
    { control: { ...control, logsHints: false } },
    {},
    "it has neither data checksums nor wal_log_hints",
  ],
])("case %#: a lossless promotion alone does not decide", (copy, source, want) => {
  expect(verdict({ ...COPY, ...copy }, sourceWith("g5 fork g6 l6 fork", source))).toBe(want);
});

test("a segment belongs to the last timeline that begins before its end", () => {
  const lineage = lineageOf(3, "1\t0/2000100\tx\n2\t1/0\tx\n");
  const positions = [0x1_ff_ff_ffn, 0x2_00_00_00n, 0xff_ff_ff_ffn, 1n << 32n];
  expect(positions.map((at) => segmentName(lineage, at, 1n << 24n))).toEqual([
    "000000010000000000000001",
    "000000020000000000000002",
    "0000000200000000000000FF",
    "000000030000000100000000",
  ]);
});
