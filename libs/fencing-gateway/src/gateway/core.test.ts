import { expect, test } from "vitest";
import type { Authority } from "@quorate/core";
import { Prng } from "@quorate/core";
import {
  type FencingCore,
  type FencingEffect,
  type FencingInput,
  createFencingCore,
} from "./core.ts";
import type { DeviceResult, DeviceRun } from "./device-adapter-interface.ts";
import { requestTimes } from "./device-action-timeouts.ts";
import { LEDGER_LIMIT, type LedgerEntry } from "./power-command-ledger.ts";
import type { FenceAction, FenceDevice, FenceRequest } from "../types.ts";

const MAP = "node1:1;node2:2;node3:3";
const device = (id: string, parameters: Record<string, string> = {}): FenceDevice => ({
  id,
  agent: "fence_test",
  parameters: { pcmk_host_map: MAP, ...parameters },
});
const PDU = device("pdu");
const IPMI = device("ipmi");

function request(
  fenceId: string,
  action: FenceAction,
  given: Partial<FenceRequest> = {},
): FenceRequest {
  return {
    authority: { term: 1, view: 5 },
    fenceId,
    action,
    target: "node2",
    targetBootId: null,
    devices: [PDU],
    timeoutMs: 10_000,
    ...given,
  };
}

/**
 * Parses a scripted device answer:
 * - `ok`: command accepted
 * - `=on`, `=off`: power status; `=?`: no status
 * - `list:1=node1,x`: plugs, with or without a name
 * - `no`: refused; `bad`: unverified; `time`: no answer; `busy`: retry after 3 s
 * - suffix `@700`: takes 700 ms (default 1)
 */
function answer(text: string): { result: DeviceResult; tookMs: number } {
  const [what = "", took = "1"] = text.split("@");
  const done = (powered: boolean | null): DeviceResult => ({
    kind: "done",
    powered,
    targets: ["1", "2"],
    detail: what,
  });
  if (what.startsWith("list:")) return { result: listed(what.slice(5)), tookMs: Number(took) };
  const results: Record<string, DeviceResult> = {
    ok: done(null),
    "=on": done(true),
    "=off": done(false),
    "=?": done(null),
    no: { kind: "failed", detail: what },
    bad: { kind: "unverified", detail: what },
    busy: { kind: "unknown", detail: what, retryAfterMs: 3_000 },
    time: { kind: "unknown", detail: what },
  };
  const result = results[what];
  if (result === undefined) throw new Error(`no such answer: ${text}`);
  return { result, tookMs: Number(took) };
}

function listed(text: string): DeviceResult {
  const rows = text.split(",").map((row) => row.split("="));
  return {
    kind: "done",
    powered: null,
    targets: rows.map(([plug = ""]) => plug),
    list: rows.map(([plug = "", alias = ""]) => ({ plug, alias })),
    detail: "list",
  };
}

interface World {
  nowMs: number;
  trace: string[];
  /** The `detail` of each reply. */
  details: string[];
  /** How long an aborted run takes to end. Null means that runs ignore the abort. */
  abortMs: number | null;
  /** Pending inputs and their delivery times. */
  due: { atMs: number; input: FencingInput }[];
}

/** Runs a core against scripted devices on a virtual clock until it is idle. */
function play(
  core: FencingCore,
  script: {
    inputs: { atMs: number; input: FencingInput }[];
    answers: (run: DeviceRun) => string;
    untilMs?: number;
    abortMs?: number | null;
  },
): World {
  const { abortMs = 20 } = script;
  const world: World = { nowMs: 0, trace: [], details: [], abortMs, due: [...script.inputs] };
  for (let steps = 0; steps < 5_000; steps += 1) {
    world.due.sort((a, b) => a.atMs - b.atMs);
    const wakeMs = core.nextWakeMs() ?? Number.POSITIVE_INFINITY;
    const next = world.due[0];
    const atMs = Math.min(next?.atMs ?? Number.POSITIVE_INFINITY, wakeMs);
    if (!Number.isFinite(atMs) || atMs > (script.untilMs ?? 1e9)) return world;
    world.nowMs = Math.max(world.nowMs, atMs);
    const input: FencingInput =
      next !== undefined && next.atMs <= atMs
        ? (world.due.shift()?.input ?? { kind: "tick" })
        : { kind: "tick" };
    for (const effect of core.step(input, world.nowMs)) perform(world, effect, script.answers);
  }
  throw new Error("the core never becomes idle");
}

function perform(world: World, effect: FencingEffect, answers: (run: DeviceRun) => string): void {
  if (effect.kind === "runDevice") {
    const { run, runId } = effect;
    const { result, tookMs } = answer(answers(run));
    world.trace.push(
      `${run.device.id}.${run.actionName}${run.plug === null ? "" : `(${run.plug})`}`,
    );
    if (tookMs <= run.timeoutMs)
      world.due.push({
        atMs: world.nowMs + tookMs,
        input: { kind: "deviceResult", runId, result },
      });
    else
      world.due.push({
        atMs: world.nowMs + run.timeoutMs,
        input: { kind: "deviceResult", runId, result: { kind: "unknown", detail: "time" } },
      });
  } else world.trace.push(describe(effect));
  const aborted = world.due.find(
    ({ input }) =>
      effect.kind === "abortDevice" &&
      input.kind === "deviceResult" &&
      input.runId === effect.runId,
  );
  if (aborted !== undefined && world.abortMs !== null) aborted.atMs = world.nowMs + world.abortMs;
  if (effect.kind === "reply") world.details.push(effect.reply.detail);
}

function describe(effect: Exclude<FencingEffect, { kind: "runDevice" }>): string {
  switch (effect.kind) {
    case "persist": {
      const authority =
        effect.authority === null ? [] : [`${effect.authority.term}.${effect.authority.view}`];
      return `save[${[...authority, ...effect.put.map((entry) => `${entry.fenceId}:${entry.powerOn === null ? (entry.reply?.outcome ?? "begun") : `on-${entry.powerOn}`}`)].join(" ")}]`;
    }
    case "reply":
      return `reply${effect.token}:${effect.reply.outcome}`;
    case "abortDevice":
      return "abort";
    case "poweredOn":
      return `on:${effect.reply.outcome}`;
  }
}

function fresh(
  authority: Authority | null = null,
  ledger: LedgerEntry[] = [],
  node = "node1",
): FencingCore {
  return createFencingCore({ node, stored: { authority, ledger } });
}

function asked(
  token: number,
  what: FenceRequest,
  atMs = 0,
  chance = 0,
): { atMs: number; input: FencingInput } {
  return { atMs, input: { kind: "request", token, request: what, chance } };
}

function scripted(answers: string): (run: DeviceRun) => string {
  const rest = answers.split(" ").filter((one) => one !== "");
  return () => rest.shift() ?? "time@99999";
}

