/** Tests watches through the core, which is their only user. */
import { describe, expect, test } from "vitest";
import type { ExecutorInput } from "./effect.ts";
import { type ExecutorCore, createExecutorCore } from "./executor-core.ts";
import type { ExecutorRequest, Operation } from "./types.ts";

const AUTHORITY = { term: 1, view: 1 };
const EVENT = "process 4711 exited";

/** A claimed executor with one resource. Each method returns what it caused. */
class Node {
  nowMs = 0;
  readonly reasons: string[] = [];
  readonly #disk = new Map<string, string | null>();
  #core = this.#boot();
  #sequence = 0;
  #callId = 0;

  constructor() {
    this.restart();
  }

  restart(): string {
    this.#core = this.#boot();
    this.#sequence = 0;
    const restored = this.#step({ kind: "restored" });
    this.#request({ kind: "claim", authority: AUTHORITY, dc: "dc" });
    return restored;
  }

  run(task: string, more: Partial<Operation> = {}): string {
    const operation: Operation = {
      transitionKey: `${this.nowMs}:${this.#sequence}`,
      resource: "db",
      agent: { class: "ocf", provider: "heartbeat", type: "anything" },
      task,
      intervalMs: task === "monitor" ? 60_000 : 0,
      timeoutMs: 20_000,
      targetRc: 0,
      parameters: {},
      meta: {},
      ...more,
    };
    return this.#request({ kind: "execute", ...this.#head(), budgetMs: 60_000, operation });
  }

  cancel(): string {
    const monitor = { resource: "db", task: "monitor", intervalMs: 60_000 };
    return this.#request({ kind: "cancel", ...this.#head(), ...monitor });
  }

  end(rc = 0, exitReason = ""): string {
    const outcome = { status: "done", rc, exitReason } as const;
    return this.#step({ kind: "ended", callId: this.#callId, outcome, lingering: false });
  }

  event(): string {
    return this.#step({ kind: "noticed", resource: "db", event: EVENT });
  }

  wait(ms: number): string {
    this.nowMs += ms;
    return this.#step({ kind: "tick" });
  }

