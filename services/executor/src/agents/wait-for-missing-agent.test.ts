/** Tests an agent that disappears briefly, as during a package upgrade. */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Operation, OperationResult } from "@quorate/executor";
import { ProgramAbsences, silentLogger } from "@quorate/runtime";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import type { AgentRun, AgentRunner } from "./agent-run.ts";
import { awaitAgents, knownAgents } from "./wait-for-missing-agent.ts";
import { createInitRunners } from "./init-agent.ts";
import { createOcfRunner } from "./ocf-agent.ts";

let dir: string;
let mayBegin: boolean;
let absences: ProgramAbsences;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-await-"));
  mkdirSync(join(dir, "p"));
  writeAgent("exit 0");
  mayBegin = true;
  absences = new ProgramAbsences();
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

function makeRunner(onAttemptEnded: () => void): AgentRunner {
  const host = { node: "n", ocfRoot: "/usr/lib/ocf", stateDirectory: dir };
  const byClass: Readonly<Record<string, AgentRunner>> = {
    ocf: createOcfRunner({ directories: [dir], host }),
    ...createInitRunners({
      scripts: join(dir, "p"),
      systemctl: join(dir, "p/t"),
      bootedMark: join(dir, "no-systemd"),
    }),
  };
  const run: AgentRunner = (request) => {
    const attempt = byClass[request.operation.agent.class]!(request);
    void attempt.ended.then(onAttemptEnded);
    return attempt;
  };
  return awaitAgents(run, { log: silentLogger, absences, mayBegin: () => mayBegin });
}

function writeAgent(text: string, first = "#!/bin/sh"): void {
  writeFileSync(join(dir, "p/t"), `${first}\n${text}\n`);
  chmodSync(join(dir, "p/t"), 0o755);
}

const away = (): void => renameSync(join(dir, "p/t"), join(dir, "t"));
const back = (): void => renameSync(join(dir, "t"), join(dir, "p/t"));

const MONITOR = { task: "monitor", intervalMs: 10_000 };
const PROBE = { task: "monitor", intervalMs: 0 };

function operationOf(given: Partial<Operation>): Operation {
  const agent = { class: "ocf", provider: "p", type: "t" };
  const rest = { timeoutMs: 20_000, targetRc: 0, parameters: {}, meta: {} };
  return { transitionKey: "k", resource: "r", agent, task: "", intervalMs: 0, ...rest, ...given };
}

interface WatchedRun extends AgentRun {
  /** Resolves when the second attempt has ended and its result has been handled. */
  readonly retried: Promise<void>;
}

function begin(given: Partial<Operation>): WatchedRun {
  const { promise: retried, resolve } = Promise.withResolvers<void>();
  let attempts = 0;
  const runner = makeRunner(() => {
    attempts += 1;
    if (attempts === 2) setImmediate(() => resolve());
  });
  const request = {
    kind: "spawn",
    callId: 7,
    session: "s",
    authority: { term: 3, view: 4 },
  } as const;
  return { ...runner({ ...request, operation: operationOf(given), active: true }), retried };
}

async function rcOf(run: AgentRun): Promise<number> {
  return (await run.ended).outcome.rc;
}

const soon = (run: WatchedRun): Promise<unknown> =>
  Promise.race([run.ended, run.retried.then(() => "it waits")]);

const lsb = { agent: { class: "lsb", provider: null, type: "t" } };
test.each([
  { name: "a monitor", operation: MONITOR },
  { name: "a stop", operation: { task: "stop" } },
  { name: "a start", operation: { task: "start" } },
  { name: "a probe of another resource", operation: { ...PROBE, resource: "other" } },
  { name: "a monitor of an init script", operation: { ...MONITOR, ...lsb } },
])(
  "$name waits for a previously working agent to return, then gets its full timeout",
  async ({ operation }) => {
    expect(await rcOf(begin({ ...MONITOR, ...operation, ...PROBE, resource: "r" }))).toBe(0);
    away();
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const run = begin({ ...operation, timeoutMs: 300 });
    expect(await soon(run)).toBe("it waits");
    vi.advanceTimersByTime(600);
    back();
    expect(await run.ended).toMatchObject({ outcome: { status: "done", rc: 0 } });
    expect(await run.pid).toBeGreaterThan(0);
  },
);

