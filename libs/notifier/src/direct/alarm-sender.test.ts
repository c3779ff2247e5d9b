import type { ClusterEvent, DirectAlarm } from "@quorate/core";
import { expect, test } from "vitest";
import { alertUpdatesOf } from "../alert-lifecycle.ts";
import type { Route } from "../routing.ts";
import type { Silence } from "../silence.ts";
import { AlarmSender } from "./alarm-sender.ts";

const LOST: DirectAlarm = {
  type: "node.lost",
  severity: "error",
  node: "n2",
  resource: null,
  message: "n2 does not respond",
  data: {},
  remedy: "Run `quorate status -1`",
};
const MINUTE_MS = 60_000;

function sender(route: Partial<Route> = {}, silences: readonly Silence[] = []) {
  const state = { nowMs: 0, isAway: false, attempts: 0, received: [] as ClusterEvent[] };
  const quiet = (): void => {};
  const nowMs = (): number => state.nowMs;
  const subject = new AlarmSender("n1", {
    timers: { nowMs, wallMs: nowMs, after: () => quiet, every: () => quiet },
    log: { debug: quiet, info: quiet, warn: quiet, error: quiet },
    routes: () => [{ name: "pager", match: ["*"], severityMin: "info", ...route }],
    silences: () => silences,
    deliver(_, { event }, onOutcome) {
      state.attempts += 1;
      if (state.isAway) return onOutcome({ kind: "failed", reason: "no answer" });
      state.received.push(event);
      onOutcome({ kind: "delivered" });
    },
  });
  /** Reports these alarms every second. */
  const run = (alarms: readonly DirectAlarm[] | null, forMs: number): void => {
    for (const endMs = state.nowMs + forMs; state.nowMs < endMs; state.nowMs += 1_000)
      subject.update(alarms);
  };
  return { state, run, types: () => state.received.map(({ type }) => type) };
}

test("an alarm is sent once, repeated after half an hour, and closed under the same key", () => {
  const { state, run } = sender({ match: ["node.lost"], severityMin: "error", nodes: ["n2"] });
  run([LOST], 31 * MINUTE_MS);
  run(null, MINUTE_MS);
  const updates = state.received.flatMap((event) => alertUpdatesOf(event, "web"));
  expect(updates.map(({ isOver }) => isOver)).toEqual([false, false, true]);
  expect(new Set(updates.map(({ key, severity }) => `${key} ${severity}`))).toEqual(
    new Set(["web/cluster.problem/n1//cannot-commit critical"]),
  );
});

test("outages that come and go give at most 12 alarms in 10 minutes, each with its end", () => {
  const { run, types } = sender();
  for (let times = 0; times < 30; times += 1) {
    run([LOST], 10_000);
    run(null, 10_000);
  }
  expect(types()).toEqual(Array(12).fill(["node.lost", "cluster.problem-ended"]).flat());
});

test("a recipient that is away is retried with growing pauses, and gets the alarm later", () => {
  const { state, run, types } = sender();
  state.isAway = true;
  run([LOST], 5 * MINUTE_MS);
  expect(state.attempts).toBeLessThan(16);
  state.isAway = false;
  run([LOST], MINUTE_MS);
  expect(types()).toEqual(["node.lost"]);
});

test("a silence holds an alarm back until it ends", () => {
  const silence = { id: "1", recipients: ["pager"], reason: "", by: "root" };
  const { run, types } = sender({}, [{ ...silence, fromMs: 0, untilMs: MINUTE_MS }]);
  run([LOST], MINUTE_MS);
  expect(types()).toEqual([]);
  run([LOST], 1_000);
  expect(types()).toEqual(["node.lost"]);
});

test("a recipient that wants no such alarm gets no end either", () => {
  const { run, types } = sender({ match: ["cib.*"] });
  run([LOST], MINUTE_MS);
  run(null, MINUTE_MS);
  expect(types()).toEqual([]);
});

test("a new notifier closes the alert that its predecessor may have left open", () => {
  const { state, run } = sender({ wantsEnds: true });
  run([], MINUTE_MS);
  expect(state.received).toEqual([]);
  run(null, MINUTE_MS);
  expect(state.received.flatMap((event) => alertUpdatesOf(event, "web"))).toMatchObject([
    { key: "web/cluster.problem/n1//cannot-commit", isOver: true },
  ]);
});