test.each([
  {
    name: "off: durable before the device is touched, verified by status, durable before the reply",
    action: "off",
    answers: "ok =off",
    want: "save[1.5 a:begun] pdu.off(2) pdu.status(2) save[a:succeeded] reply1:succeeded",
  },
  {
    name: "off: status is read until it says off",
    action: "off",
    answers: "ok =on =on =off",
    want: "save[1.5 a:begun] pdu.off(2) pdu.status(2) pdu.status(2) pdu.status(2) save[a:succeeded] reply1:succeeded",
  },
  {
    name: "off: fails after the command is refused twice",
    action: "off",
    answers: "no =on no =on",
    want: "save[1.5 a:begun] pdu.off(2) pdu.status(2) pdu.off(2) pdu.status(2) save[a:failed] reply1:failed",
  },
  {
    name: "off: the second try works",
    action: "off",
    answers: "no =on ok =off",
    want: "save[1.5 a:begun] pdu.off(2) pdu.status(2) pdu.off(2) pdu.status(2) save[a:succeeded] reply1:succeeded",
  },
  {
    name: "off: repeats an unanswered command before trusting the status",
    action: "off",
    answers: "time =off time =off",
    want: "save[1.5 a:begun] pdu.off(2) pdu.status(2) pdu.off(2) pdu.status(2) save[a:succeeded] reply1:succeeded",
  },
  {
    name: "off: the first command was lost and the status was stale",
    action: "off",
    answers: "time =off ok =on =off",
    want: "save[1.5 a:begun] pdu.off(2) pdu.status(2) pdu.off(2) pdu.status(2) pdu.status(2) save[a:succeeded] reply1:succeeded",
  },
  {
    name: "off: trusts the status if there is no time to repeat the command",
    action: "off",
    answers: "time@99999 =off@3900",
    want: "save[1.5 a:begun] pdu.off(2) pdu.status(2) save[a:succeeded] reply1:succeeded",
  },
  {
    name: "off: unknown if unanswered and still on, as it may yet take effect",
    action: "off",
    answers: "time =on time =on",
    want: "save[1.5 a:begun] pdu.off(2) pdu.status(2) pdu.off(2) pdu.status(2) pdu.status(2) save[a:unknown] reply1:unknown",
  },
  {
    name: "off: agent says failed and no status can be read: unknown",
    action: "off",
    answers: "bad bad bad bad",
    want: "save[1.5 a:begun] pdu.off(2) pdu.status(2) pdu.off(2) pdu.status(2) save[a:unknown] reply1:unknown",
  },
  {
    name: "off: nothing answers at all: unknown when the budget is over",
    action: "off",
    answers: "",
    want: "save[1.5 a:begun] pdu.off(2) pdu.status(2) save[a:unknown] reply1:unknown",
  },
  {
    name: "reboot: answered when off is verified, power comes back afterwards",
    action: "reboot",
    answers: "ok =off ok =on",
    want: "save[1.5 a:begun] pdu.off(2) pdu.status(2) save[a:succeeded] reply1:succeeded pdu.on(2) pdu.status(2) save[a:on-succeeded] on:succeeded",
  },
  {
    name: "reboot: a power-on that fails changes nothing but the ledger",
    action: "reboot",
    answers: "ok =off no =off",
    want: "save[1.5 a:begun] pdu.off(2) pdu.status(2) save[a:succeeded] reply1:succeeded pdu.on(2) pdu.status(2) save[a:on-failed] on:failed",
  },
  {
    name: "on: verified by status as well",
    action: "on",
    answers: "ok =off =on",
    want: "save[1.5 a:begun] pdu.on(2) pdu.status(2) pdu.status(2) save[a:succeeded] reply1:succeeded",
  },
  {
    name: "status: one query, no ledger entry",
    action: "status",
    answers: "=on",
    want: "pdu.status(2) reply1:succeeded",
  },
  {
    name: "status: retries an answer without a power state, then reports unknown",
    action: "status",
    answers: "=? =?",
    want: "pdu.status(2) pdu.status(2) reply1:unknown",
  },
  {
    name: "monitor: takes no target",
    action: "monitor",
    target: null,
    answers: "ok",
    want: "pdu.monitor reply1:succeeded",
  },
  {
    name: "monitor: failure",
    action: "monitor",
    target: null,
    answers: "bad bad",
    want: "pdu.monitor pdu.monitor reply1:unknown",
  },
  {
    name: "off without a target is refused",
    action: "off",
    target: null,
    answers: "",
    want: "reply1:refused",
  },
  {
    name: "fails for a node that no device covers",
    action: "off",
    target: "node9",
    answers: "",
    want: "save[1.5 a:failed] reply1:failed",
  },
])("$name", ({ action, answers, want, ...given }) => {
  const target = given.target === undefined ? "node2" : given.target;
  const world = play(fresh(), {
    inputs: [asked(1, request("a", action as FenceAction, { target }))],
    answers: scripted(answers),
  });
  expect(world.trace.join(" ")).toBe(want);
});

test.each([
  {
    name: "next device in order when the first fails",
    answers: "no =on no =on ok =off",
    want: "pdu.off pdu.status pdu.off pdu.status ipmi.off ipmi.status",
    outcome: "succeeded",
  },
  {
    name: "next device when the first does not answer; each gets half of the budget",
    answers: "time@99999 time@99999 ok =off",
    want: "pdu.off pdu.status ipmi.off ipmi.status",
    outcome: "succeeded",
  },
  {
    name: "one unknown device result makes the outcome unknown",
    answers: "time =on time =on time no =on no =on",
    want: "pdu.off pdu.status pdu.off pdu.status pdu.status ipmi.off ipmi.status ipmi.off ipmi.status",
    outcome: "unknown",
  },
  {
    name: "all failed",
    answers: "no =on no =on no =on no =on",
    want: "pdu.off pdu.status pdu.off pdu.status ipmi.off ipmi.status ipmi.off ipmi.status",
    outcome: "failed",
  },
])("two devices: $name", ({ answers, want, outcome }) => {
  const world = play(fresh(), {
    inputs: [asked(1, request("a", "off", { devices: [PDU, IPMI] }))],
    answers: scripted(answers),
  });
  expect(
    world.trace
      .filter((one) => one.includes(".") && !one.startsWith("save"))
      .map((one) => one.replace("(2)", ""))
      .join(" "),
  ).toBe(want);
  expect(world.trace.at(-1)).toBe(`reply1:${outcome}`);
  expect(world.nowMs).toBeLessThanOrEqual(10_000);
});

test.each([
  {
    name: "older term",
    stored: { term: 2, view: 1 },
    given: { term: 1, view: 9 },
    want: "reply1:refused",
  },
  {
    name: "older view of the same term",
    stored: { term: 2, view: 8 },
    given: { term: 2, view: 7 },
    want: "reply1:refused",
  },
  {
    name: "equal",
    stored: { term: 2, view: 8 },
    given: { term: 2, view: 8 },
    want: "save[a:begun] pdu.off(2) pdu.status(2) save[a:succeeded] reply1:succeeded",
  },
  {
    name: "a newer authority is stored before anything runs",
    stored: { term: 2, view: 8 },
    given: { term: 3, view: 1 },
    want: "save[3.1 a:begun] pdu.off(2) pdu.status(2) save[a:succeeded] reply1:succeeded",
  },
])("gate: $name", ({ stored, given, want }) => {
  const world = play(fresh(stored), {
    inputs: [asked(1, request("a", "off", { authority: given }))],
    answers: scripted("ok =off"),
  });
  expect(world.trace.join(" ")).toBe(want);
});

