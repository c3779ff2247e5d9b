import { parseCib } from "@quorate/cib";
import type { OperationResult } from "@quorate/executor";
import type { Action } from "@quorate/transition";
import { describe, expect, test } from "vitest";
import {
  type Command,
  INITIAL_CIB_REQUEST,
  type Replica,
  applyCommand,
  createReplica,
} from "@quorate/replica";
import type { DcEffect } from "../io/effects.ts";
import { RestartPauses, pauseText, restartPause, waitingRestarts } from "./restart-pause.ts";
import { explain } from "../explain/why.ts";

const cibText = (parameter = "1"): string =>
  `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>
    <primitive id="db" class="ocf" provider="test" type="Dummy">
      <instance_attributes id="p"><nvpair id="p1" name="x" value="${parameter}"/></instance_attributes>
    </primitive>
    <primitive id="web" class="ocf" provider="test" type="Dummy"/>
  </resources><constraints/></configuration><status/></cib>`;

/**
 * Builds a log from steps `SECONDS:WHAT`, where WHAT is `start`, `start!` (failed), `monitor!`
 * (failed; interval 10 s), `cleanup`, `configure` (changes db), `other` (adds a resource) or
 * `reboot` (of a).
 */
class Log {
  readonly replica: Replica;
  #index = 0;
  #boots = 0;
  #reports = 0;
  #atMs = 0;

  constructor() {
    const parsed = parseCib(cibText());
    if (!parsed.ok) throw new Error("the test CIB is invalid");
    this.replica = createReplica(["a", "b"], parsed.value.cib);
    this.#apply({
      kind: "cib",
      atMs: 1,
      requestId: INITIAL_CIB_REQUEST,
      by: "test",
      operation: { kind: "replace", section: "all", xml: cibText(), force: true },
    });
    this.#boot();
  }

  play(script: string): this {
    for (const step of script.split(" ").filter((word) => word !== "")) {
      const [seconds, what = ""] = step.split(":");
      this.#atMs = Number(seconds) * 1_000;
      this.#step(what);
    }
    return this;
  }

  /** Returns how many seconds a start of db on `node` must wait. */
  waits(atSeconds: number, node = "a"): number {
    return (
      (restartPause(this.replica, { resource: "db", node }, atSeconds * 1_000)?.waitMs ?? 0) / 1_000
    );
  }

  decide(task: string, to: string | null): void {
    const reason = { resource: "db", task, from: "a", to, causes: [], candidates: [] };
    this.#apply({
      kind: "transitionStarted",
      atMs: this.#atMs,
      transition: 1,
      trigger: "monitor of db on a failed",
      reasons: [reason],
    });
  }

  #step(what: string): void {
    const by = { atMs: this.#atMs, requestId: `${this.#index}`, by: "test" };
    if (what === "cleanup") this.#apply({ kind: "cleanup", ...by, resource: "db", node: null });
    else if (what === "reboot") this.#boot();
    else if (what === "configure")
      this.#apply({
        kind: "cib",
        ...by,
        operation: { kind: "replace", section: "all", xml: cibText(`${this.#index}`), force: true },
      });
    else if (what === "other")
      this.#apply({
        kind: "cib",
        ...by,
        operation: {
          kind: "create",
          section: "resources",
          xml: `<primitive id="new" class="ocf" provider="test" type="Dummy"/>`,
          parentId: null,
        },
      });
    else this.#result(what.replace("!", ""), what.endsWith("!") ? 1 : 0);
  }

  #result(task: string, rc: number): void {
    this.#reports += 1;
    const intervalMs = task === "monitor" ? 10_000 : 0;
    const operation = {
      transitionKey: "k",
      resource: "db",
      agent: { class: "ocf", provider: "test", type: "Dummy" },
      task,
      intervalMs,
      timeoutMs: 1,
      targetRc: 0,
      parameters: {},
      meta: {},
    };
    const result: OperationResult = {
      operation,
      callId: this.#reports,
      status: "done",
      rc,
      exitReason: "",
      startedAtMs: 0,
      rcChangedAtMs: 0,
      execMs: 0,
      queueMs: 0,
    };
    this.#apply({
      kind: "results",
      atMs: this.#atMs,
      node: "a",
      session: `s${this.#boots}`,
      reportSequence: this.#reports,
      results: [result],
    });
  }

  #boot(): void {
    this.#boots += 1;
    this.#reports = 0;
    const bootId = `a${this.#boots}`;
    this.#apply({
      kind: "view",
      atMs: this.#atMs,
      dc: "b",
      members: [
        { node: "a", bootId },
        { node: "b", bootId: "b1" },
      ],
      gone: [],
    });
    this.#apply({
      kind: "joined",
      atMs: this.#atMs,
      node: "a",
      bootId,
      session: `s${this.#boots}`,
      history: [],
    });
  }

  #apply(command: Command): void {
    this.#index += 1;
    const { error } = applyCommand(this.replica, this.#index, command);
    if (error !== null) throw new Error(`${command.kind}: ${error.message}`);
  }
}

