/**
 * Tests whether a resource counts as active at its stop, given its history.
 */
import type { ExecutorEffect, Operation, OperationResult } from "@quorate/executor";
import { expect, test } from "vitest";
import { settled } from "./agent-run.ts";
import { withStopActivity } from "./stop-activity.ts";

/** Parses `start=a` (a successful start with parameter a) or `start=a!1` (exit code 1). */
function resultOf(text: string, callId: number): OperationResult {
  const [, task = "", value = "", rc = "0"] = /^([\w-]+)=(\w+)(?:!(\d+))?$/.exec(text) ?? [];
  const times = { startedAtMs: 1, rcChangedAtMs: 1, execMs: 1, queueMs: 0 };
  const operation = operationOf(task, value);
  return { operation, callId, status: "done", rc: Number(rc), exitReason: "", ...times };
}

function operationOf(task: string, value: string): Operation {
  const agent = { class: "ocf", provider: "p", type: `agent-${value}` };
  const times = { intervalMs: 0, timeoutMs: 1_000, targetRc: 0 };
  return {
    transitionKey: "k",
    resource: "r",
    agent,
    task,
    ...times,
    parameters: { value },
    meta: {},
  };
}

test.each([
  { name: "a start", history: "start=old", active: true },
  { name: "a start that failed half-way", history: "start=old!1", active: true },
  { name: "a start without an agent", history: "start=old!5", active: false },
  {
    name: "new parameters without a restart",
    history: "start=older reload-agent=old",
    active: true,
  },
  {
    name: "a probe that found the resource running",
    history: "start=older stop=older monitor=old",
    active: true,
  },
  {
    name: "a probe that found the resource stopped",
    history: "monitor=old!7",
    active: false,
  },
  { name: "a probe that failed", history: "monitor=old!1", active: true },
  { name: "a stop that failed", history: "start=old stop=older!1", active: true },
  { name: "a successful stop", history: "start=old stop=old", active: false },
  { name: "no operation", history: "", active: true },
])("after $name, active is $active", ({ history, active }) => {
  const results = history
    .split(" ")
    .filter(Boolean)
    .map((text, at) => resultOf(text, at + 1));
  const store = {
    range: (prefix: string) =>
      results.map((result): [string, Uint8Array] => {
        const key = `${prefix}${result.operation.task}/0`;
        return [key, Buffer.from(JSON.stringify(result))];
      }),
  };
  const seen: unknown[] = [];
  const run = withStopActivity(({ operation, active: mayRun }) => {
    seen.push([operation, mayRun]);
    return settled({ status: "done", rc: 0, exitReason: "" });
  }, store);
  const given = { callId: 9, session: "s", authority: { term: 1, view: 1 }, active: false };
  for (const task of ["stop", "start"]) {
    const operation = { ...operationOf(task, "now"), timeoutMs: 5 };
    run({ kind: "spawn", ...given, operation } satisfies ExecutorEffect);
  }
  expect(seen).toEqual([
    [{ ...operationOf("stop", "now"), timeoutMs: 5 }, active],
    [{ ...operationOf("start", "now"), timeoutMs: 5 }, false],
  ]);
});