test("gate: refuses a queued request if a newer authority arrived while it waited", () => {
  const inputs = [
    asked(1, request("a", "off")),
    asked(2, request("b", "off")),
    asked(
      3,
      request("c", "off", { authority: { term: 2, view: 9 }, target: "node3", devices: [IPMI] }),
      10,
    ),
  ];
  const world = play(fresh(), {
    inputs,
    answers: (run) => (run.action === "off" ? "ok@50" : "=off"),
  });
  expect(world.trace.filter((one) => one.startsWith("reply")).toSorted()).toEqual([
    "reply1:succeeded",
    "reply2:refused",
    "reply3:succeeded",
  ]);
  expect(world.trace.filter((one) => one === "pdu.off(2)")).toHaveLength(1);
});

test.each([
  {
    name: "while it is in progress: it runs once",
    action: "off",
    atMs: 20,
    again: "boot1",
    want: "pdu.off(2) pdu.status(2) reply1:succeeded reply2:succeeded",
  },
  {
    name: "after a reboot: the node may be starting",
    action: "reboot",
    atMs: 500,
    again: "boot1",
    want: "pdu.off(2) pdu.status(2) reply1:succeeded pdu.on(2) pdu.status(2) on:succeeded reply2:succeeded",
  },
  {
    name: "after an off: one of two supplies may have power again",
    action: "off",
    atMs: 500,
    again: "boot1",
    want: "pdu.off(2) pdu.status(2) reply1:succeeded pdu.off(2) pdu.status(2) reply2:succeeded",
  },
  {
    name: "for a later boot: it runs again",
    action: "off",
    atMs: 20,
    again: "boot2",
    want: "pdu.off(2) pdu.status(2) reply1:succeeded pdu.off(2) pdu.status(2) reply2:succeeded",
  },
])("the next DC repeats the request $name", ({ action, atMs, again, want }) => {
  let powered = "=on";
  const answers = ({ action: what }: DeviceRun): string => {
    if (what === "status") return powered;
    powered = `=${what}`;
    return "ok@100";
  };
  const order = action as FenceAction;
  const first = asked(1, request("a", order, { targetBootId: "boot1" }));
  const next = { authority: { term: 2, view: 9 }, targetBootId: again };
  const world = play(fresh(), {
    inputs: [first, asked(2, request("b", order, next), atMs)],
    answers,
  });
  expect(world.trace.filter((one) => !one.startsWith("save")).join(" ")).toBe(want);
});

test.each([
  { unshared: "a", atMs: 20 },
  { unshared: "a", atMs: 500 },
  { unshared: "b", atMs: 20 },
  { unshared: "b", atMs: 500 },
])("a result is not shared if the request $unshared forbids it: $atMs ms", ({ unshared, atMs }) => {
  let powered = "=on";
  const answers = ({ action }: DeviceRun): string => {
    if (action === "status") return powered;
    powered = `=${action}`;
    return "ok@100";
  };
  const reboot = (id: string, term: number): FenceRequest =>
    request(id, "reboot", {
      authority: { term, view: 9 },
      targetBootId: "boot1",
      ...(id === unshared ? { isUnshared: true } : {}),
    });
  const inputs = [asked(1, reboot("a", 1)), asked(2, reboot("b", 2), atMs)];
  const { trace } = play(fresh(), { inputs, answers });
  expect(trace.filter((one) => one === "pdu.off(2)")).toHaveLength(2);
});

test("answers a repeat of a merged request from the ledger", () => {
  const core = fresh();
  const newer = { authority: { term: 2, view: 9 }, targetBootId: "boot1" };
  const inputs = [
    asked(1, request("a", "off", { targetBootId: "boot1" })),
    asked(2, request("b", "off", newer), 20),
    asked(3, request("b", "off", newer), 40),
    asked(4, request("b", "off", newer), 500),
  ];
  const world = play(core, {
    inputs,
    answers: (run) => (run.action === "off" ? "ok@100" : "=off"),
  });
  expect(world.trace.filter((one) => !one.startsWith("save")).join(" ")).toBe(
    "pdu.off(2) pdu.status(2) reply1:succeeded reply2:succeeded reply3:succeeded reply4:succeeded",
  );
  expect(core.ledger().map(({ fenceId, reply }) => [fenceId, reply?.fenceId])).toEqual([
    ["a", "a"],
    ["b", "b"],
  ]);
});

test("gate: answers queries from any authority without changing the stored authority", () => {
  const ask = (token: number, term: number): { atMs: number; input: FencingInput } =>
    asked(token, request(`q${token}`, "status", { authority: { term, view: 1 } }), token);
  const world = play(fresh({ term: 5, view: 1 }), {
    inputs: [
      ask(1, 4),
      ask(2, 9),
      asked(3, request("a", "off", { authority: { term: 5, view: 1 } }), 9),
    ],
    answers: (run) => (run.action === "off" ? "ok" : "=off"),
  });
  expect(world.trace.filter((one) => one.startsWith("reply"))).toEqual([
    "reply1:succeeded",
    "reply2:succeeded",
    "reply3:succeeded",
  ]);
});

test("runs one attempt per target in arrival order, and different targets in parallel", () => {
  const inputs = [
    asked(1, request("a", "off")),
    asked(2, request("b", "off")),
    asked(3, request("c", "off", { target: "node3", devices: [IPMI] })),
  ];
  const world = play(fresh(), {
    inputs,
    answers: (run) => (run.action === "off" ? "ok@100" : "=off"),
  });
  expect(world.trace.filter((one) => !one.startsWith("save")).join(" ")).toBe(
    "pdu.off(2) ipmi.off(3) pdu.status(2) ipmi.status(3) reply1:succeeded pdu.off(2) reply3:succeeded pdu.status(2) reply2:succeeded",
  );
});

test("answers a duplicate request without touching the device again, even after a restart", () => {
  const core = fresh();
  const world = play(core, {
    inputs: [
      asked(1, request("a", "off")),
      asked(2, request("a", "off"), 20),
      asked(3, request("a", "off"), 500),
    ],
    answers: (run) => (run.action === "off" ? "ok@100" : "=off"),
  });
  expect(world.trace.join(" ")).toBe(
    "save[1.5 a:begun] pdu.off(2) pdu.status(2) save[a:succeeded] reply1:succeeded reply2:succeeded reply3:succeeded",
  );
  const next = play(fresh({ term: 9, view: 9 }, [...core.ledger()]), {
    inputs: [asked(4, request("a", "off"))],
    answers: scripted(""),
  });
  expect(next.trace).toEqual(["reply4:succeeded"]);
});