test.each([
  { name: "the agent's interpreter is missing", text: "exit 0", first: "#!/nowhere/sh" },
  { name: "the agent is not executable yet", text: "exit 0", mode: 0o644 },
  { name: "the agent file is empty", text: null },
  { name: "dash finds no library", text: ". /nowhere/functions" },
  { name: "Perl finds no library", text: "require '/nowhere/agent.pl';", first: "#!/usr/bin/perl" },
  {
    name: "the loader finds no library",
    text: "echo 'ip: error while loading shared libraries: x.so' >&2; exit 1",
  },
  { name: "the agent cannot find a program", text: "no-such-program" },
  { name: "the agent reports that its software is not installed", text: "exit 5" },
])("a monitor and a stop wait while $name", async ({ text, first, mode }) => {
  expect(await rcOf(begin(PROBE))).toBe(0);
  if (text === null) writeFileSync(join(dir, "p/t"), "");
  else writeAgent(text, first);
  if (mode !== undefined) chmodSync(join(dir, "p/t"), mode);
  const runs = [begin(MONITOR), begin({ task: "stop" })];
  for (const run of runs) expect(await soon(run)).toBe("it waits");
  writeAgent("exit 0");
  for (const run of runs) expect(await rcOf(run)).toBe(0);
});

test("does not wait for an agent that never worked here, or for a dependency of a start", async () => {
  away();
  expect(await soon(begin(PROBE))).toMatchObject({ outcome: { status: "done", rc: 5 } });
  back();
  expect(await rcOf(begin(PROBE))).toBe(0);
  writeAgent("exit 5");
  expect(await soon(begin({ task: "start" }))).toMatchObject({ outcome: { rc: 5 } });
});

test("waits for an agent that worked before the executor restarted", async () => {
  const result = (rc: number): [string, Uint8Array] => {
    const known: Partial<OperationResult> = { operation: operationOf(PROBE), status: "done", rc };
    return ["history/r/monitor/0", Buffer.from(JSON.stringify(known))];
  };
  away();
  absences = knownAgents({ range: () => [result(5)] });
  expect(await soon(begin(PROBE))).toMatchObject({ outcome: { rc: 5 } });
  absences = knownAgents({ range: () => [result(7)] });
  const run = begin(PROBE);
  expect(await soon(run)).toBe("it waits");
  run.kill();
  expect(await rcOf(run)).toBe(5);
});

test("abandons a waiting start if quorum is lost in the meantime", async () => {
  expect(await rcOf(begin(PROBE))).toBe(0);
  away();
  const run = begin({ task: "start" });
  expect(await soon(run)).toBe("it waits");
  writeFileSync(join(dir, "t"), `#!/bin/sh\ntouch ${dir}/started\n`);
  mayBegin = false;
  back();
  expect((await run.ended).outcome).toMatchObject({ status: "error", rc: 1 });
  expect(existsSync(join(dir, "started"))).toBe(false);
});

test("lets the executor stop while a monitor is waiting, but not while a stop is", async () => {
  expect(await rcOf(begin(PROBE))).toBe(0);
  expect(begin(MONITOR).mayBeLeft?.()).toBe(false);
  away();
  const [monitor, stop] = [begin(MONITOR), begin({ task: "stop" })];
  await stop.retried;
  expect(stop.mayBeLeft?.()).toBe(false);
  await expect.poll(() => monitor.mayBeLeft?.()).toBe(true);
  for (const run of [monitor, stop]) run.kill();
});
