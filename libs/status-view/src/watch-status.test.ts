/** Tests the live status screen: redraws, lost connections and terminal cleanup. */
import type { EventStream, FollowOptions, QuorateClient } from "@quorate/client";
import { QuorateError } from "@quorate/core";
import type { ClusterStatus } from "@quorate/wire";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import type { CliEnvironment } from "@quorate/cli";
import { fitRows, watchStatus } from "./watch-status.ts";

let drawn: string[];
let reads: number;
let broken: boolean;
let silent: boolean;
let poke: () => void;
let interrupt: () => void;
let closed: number;

beforeEach(() => {
  vi.useFakeTimers();
  [drawn, reads, broken, silent, closed] = [[], 0, false, false, 0];
});
afterEach(() => void vi.useRealTimers());

function status(epoch: number): ClusterStatus {
  return fakeClusterStatus({
    votes: { present: 1, expected: 1, needed: 1 },
    cibVersion: { adminEpoch: 0, epoch, numUpdates: 0 },
  });
}

/** A fake client with only the methods that `watchStatus` should call. */
const client = {
  async status() {
    reads += 1;
    if (silent) return new Promise<ClusterStatus>(() => {});
    if (broken) throw new QuorateError("QUORATE_DISCONNECTED", "gone");
    return status(reads);
  },
  cibQuery: async () => ({ xml: "<constraints/>" }),
  followEvents(options: FollowOptions): EventStream {
    poke = () =>
      options.onEvent({
        index: 1,
        ordinal: 0,
        type: "node.lost",
        severity: "info",
        atMs: 0,
        node: null,
        resource: null,
        message: "",
        data: {},
      });
    return { close: () => void (closed += 1), ended: Promise.resolve() };
  },
} as unknown as QuorateClient;

function watch(
  isTerminal: boolean,
  env: Record<string, string> = { NO_COLOR: "1" },
): Promise<void> {
  const environment = {
    env,
    isTerminal,
    terminalRows: () => 50,
    write: (text: string) => void drawn.push(text),
    onInterrupt(handler: () => void) {
      interrupt = handler;
      return () => {};
    },
  } as unknown as CliEnvironment;
  return watchStatus({
    client,
    environment,
    address: "unix:/x",
    inactive: false,
    intervalMs: 5_000,
  });
}

const after = (ms: number): Promise<unknown> => vi.advanceTimersByTimeAsync(ms);

test("draws immediately, at each interval, and shortly after an event", async () => {
  const done = watch(false);
  await after(0);
  expect(drawn).toHaveLength(1);
  await after(4_999);
  expect(drawn).toHaveLength(1);
  await after(1);
  expect(drawn).toHaveLength(2);
  await after(1_000);
  poke();
  await after(100);
  expect(drawn).toHaveLength(3);
  interrupt();
  await done;
  expect(drawn.map((text) => /CIB version: 0\.(\d)/.exec(text)?.[1])).toStrictEqual([
    "1",
    "2",
    "3",
  ]);
});

test("redraws once for a burst of events", async () => {
  const done = watch(false);
  await after(0);
  for (let event = 0; event < 50; event += 1) poke();
  await after(100);
  expect(drawn).toHaveLength(2);
  interrupt();
  await done;
});

describe("a lost connection", () => {
  test("is reported above the stale status, retried every second, and cleared on reconnect", async () => {
    const done = watch(true);
    await after(0);
    broken = true;
    poke();
    await after(100);
    const screen = (): string =>
      ["H", "K", "J"].reduce(
        (text, code) => text.replaceAll(`\u001B[${code}`, ""),
        drawn.at(-1) ?? "",
      );
    expect(screen()).toMatch(
      /^\*\*\* No answer from unix:\/x \(QUORATE_DISCONNECTED\); trying again\..*OLD/s,
    );
    expect(screen()).toContain("CIB version: 0.1.0");
    poke(); // an event that arrives while disconnected must not speed up the retry
    await after(999);
    expect(reads).toBe(2);
    broken = false;
    await after(1);
    expect(screen()).toContain("CIB version: 0.3.0");
    expect(screen()).not.toContain("***");
    interrupt();
    await done;
  });

  test("is reported only once if the output is not a terminal", async () => {
    const done = watch(false);
    await after(0);
    broken = true;
    await after(15_000);
    broken = false;
    await after(1_000);
    interrupt();
    await done;
    expect(drawn.map((text) => text.split("\n")[0]?.slice(0, 15))).toStrictEqual([
      "Health: OK",
      "*** No answer f",
      "Health: OK",
    ]);
  });
});

test.each([
  { isTerminal: true, env: {}, isColoured: true },
  { isTerminal: true, env: { NO_COLOR: "1" }, isColoured: false },
  { isTerminal: false, env: {}, isColoured: false },
])("colours: %o", async ({ isTerminal, env, isColoured }) => {
  const done = watch(isTerminal, env);
  await after(0);
  interrupt();
  await done;
  expect(drawn.join("").includes("\u001B[32mpartition with quorum")).toBe(isColoured);
});

describe("Ctrl-C", () => {
  test("exits immediately and restores the terminal's previous content", async () => {
    const done = watch(true);
    await after(0);
    interrupt();
    await done;
    expect(drawn[0]).toBe("\u001B[?1049h\u001B[?25l");
    expect(drawn.at(-1)).toBe("\u001B[?25h\u001B[?1049l");
    expect(closed).toBe(1);
    expect(vi.getTimerCount()).toBe(0);
  });

  test("exits immediately while a request is pending", async () => {
    silent = true;
    const done = watch(true);
    await after(0);
    interrupt();
    await done;
    expect(drawn).toStrictEqual(["\u001B[?1049h\u001B[?25l", "\u001B[?25h\u001B[?1049l"]);
  });

  test("writes no control characters if the output is not a terminal", async () => {
    const done = watch(false);
    await after(0);
    interrupt();
    await done;
    expect(drawn.join("")).not.toContain("\u001B");
  });
});

test.each([
  { rows: 10, text: "a\nb\nc\n", want: "a\nb\nc\n" },
  {
    rows: 4,
    text: "a\nb\nc\nd\ne\n",
    want: "a\nb\n... 3 more lines: enlarge the terminal, or use quorate status -1\n",
  },
])("fits the text to a screen of $rows rows", ({ rows, text, want }) =>
  expect(fitRows(text, rows)).toBe(want),
);