test("reports an attempt that a gateway restart interrupted as unknown", () => {
  const begun: LedgerEntry = {
    fenceId: "a",
    sequence: 7,
    authority: { term: 1, view: 5 },
    action: "off",
    target: "node2",
    targetBootId: null,
    devices: ["pdu"],
    reply: null,
    powerOn: null,
  };
  const world = play(fresh({ term: 1, view: 5 }, [begun]), {
    inputs: [{ atMs: 0, input: { kind: "start" } }, asked(1, request("a", "off"))],
    answers: scripted(""),
  });
  expect(world.trace.join(" ")).toBe("save[a:unknown] reply1:unknown");
});

test("a hanging monitor does not block a fencing, but the action limit applies between power commands", () => {
  const inputs = [
    asked(1, request("m", "monitor", { target: null })),
    asked(2, request("a", "off"), 5),
    asked(3, request("b", "off", { target: "node3" }), 6),
  ];
  const world = play(fresh(), {
    inputs,
    answers: (run) =>
      run.action === "monitor" ? "ok@9000" : run.action === "off" ? "ok@100" : "=off",
  });
  expect(world.trace.filter((one) => !one.startsWith("save")).join(" ")).toBe(
    "pdu.monitor pdu.off(2) pdu.status(2) reply2:succeeded pdu.off(3) pdu.status(3) reply3:succeeded reply1:succeeded",
  );
});

test("pcmk_action_limit -1: two nodes are switched off by one device at once", () => {
  const wide = device("pdu", { pcmk_action_limit: "-1" });
  const inputs = [
    asked(1, request("a", "off", { devices: [wide] })),
    asked(2, request("b", "off", { target: "node3", devices: [wide] })),
  ];
  const world = play(fresh(), {
    inputs,
    answers: (run) => (run.action === "off" ? "ok@100" : "=off"),
  });
  expect(world.trace.filter((one) => one.startsWith("pdu")).join(" ")).toBe(
    "pdu.off(2) pdu.off(3) pdu.status(2) pdu.status(3)",
  );
});

test("pcmk_delay_base and pcmk_delay_max delay off but not status", () => {
  const slow = device("pdu", { pcmk_delay_base: "1s", pcmk_delay_max: "3s" });
  const off = play(fresh(), {
    inputs: [asked(1, request("a", "off", { devices: [slow] }), 0, 0.5)],
    answers: scripted("ok =off"),
  });
  expect(off.nowMs).toBe(2_002);
  const status = play(fresh(), {
    inputs: [asked(1, request("a", "status", { devices: [slow] }), 0, 0.5)],
    answers: scripted("=on"),
  });
  expect(status.nowMs).toBe(1);
});

test.each([
  {
    name: "action names are mapped",
    parameters: { pcmk_off_action: "shutdown", pcmk_status_action: "state" },
    action: "off",
    answers: "ok =off",
    want: "pdu.shutdown(2) pdu.state(2)",
  },
  {
    name: "pcmk_reboot_action=off leaves the node off",
    parameters: { pcmk_reboot_action: "off" },
    action: "reboot",
    answers: "ok =off",
    want: "pdu.off(2) pdu.status(2)",
  },
  {
    name: "action=off leaves the node off",
    parameters: { action: "off" },
    action: "reboot",
    answers: "ok =off",
    want: "pdu.off(2) pdu.status(2)",
  },
  {
    name: "action=reboot changes nothing",
    parameters: { action: "reboot" },
    action: "off",
    answers: "ok =off",
    want: "pdu.off(2) pdu.status(2)",
  },
  ...["status", "on", "monitor"].map(
    (name) =>
      ({
        name: `action=${name} never replaces the off`,
        parameters: { action: name },
        action: "reboot",
        answers: "ok =off ok =on",
        want: "pdu.off(2) pdu.status(2) pdu.on(2) pdu.status(2)",
      }) as const,
  ),
  {
    name: "a custom reboot action is trusted",
    parameters: { pcmk_reboot_action: "cycle" },
    action: "reboot",
    answers: "ok",
    want: "pdu.cycle(2)",
  },
  {
    name: "pcmk_off_retries",
    parameters: { pcmk_off_retries: "1" },
    action: "off",
    answers: "no =on",
    want: "pdu.off(2) pdu.status(2)",
  },
])("$name", ({ parameters, action, answers, want }) => {
  const world = play(fresh(), {
    inputs: [
      asked(
        1,
        request("a", action as FenceAction, {
          devices: [device("pdu", parameters as Record<string, string>)],
        }),
      ),
    ],
    answers: scripted(answers),
  });
  expect(world.trace.filter((one) => one.startsWith("pdu")).join(" ")).toBe(want);
});

/** Each case lists the timeout passed to the agent for each action. `stonith-timeout` is 60 s. */
test.each([
  {
    name: "stonith-timeout is for each device",
    devices: [PDU, IPMI],
    want: "pdu.off 60000 | pdu.status 20000 | ipmi.off 60000 | ipmi.status 20000",
  },
  {
    name: "pcmk_reboot_timeout overrides stonith-timeout",
    devices: [device("d", { pcmk_reboot_timeout: "120" })],
    want: "d.off 120000 | d.status 40000",
  },
  {
    name: "pcmk_off_timeout applies to the off of a reboot",
    devices: [device("d", { pcmk_off_timeout: "90s" })],
    want: "d.off 90000 | d.status 30000",
  },
  {
    name: "the longer of the off and reboot timeouts wins",
    devices: [device("d", { pcmk_off_timeout: "90s", pcmk_reboot_timeout: "30" })],
    want: "d.off 90000 | d.status 30000",
  },
  {
    name: "a shorter timeout leaves time for the next device",
    devices: [device("d", { pcmk_reboot_timeout: "5" }), PDU],
    want: "d.off 5000 | d.status 20000 | pdu.off 60000 | pdu.status 20000",
  },
  {
    name: "pcmk_status_timeout",
    devices: [device("d", { pcmk_status_timeout: "45" })],
    want: "d.off 60000 | d.status 45000",
  },
  {
    name: "pcmk_list_timeout",
    devices: [
      {
        ...device("d", { pcmk_list_timeout: "40" }),
        parameters: { pcmk_list_timeout: "40", pcmk_host_check: "dynamic-list" },
      },
    ],
    want: "d.list 40000",
  },
  {
    name: "a delay does not reduce the timeout",
    devices: [device("d", { pcmk_delay_base: "30" })],
    want: "d.off 60000 | d.status 20000",
  },
])("timeouts when no device answers: $name", ({ devices, want }) => {
  const details: string[] = [];
  const times = requestTimes(devices, {
    action: "reboot",
    target: "node2",
    deviceTimeoutMs: 60_000,
  });
  const answers = ({ device: { id }, actionName, timeoutMs }: DeviceRun): string => {
    details.push(`${id}.${actionName} ${timeoutMs}`);
    return "time@999999";
  };
  const world = play(fresh(), {
    inputs: [asked(1, request("a", "reboot", { devices, ...times }))],
    answers,
  });
  expect(details.join(" | ")).toBe(want);
  expect(world.trace.at(-1)).toMatch(/^reply1:(unknown|failed)$/);
  expect(world.nowMs).toBeLessThanOrEqual(times.timeoutMs);
});

