/** Runs a rejoin on a model of a node, with a fault at every call. */
import { describe, expect, test } from "vitest";
import { lineageOf } from "../lineage.ts";
import { type Call, performCall } from "../task.ts";
import type { RejoinPorts, Source } from "./ports.ts";
import { type RejoinJob, rejoin } from "./rejoin.ts";

const SEGMENT = 1n << 24n;
const FORK = 0x3_00_00_60n;
const FIRST = "# quorate generation 5\n1\t0/100\tx\n";
const LOSSLESS = `${FIRST}# quorate generation 6
# quorate lossless 6 1 n1,n2,n3
2\t0/3000060\tx`;
const LOSSY = LOSSLESS.replace(/# quorate lossless.*\n/, "");
const JOB: RejoinJob = {
  node: "n1",
  data: "/data",
  mode: "automatic",
  mayRewind: true,
  primaryWaitMs: 0,
};

function sourceOf(node: string, history: string): Source {
  const lineage = lineageOf(3, history);
  const { generation } = lineage.at(-1)!;
  return { system: "7", lineage, isProven: true, generation, node, standbys: ["n1", "n3"] };
}

interface Directory {
  pages: "old" | "torn" | "rewound" | "partial" | "copied";
  settings: "own" | "source's";
  isSynced: boolean;
  isWitness: boolean;
  branches: readonly string[];
}

class Node {
  source = sourceOf("n2", LOSSLESS);
  ownAddress: string | null = "192.0.2.2";
  data: Directory | null = {
    pages: "old",
    settings: "own",
    isSynced: true,
    isWitness: true,
    branches: ["1@0/0@0", "2@0/100@5"],
  };
  download: Directory | null = null;
  kept: Directory[] = [];
  savedWal: (readonly string[])[] = [];
  isMarked = false;
  hasCrashed = true;
  hasKeptUnarchived = false;
  hasTurn = false;
  rewoundFrom: Source | null = null;
  controlTimeline = 2;
  standbyFromMs = 1000;
  nowMs = 0;
  said: string[] = [];
  calls: string[] = [];

  /** The partial effect of a call that is cut short. */
  begin({ name }: Call): void {
    if (name === "download") this.download = this.fetched("partial");
    if (name === "runRewind") this.data = this.fetched("torn");
  }

  cutPower(): void {
    if (this.data?.isSynced === false) this.data = this.fetched("torn");
    if (this.download?.isSynced === false) this.download = this.fetched("partial");
    this.hasTurn = false;
  }

  fetched(pages: Directory["pages"]): Directory {
    const branches = this.source.lineage.map(({ name }) => name);
    return { pages, settings: "source's", isSynced: false, isWitness: true, branches };
  }

  reach(route: string | null): void {
    if (route !== null && this.source.node !== "n2") throw new Error("no route to host");
  }

  ports: RejoinPorts = {
    nowMs: () => this.nowMs,
    sleep: (ms) => void (this.nowMs += ms),
    say: (line) => void this.said.push(line),
    readCopy: () => ({
      isRunning: false,
      control: {
        system: "7",
        isShutDown: !this.hasCrashed,
        checkpointTimeline: 2,
        logsHints: true,
        segmentBytes: SEGMENT,
      },
      branches: this.data!.branches,
      hasConninfo: this.data!.settings === "own",
      hasCrashedAsPrimary: this.hasCrashed,
      isHalfRewound: this.isMarked,
      isIntact: this.data!.isWitness,
      hasLinkedParts: false,
      rule: { acks: 1, servers: ["n1", "n2", "n3"] },
    }),
    readRecordedSystem: () => "7",
    compare: () => {
      const follows = this.data!.branches.at(-1) === this.source.lineage.at(-1)!.name;
      return follows && !this.isMarked ? "follows" : "diverged";
    },
    readSource: () => this.source,
    freeBytes: () => 2 ** 30,
    dataBytes: () => 2 ** 29,
    keepUnarchivedWal: () => void (this.hasKeptUnarchived = true),
    takeTurn: () => void (this.hasTurn = true),
    endTurn: () => void (this.hasTurn = false),
    discardDownload: () => void (this.download = null),
    download: () => {
      this.download = this.fetched("copied");
      return "7";
    },
    completeDownload: () =>
      void Object.assign(this.download!, { settings: this.data!.settings, isSynced: true }),
    setDataAside: () => {
      this.kept.push(this.data!);
      this.data = null;
      return "/data.lost";
    },
    finishReplacement: () => {
      if (this.data !== null || this.download?.isSynced !== true) return;
      [this.data, this.download] = [this.download, null];
    },
    readWal: () => ({ end: FORK + SEGMENT, redo: FORK - SEGMENT, commitsAfterFork: 2 }),
    digestLocalWal: () => "same",
    digestSourceWal: () => "same",
    resolve: () => this.ownAddress,
    askSource: (route) => {
      this.reach(route);
      return {
        startedAt: this.source.node,
        isSuperuser: false,
        seesStandbys: true,
        controlTimeline: this.controlTimeline,
        streaming: this.nowMs < this.standbyFromMs ? [] : [{ name: "n3", flushed: FORK + 1n }],
        walBytes: 2 ** 26,
      };
    },
    checkpointSource: () => void (this.controlTimeline = 3),
    save: (segments) => String(this.savedWal.push(segments)),
    recoverFromCrash: () => void (this.hasCrashed = false),
    mark: () => void (this.isMarked = true),
    runRewind: (route) => {
      this.reach(route);
      expect([this.hasCrashed, this.hasKeptUnarchived]).toEqual([false, true]);
      if (this.controlTimeline !== 3) return { kind: "untouched", reason: "same timeline" };
      this.rewoundFrom = this.source;
      this.data = this.fetched("rewound");
      return { kind: "rewound", fork: FORK, copied: "1 MB" };
    },
    restoreLocalFiles: () => void (this.data!.settings = "own"),
    completeRewind: () => void Object.assign(this.data!, { isSynced: true, isWitness: false }),
    unmark: () => {
      this.isMarked = false;
      return "/data.rewound";
    },
  };

  /** `disturb` runs before each call. Returns the outcome, or the error. */
  run(job = JOB, disturb: (index: number, call: Call) => "cut" | void = () => {}): string {
    const task = rejoin(job);
    this.calls = [];
    try {
      let next = task.next();
      while (next.done !== true) {
        let result;
        try {
          if (disturb(this.calls.push(next.value.name) - 1, next.value) === "cut") return "cut";
          result = performCall<RejoinPorts>(this.ports, next.value);
        } catch (error) {
          next = task.throw(error);
          continue;
        }
        next = task.next(result);
      }
      return next.value.kind;
    } catch (error) {
      return (error as Error).message;
    }
  }

  /** Checks what the agent would start, and that the commits after the fork still exist. */
  expectSafe(): void {
    const data = this.data ?? this.download!;
    if (!this.isMarked) {
      expect(data).toMatchObject({ settings: "own", isSynced: true });
      expect(["old", "rewound", "copied"]).toContain(data.pages);
      if (data.pages === "rewound")
        expect([this.rewoundFrom!.node, data.isWitness]).toEqual(["n2", false]);
    }
    const hasOldData = [data, ...this.kept].some(({ pages }) => pages === "old");
    expect(hasOldData || this.savedWal.length > 0).toBe(true);
  }

  expectRejoined(): void {
    this.expectSafe();
    expect([this.ports.compare(), this.hasTurn, this.download]).toEqual(["follows", false, null]);
  }
}

function nodeWith(changes: Partial<Node>, ports: Partial<RejoinPorts> = {}): Node {
  const node = Object.assign(new Node(), changes);
  Object.assign(node.ports, ports);
  return node;
}

describe.each([
  { name: "a rewind", make: () => nodeWith({}), outcome: "rewound" },
  {
    name: "a rewind by the floating address",
    make: () => nodeWith({ ownAddress: null }),
    outcome: "rewound",
  },
  { name: "a copy", make: () => nodeWith({ source: sourceOf("n2", LOSSY) }), outcome: "copied" },
  { name: "a copy after an interrupted rewind", make: halfRewound, outcome: "copied" },
])("$name", ({ make, outcome }) => {
  const undisturbed = make();
  const result = undisturbed.run();
  const points = [...undisturbed.calls.keys()];

  test("ends with a copy that can follow", () => {
    expect(result).toBe(outcome);
    undisturbed.expectRejoined();
  });

  test.each(["before", "within"])("survives a power cut %s each call", (when) => {
    for (const point of points) {
      const node = make();
      node.run(JOB, (index, call) => {
        if (index !== point) return undefined;
        if (when === "within") node.begin(call);
        return "cut";
      });
      node.cutPower();
      node.expectSafe();
      const wasMarked = node.isMarked;
      const again = node.run();
      if (wasMarked) expect(again).toBe("copied");
      node.expectRejoined();
    }
  });

  test("survives the failure of each call", () => {
    for (const point of points) {
      const node = make();
      node.run(JOB, (index, call) => {
        if (index !== point) return;
        node.begin(call);
        throw new Error("failed");
      });
      node.cutPower();
      node.expectSafe();
      node.run();
      node.expectSafe();
      expect(node.ports.compare()).toBe("follows");
    }
  });

  test("never keeps a rewind from a primary that was promoted with a loss meanwhile", () => {
    const lossy = sourceOf("n3", `${FIRST}# quorate generation 7\n2\t0/3000060\tx\n`);
    for (const point of points) {
      const node = make();
      node.run(JOB, (index) => {
        if (index === point) node.source = lossy;
      });
      node.expectSafe();
      if (node.ownAddress !== null) expect(node.rewoundFrom).not.toBe(lossy);
    }
  });
});

function halfRewound(): Node {
  const node = nodeWith({ isMarked: true, savedWal: [[]] });
  node.data = node.fetched("torn");
  return node;
}

test("a rewind saves the WAL since the common checkpoint, and reports the commits", () => {
  const node = nodeWith({});
  node.run();
  expect(node.savedWal).toEqual([[2, 3, 4].map((number) => `00000002000000000000000${number}`)]);
  expect(node.said).toContain("Commits after the fork, which the primary lacks: 2");
});

test.each([
  [2, 1],
  [3, 0],
])("a source with timeline %i in its control file gets %i checkpoints", (controlTimeline, want) => {
  const node = nodeWith({ controlTimeline });
  expect(node.run()).toBe("rewound");
  expect(node.calls.filter((name) => name === "checkpointSource")).toHaveLength(want);
});

function fail(): never {
  throw new Error("failed");
}

test.each<[string, Partial<Node>, Partial<RejoinPorts>]>([
  ["no other standby is current", { standbyFromMs: 60_000 }, {}],
  ["the primary has made no checkpoint", {}, { checkpointSource: fail }],
  ["failed", {}, { keepUnarchivedWal: fail }],
  [
    "its WAL ends before the fork",
    {},
    { readWal: () => ({ end: FORK - 8n, redo: 1n, commitsAfterFork: 0 }) },
  ],
  ["its WAL differs from the primary's before the fork", {}, { digestLocalWal: () => "other" }],
  ["the primary no longer has the WAL at the fork", {}, { digestSourceWal: () => null }],
  ["the disk has no room for the WAL", {}, { freeBytes: () => 2 ** 26, dataBytes: () => 1 }],
  ["nothing to do", {}, { runRewind: () => ({ kind: "untouched", reason: "nothing to do" }) }],
])("the old data is kept whole if %s", (reason, changes, ports) => {
  const node = nodeWith(changes, ports);
  expect(node.run()).toBe("copied");
  expect(node.said).toContain(`It is not rewound: ${reason}`);
  expect(node.kept).toMatchObject([{ pages: "old" }]);
  node.expectRejoined();
});

test.each<Partial<RejoinJob>>([{ mayRewind: false }, { mode: "forced" }, { mode: "manual" }])(
  "nothing is rewound with %o",
  (changes) => {
    const node = nodeWith({});
    expect(node.run({ ...JOB, ...changes })).toBe("copied");
    expect(node.kept).toMatchObject([{ pages: "old" }]);
  },
);

test.each<[string, Partial<Node>, Partial<RejoinPorts>]>([
  ["may have commits", { source: { ...sourceOf("n2", LOSSLESS), isProven: false } }, {}],
  ["a copy needs 512 MiB", { source: sourceOf("n2", LOSSY) }, { freeBytes: () => 2 ** 28 }],
  ["another system identifier", { source: sourceOf("n2", LOSSY) }, { download: () => "8" }],
])("the data stays in place: %s", (reason, changes, ports) => {
  const node = nodeWith(changes, ports);
  expect(node.run()).toContain(reason);
  expect([node.data!.pages, node.isMarked, node.download]).toEqual(["old", false, null]);
});
