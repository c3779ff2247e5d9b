import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type ExecutorEffect,
  type ExecutorReply,
  type ExecutorRequest,
  type Operation,
  createExecutorCore,
} from "@quorate/executor";
import { openStore, parseConfig, silentLogger, systemClock } from "@quorate/runtime";
import { expect, test } from "vitest";
import { settled } from "./agents/agent-run.ts";
import { hostExecutor } from "./run-executor-loop.ts";
import { reap } from "./agents/reap-leftover-agents.ts";

test("reports progress after each command, so that a burst is not mistaken for a hang", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-loop-"));
  const store = openStore(join(folder, "store"));
  const trace: string[] = [];
  const { executor } = parseConfig({
    file: "test.yaml",
    text: "{ cluster: t, node: n1, nodes: [{ name: n1, address: 127.0.0.1 }], nats: { servers: [nats://127.0.0.1:4222] } }",
    env: {},
  });
  const host = hostExecutor({
    core: createExecutorCore({
      node: "n1",
      bootId: "b",
      session: "s",
      config: executor,
      stored: [],
    }),
    store,
    clock: systemClock,
    log: silentLogger,
    report: () => {},
    result: () => {},
    repeatEnd: () => {},
    run: ({ operation }) => {
      trace.push(operation.resource);
      return settled({ status: "done", rc: 0, exitReason: "" });
    },
    progress: () => trace.at(-1) !== "progress" && void trace.push("progress"),
  });
  const ask = (request: ExecutorRequest): Promise<ExecutorReply> =>
    new Promise((resolve) => host.loop.request(request, "bus", resolve));
  const authority = { term: 1, view: 1 };
  const operation = (resource: string): Operation => ({
    transitionKey: resource,
    resource,
    agent: { class: "ocf", provider: "p", type: "t" },
    task: "monitor",
    intervalMs: 0,
    timeoutMs: 1_000,
    targetRc: 0,
    parameters: {},
    meta: {},
  });
  host.loop.start();
  host.loop.quorum(true);
  await ask({ kind: "claim", authority, dc: "dc" });
  trace.length = 0;
  const resources = ["a", "b", "c", "d"];
  const replies = await Promise.all(
    resources.map((resource, index) =>
      ask({
        kind: "execute",
        authority,
        session: "s",
        sequence: index + 1,
        budgetMs: 60_000,
        operation: operation(resource),
      }),
    ),
  );
  await host.settle(30_000);
  expect(replies.map(({ kind }) => kind)).toEqual(resources.map(() => "accepted"));
  expect(
    trace.filter((word, index) => word !== "progress" && trace[index + 1] !== "progress"),
  ).toEqual([]);
  expect(trace.filter((word) => word !== "progress")).toEqual(resources);
  await host.stop();
  await store.close();
  rmSync(folder, { recursive: true });
});

test("cancels a start, but not a stop, if quorum is lost during the disk write", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-loop-"));
  const store = openStore(join(folder, "store"));
  const begun: string[] = [];
  const results: string[] = [];
  let onWrite = (): void => {};
  const slowStore = {
    write: async (changes: Parameters<typeof store.write>[0]) => {
      await store.write(changes);
      onWrite();
    },
  };
  const host = hostExecutor({
    core: createExecutorCore({
      node: "n1",
      bootId: "b",
      session: "s",
      config: { parallelMax: 4, membershipLossMs: 5_000 },
      stored: [],
    }),
    store: slowStore as never,
    clock: systemClock,
    log: silentLogger,
    report: () => {},
    progress: () => {},
    result: ({ operation, status }) => void results.push(`${operation.task} ${status}`),
    repeatEnd: () => {},
    run: ({ operation }) => {
      begun.push(operation.task);
      return settled({ status: "done", rc: 0, exitReason: "" });
    },
  });
  const authority = { term: 1, view: 1 };
  const ask = (request: ExecutorRequest): Promise<ExecutorReply> =>
    new Promise((resolve) => host.loop.request(request, "bus", resolve));
  const execute = (task: Operation["task"], sequence: number): Promise<ExecutorReply> => {
    const operation = {
      transitionKey: task,
      resource: task,
      agent: { class: "ocf", provider: "p", type: "t" },
      task,
      intervalMs: 0,
      timeoutMs: 1_000,
      targetRc: 0,
      parameters: {},
      meta: {},
    };
    return ask({ kind: "execute", authority, session: "s", sequence, budgetMs: 60_000, operation });
  };
  host.loop.start();
  host.loop.quorum(true);
  await ask({ kind: "claim", authority, dc: "dc" });
  for (const [index, task] of (["start", "stop"] as const).entries()) {
    host.loop.quorum(true);
    onWrite = () => {
      host.loop.quorum(false);
      onWrite = () => {};
    };
    await execute(task, index + 1);
    while (results.length <= index) await host.settle(30_000);
  }
  expect([begun, results]).toEqual([["stop"], ["start cancelled", "stop done"]]);
  await host.stop();
  await store.close();
  rmSync(folder, { recursive: true });
});

/** Measures CPU time in milliseconds, which does not depend on the machine's load. */
async function cost(work: () => Promise<void>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

test("scans the process list only once for all leftover agents after a restart", async () => {
  const agent = { class: "ocf", provider: "p", type: "t" };
  const leftovers = Array.from(
    { length: 200 },
    (_, callId): Extract<ExecutorEffect, { kind: "reap" }> => {
      const times = { intervalMs: 10_000, timeoutMs: 1_000, targetRc: 0 };
      const operation = {
        transitionKey: "k",
        resource: `r${callId}`,
        agent,
        task: "monitor",
        ...times,
        parameters: {},
        meta: {},
      };
      return { kind: "reap", callId, session: "former", operation, pid: null, startTime: null };
    },
  );
  const folder = mkdtempSync(join(tmpdir(), "quorate-loop-"));
  const store = openStore(join(folder, "store"));
  const { promise: allGone, resolve } = Promise.withResolvers<void>();
  let left = leftovers.length;
  const step = ({ kind }: { kind: string }): ExecutorEffect[] => {
    if (kind === "gone" && (left -= 1) === 0) resolve();
    return kind === "restored" ? leftovers : [];
  };
  const warnings: string[] = [];
  const log = {
    ...silentLogger,
    warn: (_fields: object, text: string) => void warnings.push(text),
  };
  const host = hostExecutor({
    core: { step, noteQuorum: () => {}, mayBegin: () => true },
    store,
    clock: systemClock,
    log,
    report: () => {},
    result: () => {},
    repeatEnd: () => {},
    run: () => settled({ status: "done", rc: 0, exitReason: "" }),
    progress: () => {},
  });
  const lookMs = await cost(() => reap(leftovers[0]!, new AbortController().signal));
  const allMs = await cost(() => {
    host.loop.start();
    return allGone;
  });
  expect(allMs).toBeLessThan(50 * lookMs);
  expect(warnings).toEqual([]);
  await host.stop();
  await store.close();
  rmSync(folder, { recursive: true });
});