test("does not retry a command that fails late in its timeout", () => {
  const times = requestTimes([PDU], { action: "off", target: "node2", deviceTimeoutMs: 60_000 });
  const trace = (tookMs: number): string => {
    const world = play(fresh(), {
      inputs: [asked(1, request("a", "off", times))],
      answers: scripted(`no@${tookMs} =on ok =off`),
    });
    return world.trace.filter((one) => one.startsWith("pdu")).join(" ");
  };
  expect(trace(41_000)).toBe("pdu.off(2) pdu.status(2) pdu.off(2) pdu.status(2)");
  expect(trace(43_000)).toBe("pdu.off(2) pdu.status(2)");
});

test("repeats an unanswered off before trusting a possibly stale status", () => {
  const slow = device("d", { pcmk_off_timeout: "120" });
  const times = requestTimes([slow], { action: "off", target: "node2", deviceTimeoutMs: 60_000 });
  const trace = (answers: string): string => {
    const world = play(fresh(), {
      inputs: [asked(1, request("a", "off", { devices: [slow], ...times }))],
      answers: scripted(answers),
    });
    return world.trace.filter((one) => !one.startsWith("save")).join(" ");
  };
  const twice = "d.off(2) d.status(2) d.off(2) d.status(2)";
  expect(trace("time@999999 =off ok =on@9000")).toBe(
    `${twice} d.status(2) d.status(2) reply1:unknown`,
  );
  expect(trace("time@999999 =off ok =off")).toBe(`${twice} reply1:succeeded`);
});

const DEFAULT_TIMES = requestTimes([PDU], {
  action: "off",
  target: "node2",
  deviceTimeoutMs: 60_000,
});
const STALE = { staleOffMs: { pdu: 30_000 } };

/** Each list of answers repeats its last one. */
test.each([
  {
    name: "polls a status that never changes until the timeout",
    off: "ok",
    status: "=on",
    want: "failed after 79 s, 2 off",
  },
  {
    name: "polls on after a refused repeat",
    off: "ok no",
    status: `${"=on ".repeat(30)}=off`,
    want: "succeeded after 25 s, 2 off",
  },
  {
    name: "polls after an unanswered command",
    off: "time",
    status: `${"=on ".repeat(9)}=off`,
    want: "succeeded after 5 s, 2 off",
  },
  {
    name: "waits for a busy device",
    off: "busy busy busy ok",
    status: "=off",
    want: "succeeded after 9 s, 4 off",
  },
  {
    name: "gives up a device that stays busy",
    off: "busy",
    status: "busy",
    want: "unknown after 39 s, 15 off",
  },
  {
    name: "repeats an unanswered read",
    off: "ok",
    status: "time@999999 =off",
    want: "succeeded after 5 s, 1 off",
  },
  {
    name: "gives a slow read more time",
    off: "ok",
    status: "=off@30000",
    want: "succeeded after 55 s, 2 off",
  },
  {
    name: "does not wait after a refused login",
    off: "no",
    status: "no",
    want: "failed after 0 s, 2 off",
  },
  {
    name: "does not wait for an agent that fails",
    off: "bad",
    status: "bad",
    want: "unknown after 0 s, 2 off",
  },
  {
    name: "does not wait for an agent that refuses at once",
    off: "bad",
    status: "=on",
    want: "failed after 0 s, 2 off",
  },
  {
    name: "polls after an agent has given up waiting",
    off: "bad@20000",
    status: `${"=on ".repeat(9)}=off`,
    want: "succeeded after 45 s, 2 off",
  },
  {
    name: "gives the first read its pcmk_status_timeout",
    ...STALE,
    devices: [device("pdu", { pcmk_status_timeout: "10s" })],
    off: "ok",
    status: "=on@6000 =off@6000",
    want: "succeeded after 12 s, 1 off",
  },
  {
    name: "does not let the first read hold up the command for long",
    ...STALE,
    devices: [device("pdu", { pcmk_status_timeout: "60s" })],
    off: "ok",
    status: "=on@59000 =on =off",
    want: "succeeded after 15 s, 2 off",
  },
  {
    name: "trusts a stale off only after its time",
    ...STALE,
    off: "ok",
    status: "=off",
    want: "succeeded after 31 s, 2 off",
  },
  {
    name: "trusts off at once after on",
    ...STALE,
    off: "ok",
    status: "=on =off",
    want: "succeeded after 0 s, 1 off",
  },
  {
    name: "repeats the command when on shows",
    ...STALE,
    off: "ok",
    status: "=off =off =on =off",
    want: "succeeded after 0 s, 2 off",
  },
])("a slow device: $name", ({ name: _name, off, status, want, ...given }) => {
  const left = { off: off.split(" "), status: status.split(" ") };
  const { trace, nowMs } = play(fresh(), {
    inputs: [asked(1, request("a", "off", { ...DEFAULT_TIMES, ...given }))],
    answers: ({ action }) => {
      const answers = action === "off" ? left.off : left.status;
      return answers.length > 1 ? answers.shift()! : answers[0]!;
    },
  });
  const offs = trace.filter((one) => one === "pdu.off(2)").length;
  expect(`${trace.at(-1)} after ${Math.round(nowMs / 1_000)} s, ${offs} off`).toBe(
    `reply1:${want}`,
  );
  // `quorate budget` and the race of two nodes rely on this limit
  expect(nowMs).toBeLessThanOrEqual(DEFAULT_TIMES.timeoutMs);
});

test("an off aborts the on of a reboot, and does not trust the status that preceded it", () => {
  const { trace, nowMs } = play(fresh(), {
    inputs: [asked(1, request("a", "reboot")), asked(2, request("b", "off", DEFAULT_TIMES), 100)],
    answers: ({ action }) => ({ on: "ok@20000", off: "ok" })[action as string] ?? "=off",
  });
  const steps = trace.filter((one) => !one.startsWith("save")).slice(3, 8);
  expect(steps.join(" ")).toBe("pdu.on(2) abort on:unknown pdu.status(2) pdu.off(2)");
  expect(nowMs).toBeGreaterThan(70_000);
});

test("the retry of an on gives way to the fencing of another node on its device", () => {
  const { trace, nowMs } = play(fresh(), {
    inputs: [
      asked(1, request("a", "on", { isAdvisory: true })),
      asked(2, request("b", "off", { target: "node3" }), 100),
    ],
    answers: scripted("ok@5000 ok =off"),
  });
  expect([trace.at(-1), nowMs]).toEqual(["reply2:succeeded", 122]);
});

test("the power-on after a reboot uses pcmk_on_timeout", () => {
  const slow = device("d", { pcmk_on_timeout: "100" });
  const times = requestTimes([slow], {
    action: "reboot",
    target: "node2",
    deviceTimeoutMs: 60_000,
  });
  const world = play(fresh(), {
    inputs: [asked(1, request("a", "reboot", { devices: [slow], ...times }))],
    answers: scripted("ok =off ok@99000 =on"),
  });
  expect(world.trace.at(-1)).toBe("on:succeeded");
});

test("reports unknown if the gateway fenced its own node and is still running", () => {
  const world = play(fresh(null, [], "node2"), {
    inputs: [asked(1, request("a", "reboot"))],
    answers: scripted("ok =off"),
  });
  expect(world.trace.at(-1)).toBe("reply1:unknown");
  expect(world.trace).not.toContain("pdu.on(2)");
});