describe("a start after failures", () => {
  test("is immediate the first time, then backs off exponentially up to a minute", () => {
    const log = new Log();
    const waits = [];
    for (let round = 0, at = 1_000; round < 10; round++, at += 61) {
      log.play(`${at}:start ${at}:monitor!`);
      waits.push(log.waits(at));
    }
    expect(waits).toEqual([0, 1, 2, 4, 8, 16, 32, 60, 60, 60]);
  });

  const THREE = "1000:start 1000:monitor! 1000:start 1000:monitor! 1001:start 1001:monitor!";
  test.each([
    { name: "a pause ends by itself", script: THREE, at: 1003, want: 0 },
    { name: "a clock that was set back makes no pause longer", script: THREE, at: 0, want: 2 },
    {
      name: "starts that fail count too",
      script: "1000:start! 1000:start! 1000:start!",
      at: 1000,
      want: 2,
    },
    {
      name: "repeated reports of one failure count once",
      script: "1000:start 1000:monitor! 1000:monitor! 1000:monitor!",
      at: 1000,
      want: 0,
    },
    {
      name: "no pause remains after a successful start",
      script: `${THREE} 1003:start`,
      at: 1003,
      want: 0,
    },
    {
      name: "the count resets after the resource ran well for a while",
      script: `${THREE} 1003:start 1043:monitor!`,
      at: 1043,
      want: 0,
    },
    {
      name: "the last monitor interval does not count as running well",
      script: `${THREE} 1003:start 1042:monitor!`,
      at: 1042,
      want: 4,
    },
    {
      name: "the count resets long after the last failure",
      script: `${THREE} 1700:start!`,
      at: 1700,
      want: 0,
    },
    {
      name: "the count resets after a cleanup",
      script: `${THREE} 1001:cleanup`,
      at: 1001,
      want: 0,
    },
    {
      name: "the count resets when the resource is reconfigured",
      script: `${THREE} 1001:configure`,
      at: 1001,
      want: 0,
    },
    {
      name: "a failure after a reconfiguration counts as the first",
      script: `${THREE} 1001:configure 1001:start 1001:monitor!`,
      at: 1001,
      want: 0,
    },
    {
      name: "a change to another resource keeps the pause",
      script: `${THREE} 1001:other`,
      at: 1001,
      want: 2,
    },
    {
      name: "the count resets when the node reboots",
      script: `${THREE} 1001:reboot`,
      at: 1001,
      want: 0,
    },
  ])("$name", ({ script, at, want }) => expect(new Log().play(script).waits(at)).toBe(want));

  test("does not wait on another node", () => {
    expect(new Log().play(THREE).waits(1_001, "b")).toBe(0);
  });
});

describe("reporting the pause", () => {
  const TEXT =
    "The start of db on a waits 2 s, until 00:16:43 UTC: " +
    "it failed 3 times in a row, at or soon after its start";
  const FAILED =
    "1000:start 1000:monitor! 1000:start 1000:monitor! 1001:start 1001:monitor! 1001:stop";

  test("status and why show the pause, its end and its cause", () => {
    const log = new Log().play(FAILED);
    log.decide("recover", "a");
    expect(waitingRestarts(log.replica, 1_001_000).map(pauseText)).toEqual([TEXT]);
    const why = explain(log.replica, { resource: "db", node: null, nowMs: 1_001_000 });
    expect(why.ok && why.value.lines).toContain(`  ${TEXT}.`);
    const later = explain(log.replica, { resource: "db", node: null, nowMs: 1_004_000 });
    expect(later.ok && later.value.lines.join("\n")).not.toContain("waits");
  });

  test("no pause is shown if the resource will not start on that node", () => {
    const log = new Log().play(FAILED);
    for (const to of [null, "b"]) {
      log.decide("stop", to);
      expect(waitingRestarts(log.replica, 1_001_000)).toEqual([]);
    }
  });
});

test("a failure dated hours ahead delays the start by only one pause", () => {
  const { replica } = new Log().play("9000:start! 9001:start! 9002:start!");
  const pauses = new RestartPauses();
  const start = { task: "start", resource: "db", node: "a", meta: {} } as Action;
  const logged: DcEffect[] = [];
  const emit = (effect: DcEffect): void => void logged.push(effect);
  const waitMs = (nowMs: number): number =>
    pauses.before(start, { replica, time: { nowMs, wallMs: 50_000 + nowMs }, emit });
  expect([waitMs(0), waitMs(500), waitMs(2_000), waitMs(60_000)]).toEqual([2_000, 1_500, 0, 0]);
  expect(logged).toHaveLength(2);
});
