import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type Readiness, createReadiness } from "./readiness.ts";

let notified: string[];
const notify = (states: readonly string[]): void => void notified.push(states.join(" "));

beforeEach(() => {
  notified = [];
  vi.useFakeTimers();
});
afterEach(() => vi.useRealTimers());

test("is ready when all conditions hold, notifies once, and is never ready after stopping", () => {
  const readiness = createReadiness(["bus", "store"], { notify });
  expect(readiness.ready()).toEqual({ ready: false, missing: ["bus: not yet", "store: not yet"] });
  readiness.set("bus", true, "");
  expect([readiness.ready(), notified]).toEqual([
    { ready: false, missing: ["store: not yet"] },
    [],
  ]);
  readiness.set("store", true, "");
  expect([readiness.ready(), notified]).toEqual([
    { ready: true, missing: [] },
    ["READY=1 STATUS="],
  ]);
  readiness.stopping();
  expect(readiness.ready()).toEqual({ ready: false, missing: ["stopping: asked to stop"] });
  vi.advanceTimersByTime(60_000);
  expect(notified).toEqual(["READY=1 STATUS=", "STOPPING=1"]);
});

function waiting(): Readiness {
  const readiness = createReadiness(["rpc"], { others: ["cluster"], notify });
  readiness.set("cluster", false, "not heard: node2,\nnode3");
  readiness.set("rpc", true, "");
  expect(notified).toEqual([]);
  return readiness;
}

const STATUS = "STATUS=Waiting: not heard: node2, node3";

test("startup waits 10 s for external conditions, and reports the missing ones", () => {
  waiting();
  vi.advanceTimersByTime(9_900);
  expect(notified).toEqual([STATUS]);
  vi.advanceTimersByTime(200);
  expect(notified).toEqual([STATUS, "READY=1"]);
});

test("waitNoLonger() completes startup immediately", () => {
  waiting().waitNoLonger();
  expect(notified).toEqual([`READY=1 ${STATUS}`]);
});

test("the service's own conditions are waited for indefinitely", () => {
  createReadiness(["store"], { others: ["bus"], notify }).set("bus", true, "");
  vi.advanceTimersByTime(600_000);
  expect(notified.filter((text) => text.includes("READY"))).toEqual([]);
});

test("a condition that fails later is reported only if the failure persists", () => {
  const readiness = createReadiness([], { others: ["cluster"], notify });
  readiness.set("cluster", true, "");
  notified = [];
  readiness.set("cluster", false, "no leader is known");
  vi.advanceTimersByTime(500);
  readiness.set("cluster", true, "");
  vi.advanceTimersByTime(5_000);
  expect(notified).toEqual([]);
  readiness.set("cluster", false, "no quorum");
  vi.advanceTimersByTime(1_000);
  readiness.set("cluster", true, "");
  vi.advanceTimersByTime(1_000);
  expect(notified).toEqual(["STATUS=Waiting: no quorum", "STATUS="]);
});