test("completes a reboot even if a newer view requests another fencing meanwhile", () => {
  const powered = new Map<string | null, string>();
  const answers = ({ actionName, plug }: DeviceRun): string => {
    if (actionName === "status") return powered.get(plug) ?? "=on";
    powered.set(plug, `=${actionName}`);
    return "ok";
  };
  const newer = { target: "node3", authority: { term: 1, view: 6 } };
  const inputs = [asked(1, request("a", "reboot")), asked(2, request("b", "reboot", newer), 1)];
  const { trace } = play(fresh(), { inputs, answers });
  expect(trace.filter((one) => one.startsWith("pdu.on"))).toEqual(["pdu.on(2)", "pdu.on(3)"]);
});

test("the ledger keeps a bounded number of ended attempts and forgets the oldest", () => {
  const core = fresh();
  const inputs = Array.from({ length: LEDGER_LIMIT + 3 }, (_, at) =>
    asked(at, request(`f${at}`, "off"), at * 100),
  );
  play(core, { inputs, answers: (run) => (run.action === "off" ? "ok" : "=off") });
  expect(core.ledger()).toHaveLength(LEDGER_LIMIT);
  expect(core.ledger()[0]?.fenceId).toBe("f3");
});

test("times out an adapter that never answers and ignores its late answer", () => {
  const core = fresh();
  expect(
    core
      .step(
        {
          kind: "request",
          token: 1,
          request: request("a", "off", { timeoutMs: 1_000 }),
          chance: 0,
        },
        0,
      )
      .at(-1)?.kind,
  ).toBe("runDevice");
  const late = core.step({ kind: "tick" }, 5_000);
  expect(late.map((effect) => effect.kind)).toEqual(["persist", "reply"]);
  expect(
    core.step(
      {
        kind: "deviceResult",
        runId: 1,
        result: { kind: "done", powered: false, targets: [], detail: "" },
      },
      5_001,
    ),
  ).toEqual([]);
});

// Whatever the devices do, every request gets exactly one reply per token, `succeeded` implies that
// the node is off, and power commands are sent only after the ledger entry is durable.
test.each(Array.from({ length: 200 }, (_, seed) => seed))(
  "random devices, requests and authorities, seed %i",
  (seed) => {
    const prng = new Prng(seed);
    const powered = new Map([
      ["1", true],
      ["2", true],
      ["3", true],
    ]);
    const core = fresh();
    const tokens = 3 + prng.below(6);
    const inputs = Array.from({ length: tokens }, (_, token) => {
      const target = `node${1 + prng.below(3)}`;
      const action = (["off", "reboot", "status", "off"] as const)[prng.below(4)] ?? "off";
      return asked(
        token,
        request(`f${prng.below(5)}`, action, {
          target,
          devices: prng.below(2) === 0 ? [PDU, IPMI] : [IPMI],
          authority: { term: 1 + prng.below(3), view: 1 },
          timeoutMs: 2_000 + prng.below(8_000),
        }),
        prng.below(3_000),
        prng.below(100) / 100,
      );
    });
    const answers = (run: DeviceRun): string => {
      const luck = prng.below(10);
      const took = `@${1 + prng.below(luck > 7 ? 9_000 : 50)}`;
      if (luck === 0) return `no${took}`;
      if (luck === 1) return `bad${took}`;
      if (run.action === "status")
        return luck === 2
          ? `=?${took}`
          : `=${(powered.get(run.plug ?? "") ?? true) ? "on" : "off"}${took}`;
      if (luck > 3 || luck === 2) powered.set(run.plug ?? "", run.action === "on");
      return luck === 2 ? `time${took}` : `ok${took}`;
    };
    const replies = new Map<number, number>();
    let saved = new Set<string>();
    const world: World = { nowMs: 0, trace: [], details: [], abortMs: null, due: [...inputs] };
    for (
      let steps = 0;
      steps < 3_000 && (world.due.length > 0 || core.nextWakeMs() !== null);
      steps += 1
    ) {
      world.due.sort((a, b) => a.atMs - b.atMs);
      const wakeMs = core.nextWakeMs() ?? Number.POSITIVE_INFINITY;
      const next = world.due[0];
      const takes = next !== undefined && next.atMs <= wakeMs;
      world.nowMs = Math.max(world.nowMs, takes ? next.atMs : wakeMs);
      const input: FencingInput = takes
        ? (world.due.shift()?.input ?? { kind: "tick" })
        : { kind: "tick" };
      let fresh: readonly LedgerEntry[] = [];
      for (const effect of core.step(input, world.nowMs)) {
        if (effect.kind === "persist") {
          fresh = effect.put;
          saved = new Set([...saved, ...effect.put.map((entry) => entry.target)]);
        }
        if (effect.kind === "runDevice" && effect.run.action === "off")
          expect(saved).toContain(effect.run.target);
        if (effect.kind === "reply") {
          replies.set(effect.token, (replies.get(effect.token) ?? 0) + 1);
          const ended = fresh.find((entry) => entry.reply === effect.reply);
          if (ended?.reply?.outcome === "succeeded")
            expect(powered.get(ended.target.slice(-1))).toBe(false);
        }
        perform(world, effect, answers);
      }
    }
    expect([...replies.keys()].toSorted((a, b) => a - b)).toEqual(inputs.map((_, at) => at));
    expect([...replies.values()].every((count) => count === 1)).toBe(true);
    expect(core.ledger().every((entry) => entry.reply !== null)).toBe(true);
  },
);