  get nextTickMs(): number {
    const acknowledged = { authority: AUTHORITY, session: "s", reportSequence: this.#sequence };
    this.#request({ kind: "acknowledge", ...acknowledged });
    return this.#core.nextTickMs;
  }

  #boot(): ExecutorCore {
    const stored = [...this.#disk].map(([key, value]) => ({ key, value }));
    const config = { parallelMax: 4, membershipLossMs: 5_000 };
    return createExecutorCore({ node: "n1", bootId: "b", session: "s", config, stored });
  }

  #head(): { authority: typeof AUTHORITY; session: string; sequence: number } {
    return { authority: AUTHORITY, session: "s", sequence: (this.#sequence += 1) };
  }

  #request(request: ExecutorRequest): string {
    return this.#step({ kind: "request", token: 1, from: "bus", request });
  }

  #step(input: ExecutorInput): string {
    const shown: string[] = [];
    this.#core.noteQuorum(true, this.nowMs);
    for (const effect of this.#core.step(input, { nowMs: this.nowMs, wallMs: this.nowMs })) {
      if (effect.kind === "persist")
        for (const { key, value } of effect.records) this.#disk.set(key, value);
      if (effect.kind === "result") this.reasons.push(effect.result.exitReason);
      if (effect.kind === "unwatch") shown.push("unwatch");
      if (effect.kind === "reap") shown.push(this.#step({ kind: "gone", callId: effect.callId }));
      if (effect.kind !== "spawn") continue;
      this.#callId = effect.callId;
      const { task, intervalMs } = effect.operation;
      if (effect.watch !== undefined) shown.push("watch");
      shown.push(intervalMs % 60_000 === 0 ? task : `${task}/${intervalMs}`);
    }
    return shown.join(" ");
  }
}

function watchedNode(): Node {
  const node = new Node();
  expect(node.run("monitor")).toBe("watch monitor");
  node.end();
  return node;
}

describe("an event", () => {
  test("runs the monitor at once, and a failure says how it was noticed", () => {
    const node = watchedNode();
    expect(node.event()).toBe("monitor");
    node.end(7, "no pid file");
    expect(node.reasons.at(-1)).toBe(`${EVENT}; no pid file`);
    expect(node.wait(59_000)).toBe("");
  });

  test("that is false renews the watch, and does not explain a later failure", () => {
    const node = watchedNode();
    expect([node.event(), node.end(), node.nextTickMs]).toEqual(["monitor", "", 250]);
    expect([node.wait(250), node.end(), node.wait(59_999)]).toEqual(["watch monitor", "", ""]);
    expect([node.wait(1), node.end(7)]).toEqual(["monitor", ""]);
    expect(node.reasons.join("")).toBe("");
  });

  test("explains a failure that only the following run sees", () => {
    const node = watchedNode();
    expect([node.event(), node.end(), node.wait(250)]).toEqual(["monitor", "", "watch monitor"]);
    node.end(7);
    expect(node.reasons.at(-1)).toBe(EVENT);
  });

  test("during a monitor or a notification runs the monitor afterwards", () => {
    const node = new Node();
    expect([node.run("monitor"), node.event()]).toEqual(["watch monitor", ""]);
    expect([node.end(), node.end(), node.run("notify")]).toEqual(["monitor", "", "notify"]);
    expect([node.event(), node.wait(1_000), node.end()]).toEqual(["", "", "monitor"]);
  });

  test("runs the most frequent monitor", () => {
    const node = watchedNode();
    expect(node.run("monitor", { intervalMs: 5_000 })).toBe("watch monitor/5000");
    expect([node.end(), node.run("monitor", { intervalMs: 7_000 })]).toEqual(["", "monitor/7000"]);
    expect([node.end(), node.event()]).toEqual(["", "monitor/5000"]);
  });

  test("backs off in a crash loop, and no longer after a quiet time", () => {
    const node = watchedNode();
    const runsMs: number[] = [];
    while (node.nowMs < 100_000) {
      if (`${node.event()}${node.wait(0)}` !== "") {
        runsMs.push(node.nowMs);
        node.end();
      }
      node.nowMs += 50;
    }
    const gapsMs = runsMs.slice(1).map((atMs, index) => atMs - runsMs[index]!);
    expect(gapsMs).toEqual([250, 500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000]);
    for (let minute = 0; minute < 3; minute += 1) {
      node.wait(60_000);
      node.end();
    }
    expect([node.event(), node.end(), node.wait(250)]).toEqual(["monitor", "", "watch monitor"]);
  });
});

describe("a watch", () => {
  test.each(["stop", "reload", "reload-agent", "migrate_to", "promote", "demote"])(
    "ends with %s, and returns with the next monitor",
    (task) => {
      const node = watchedNode();
      expect([node.run(task), node.event()]).toEqual([`unwatch ${task}`, ""]);
      expect([node.end(), node.event(), node.wait(120_000)]).toEqual(["", "", ""]);
      expect(node.run("monitor")).toBe("watch monitor");
    },
  );

  test("runs no monitor ahead of a waiting stop", () => {
    const node = watchedNode();
    expect([node.run("notify"), node.event(), node.run("stop")]).toEqual(["notify", "", ""]);
    expect([node.end(), node.end()]).toEqual(["unwatch stop", ""]);
  });

  test("ends when maintenance cancels the monitor", () => {
    const node = watchedNode();
    expect([node.cancel(), node.event(), node.wait(120_000)]).toEqual(["unwatch", "", ""]);
  });

  test("is restored after a restart of the executor", () => {
    const node = watchedNode();
    expect([node.restart(), node.end(), node.event()]).toEqual(["watch monitor", "", "monitor"]);
  });

  test("is renewed once a failed resource has recovered by itself", () => {
    const node = watchedNode();
    expect([node.event(), node.end(7), node.wait(60_000)]).toEqual(["monitor", "", "monitor"]);
    expect([node.end(), node.end()]).toEqual(["watch monitor", ""]);
    expect(node.wait(59_000)).toBe("");
  });

  test.each<{ name: string; monitor: Partial<Operation> }>([
    { name: "a probe", monitor: { intervalMs: 0 } },
    { name: "a monitor of a stopped resource", monitor: { targetRc: 7 } },
    { name: "watch=false", monitor: { parameters: { quorate_watch: "false" } } },
    { name: "a start delay", monitor: { meta: { start_delay: "30000" } } },
  ])("does not exist with $name", ({ monitor }) => {
    const node = new Node();
    expect(node.run("monitor", monitor)).not.toContain("watch");
    expect([node.end(), node.event()]).toEqual(["", ""]);
  });
});