test.each([
  {
    name: "the list contains the node",
    parameters: {},
    answers: "list:node1,node2 ok =off",
    want: "d.list d.off(node2) d.status(node2) reply1:succeeded",
  },
  {
    name: "the list has the node as a plug alias",
    parameters: {},
    answers: "list:1=node1,2=node2 ok =off",
    want: "d.list d.off(2) d.status(2) reply1:succeeded",
  },
  {
    name: "the host map gives the device's name for the node",
    parameters: { pcmk_host_check: "dynamic-list", pcmk_host_map: "node2:web" },
    answers: "list:web ok =off",
    want: "d.list d.off(web) d.status(web) reply1:succeeded",
  },
  {
    name: "a fixed plug is kept",
    parameters: { port: "7" },
    answers: "list:7=node2 ok =off",
    want: "d.list d.off(7) d.status(7) reply1:succeeded",
  },
  {
    name: "the fixed plug of another node gets no command",
    parameters: { port: "node1" },
    answers: "list:node1,node2",
    want: "d.list reply1:failed",
  },
  {
    name: "an ambiguous name gets no command",
    parameters: {},
    answers: "list:103=node2,903=node2",
    want: "d.list reply1:failed",
  },
  {
    name: "a device that does not know the node gets no command",
    parameters: {},
    answers: "list:node1,node3",
    want: "d.list reply1:failed",
  },
  {
    name: "falls back to status if list fails",
    parameters: {},
    answers: "no =on ok =off",
    want: "d.list d.status(node2) d.off(node2) d.status(node2) reply1:succeeded",
  },
  {
    name: "skips the device if list and status both fail",
    parameters: {},
    answers: "bad bad bad",
    want: "d.list d.status(node2) d.status(node2) reply1:failed",
  },
  {
    name: "retries a list that times out, then skips the device",
    parameters: {},
    answers: "time time",
    want: "d.list d.list reply1:failed",
  },
  {
    name: "no fallback to status with an explicit dynamic-list",
    parameters: { pcmk_host_check: "Dynamic-List" },
    answers: "bad bad",
    want: "d.list d.list reply1:failed",
  },
  {
    name: "no fallback to status with a fixed plug",
    parameters: { port: "7" },
    answers: "bad bad",
    want: "d.list d.list reply1:failed",
  },
  {
    name: "pcmk_host_check=status",
    parameters: { pcmk_host_check: "status" },
    answers: "=on ok =off",
    want: "d.status(node2) d.off(node2) d.status(node2) reply1:succeeded",
  },
  {
    name: "the status of the node cannot be read",
    parameters: { pcmk_host_check: "status" },
    answers: "bad bad",
    want: "d.status(node2) d.status(node2) reply1:failed",
  },
])("dynamic host check: $name", ({ parameters, answers, want }) => {
  const asking: FenceDevice = {
    id: "d",
    agent: "fence_test",
    parameters: parameters as Record<string, string>,
  };
  const world = play(fresh(), {
    inputs: [asked(1, request("a", "off", { devices: [asking] }))],
    answers: scripted(answers),
  });
  expect(world.trace.filter((one) => !one.startsWith("save")).join(" ")).toBe(want);
});

test("a try that times out does not hide why the previous try failed", () => {
  const plugin: FenceDevice = { id: "d", agent: "external/test", parameters: {} };
  const world = play(fresh(), {
    inputs: [asked(1, request("a", "off", { devices: [plugin] }))],
    answers: scripted("bad time"),
  });
  expect(world.details).toEqual([expect.stringContaining("d: list: bad; then status: time")]);
});

test("moves to the next device if the first does not know the node, and still applies the delay", () => {
  const asking: FenceDevice = { id: "d", agent: "fence_test", parameters: {} };
  const slow = device("pdu", { pcmk_delay_base: "1s" });
  const world = play(fresh(), {
    inputs: [asked(1, request("a", "off", { devices: [asking, slow] }))],
    answers: scripted("list:node1 ok =off"),
  });
  expect(world.trace.filter((one) => !one.startsWith("save")).join(" ")).toBe(
    "d.list pdu.off(2) pdu.status(2) reply1:succeeded",
  );
  expect(world.nowMs).toBeGreaterThan(1_000);
});

test.each([
  { action: "off", answers: "ok =off", want: "d.off(node2) d.status(node2) reply1:succeeded" },
  { action: "reboot", answers: "ok =off", want: "d.off(node2) d.status(node2) reply1:succeeded" },
])("verifies the result of external/ipmi: $action", ({ action, answers, want }) => {
  const plugin: FenceDevice = {
    id: "d",
    agent: "external/ipmi",
    parameters: { pcmk_host_list: "node2" },
  };
  const world = play(fresh(), {
    inputs: [asked(1, request("a", action as FenceAction, { devices: [plugin] }))],
    answers: scripted(answers),
  });
  expect(world.trace.filter((one) => !one.startsWith("save")).join(" ")).toContain(want);
});

test.each([
  { action: "off", answers: "ok", want: "d.off(node2) reply1:succeeded" },
  { action: "reboot", answers: "ok", want: "d.reboot(node2) reply1:succeeded" },
  { action: "reboot", answers: "bad bad", want: "d.reboot(node2) d.reboot(node2) reply1:unknown" },
])(
  "trusts a plug-in without power status only if it reports success: $action, $answers",
  ({ action, answers, want }) => {
    const plugin: FenceDevice = {
      id: "d",
      agent: "external/ssh",
      parameters: { pcmk_host_list: "node2" },
    };
    const world = play(fresh(), {
      inputs: [asked(1, request("a", action as FenceAction, { devices: [plugin] }))],
      answers: scripted(answers),
    });
    expect(world.trace.filter((one) => !one.startsWith("save")).join(" ")).toBe(want);
  },
);

const powerCheck = (target: string): FenceRequest =>
  request("check", "status", { target, isAdvisory: true });

test.each([
  { name: "of the same node", target: "node2", abortMs: 20, offAtMs: 120 },
  { name: "of another node", target: "node3", abortMs: 20, offAtMs: 120 },
  { name: "that ignores the abort", target: "node3", abortMs: null, offAtMs: 600 },
])("a power check $name yields to a fencing", ({ target, abortMs, offAtMs }) => {
  const inputs = [asked(1, powerCheck(target)), asked(2, request("f", "off"), 100)];
  const until = (untilMs: number): string[] =>
    play(fresh(), { inputs, answers: scripted("=on@9000 ok =off"), abortMs, untilMs }).trace;
  expect(until(100)).toEqual(expect.arrayContaining(["reply1:refused", "abort"]));
  expect(until(offAtMs - 1)).not.toContain("pdu.off(2)");
  expect(until(offAtMs)).toContain("pdu.off(2)");
  expect(until(offAtMs + 10)).toContain("reply2:succeeded");
});

test("a power check of another node waits until the fencing on its device is done", () => {
  const inputs = [asked(1, request("f", "off")), asked(2, powerCheck("node3"), 1)];
  const { trace } = play(fresh(), { inputs, answers: scripted("ok@50 =on =off =off") });
  expect(trace.filter((line) => !line.startsWith("save")).join(" ")).toBe(
    "pdu.off(2) pdu.status(2) pdu.status(2) reply1:succeeded pdu.status(3) reply2:succeeded",
  );
});

test("a probe is answered at once, and aborts the power checks", () => {
  const probe = request("probe", "monitor", { target: null, devices: [], isAdvisory: true });
  const inputs = [asked(1, powerCheck("node3")), asked(2, probe, 100)];
  const { trace } = play(fresh(), { inputs, answers: scripted("=on@9000"), untilMs: 100 });
  expect(trace.join(" ")).toBe("pdu.status(3) abort reply1:refused reply2:succeeded");
});

test("aborts a power check whose adapter never answers", () => {
  const core = fresh();
  const [run] = core.step(asked(1, powerCheck("node3")).input, 0).filter((one) => "run" in one);
  expect(core.step({ kind: "tick" }, core.nextWakeMs()!)).toContainEqual({
    kind: "abortDevice",
    runId: run!.runId,
  });
});

const agent = (name, parameters = {}) => ({
  id: "d",
  agent: `fence_${name}`,
  parameters: { pcmk_host_list: "node2", ...parameters },
});
const withoutSaves = ({ trace }) =>
  trace
    .filter((one) => !one.startsWith("save"))
    .join(" ")
    .replaceAll("(node2)", "");

test.each([
  {
    name: "a switch port stays closed",
    device: agent("ifmib"),
    answers: "ok =off",
    want: "d.off d.status reply1:succeeded",
  },
  {
    name: "a crash report needs no status",
    device: agent("kdump"),
    answers: "ok",
    want: "d.off reply1:succeeded",
  },
  {
    name: "a crash is waited for only once",
    device: agent("kdump"),
    answers: "bad",
    want: "d.off reply1:unknown",
  },
  {
    name: "a heuristic is no fencing",
    device: agent("heuristics_ping"),
    answers: "",
    want: "reply1:failed",
  },
  {
    name: "a heuristic serves as a condition",
    device: agent("heuristics_ping"),
    marks: { isCondition: true },
    answers: "ok",
    want: "d.off reply1:succeeded",
  },
  { name: "a refused agent is not run", device: agent("ovh"), answers: "", want: "reply1:failed" },
  {
    name: "method=cycle keeps the verified off",
    device: agent("ipmilan", { method: "cycle", pcmk_reboot_action: "off" }),
    answers: "ok =off",
    want: "d.off d.status reply1:succeeded",
  },
  {
    name: "pcmk_off_action=reboot keeps the verified off",
    device: agent("ipmilan", { pcmk_off_action: "reboot", pcmk_reboot_action: "off" }),
    answers: "ok =off",
    want: "d.off d.status reply1:succeeded",
  },
  {
    name: "a cycle is one step",
    device: agent("ipmilan", { quorate_cycle: "true" }),
    answers: "ok",
    want: "d.reboot reply1:succeeded",
  },
  {
    name: "a failed cycle is not repeated",
    device: agent("ipmilan", { quorate_cycle: "true" }),
    answers: "bad",
    want: "d.reboot reply1:unknown",
  },
])("a reboot follows the device's description: $name", ({ device, marks, answers, want }) => {
  const inputs = [asked(1, request("a", "reboot", { devices: [device], ...marks }))];
  expect(withoutSaves(play(fresh(), { inputs, answers: scripted(answers) }))).toBe(want);
});

test.each([
  {
    name: "ends the attempt",
    bootId: "b1",
    want: /^d.off abort\S* reply1:unknown reply2:succeeded$/,
  },
  { name: "of another boot ends nothing", bootId: "b0", want: /reply1:succeeded d.on/ },
])("a cancellation $name", ({ bootId, want }) => {
  const reboot = request("a", "reboot", { devices: [agent("ipmilan")], targetBootId: "b1" });
  const marks = { devices: [], targetBootId: bootId, isAdvisory: true, isCancellation: true };
  const inputs = [asked(1, reboot), { ...asked(2, request("c", "monitor", marks)), atMs: 500 }];
  const world = play(fresh(), { inputs, answers: scripted("ok@2000 =off ok =on") });
  expect(withoutSaves(world)).toMatch(want);
});

test.each([
  {
    name: "during the delay sends no command",
    parameters: { pcmk_delay_base: "5s" },
    answers: "",
    want: /^reply2:succeeded reply1:failed$/,
  },
  {
    name: "after a command without effect repeats none, and tries no other device",
    answers: `ok ${"=on ".repeat(99)}`,
    want: /^d.off (d.status )+reply2:succeeded (d.status )+reply1:failed$/,
  },
  {
    name: "still awaits a late power-off, and restores the power",
    answers: `ok ${"=on ".repeat(16)} =off ok =on`,
    want: /^d.off (d.status )+reply2:succeeded (d.status )+reply1:succeeded d.on/,
  },
  {
    name: "restores the power after a command that got no answer",
    answers: "time@2000 =off ok =on",
    want: /^d.off reply2:succeeded d.status reply1:succeeded d.on/,
  },
  {
    name: "awaits an unanswered command although the status is unreadable at first",
    answers: "time@2000 time bad =off ok =on",
    want: /^d.off reply2:succeeded (d.status ){3}reply1:succeeded d.on/,
  },
  {
    name: "just before the repeat of a failed command restores the power",
    answers: "bad@400 =off =off ok =on",
    want: /^d.off d.status reply2:succeeded d.status reply1:succeeded d.on/,
  },
  {
    name: "of another boot changes nothing",
    bootId: "b0",
    answers: `ok ${"=on ".repeat(99)}`,
    want: /reply2:succeeded .*d.off/,
  },
])("a withdrawal $name", ({ parameters = {}, bootId = "b1", answers, want }) => {
  const devices = [agent("ipmilan", parameters), IPMI];
  const reboot = request("a", "reboot", { devices, targetBootId: "b1", timeoutMs: 120_000 });
  const marks = { devices: [], targetBootId: bootId, isAdvisory: true, isWithdrawal: true };
  const inputs = [asked(1, reboot), asked(2, request("w", "monitor", marks), 500)];
  expect(withoutSaves(play(fresh(), { inputs, answers: scripted(answers) }))).toMatch(want);
});

test("a failure names the device and its address, without credentials", () => {
  const devices = [agent("ipmilan", { ip: "admin:pw@10.0.0.12" })];
  const inputs = [asked(1, request("a", "off", { devices }))];
  const { details } = play(fresh(), { inputs, answers: () => "time" });
  expect(details[0]).toMatch(/^d at 10\.0\.0\.12: off/);
});

test.each([
  { name: "the plug of a switch", type: "apc", want: /^d plug node2: off/ },
  { name: "no plug of an observer", type: "kdump", want: /^d: off/ },
  { name: "an unmet condition", type: "heuristics_ping", want: /^d: its condition is not met: / },
])("a failure names $name", ({ type, want }) => {
  const marks = { devices: [agent(type)], isCondition: true };
  const inputs = [asked(1, request("a", "off", marks))];
  expect(play(fresh(), { inputs, answers: () => "bad" }).details[0]).toMatch(want);
});

test("the delay of a switch still applies after a device that only waited for a crash", () => {
  const devices = [{ ...agent("kdump"), id: "k" }, agent("ipmilan", { pcmk_delay_base: "15s" })];
  const inputs = [asked(1, request("a", "off", { devices, timeoutMs: 100_000 }))];
  const world = play(fresh(), { inputs, answers: scripted("bad ok =off") });
  expect(world.nowMs).toBeGreaterThan(15_000);
  expect(world.trace.at(-1)).toBe("reply1:succeeded");
});

test("an agent that reports an unknown machine as off is not searched by its status", () => {
  const devices = [agent("cisco_ucs", { pcmk_host_list: "", missing_as_off: "1" })];
  const inputs = [asked(1, request("a", "off", { devices }))];
  const world = play(fresh(), { inputs, answers: scripted("bad bad") });
  expect(withoutSaves(world)).toBe("d.list d.list reply1:failed");
});

test.each([
  { name: "a device check waits", targetBootId: null, want: "succeeded" },
  { name: "the check of a suspect does not wait", targetBootId: "boot", want: "unknown" },
])("$name for a busy device", ({ targetBootId, want }) => {
  const inputs = [asked(1, { ...powerCheck("node2"), targetBootId })];
  const { trace } = play(fresh(), { inputs, answers: scripted("busy busy =on") });
  expect(trace.at(-1)).toBe(`reply1:${want}`);
});
