/** Tests the operation log and the retry of monitors with real agent processes. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { OUTPUT_LENGTH_MAX, silentLogger, systemClock } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { SpawnRequest } from "./agent-run.ts";
import { createOcfRunner } from "./ocf-agent.ts";
import { openOperationRecorder } from "./record-operations.ts";
import { retryTimedOutMonitors } from "./retry-timed-out-monitor.ts";

const ALL = { resources: ["db"], limit: 0, failuresOnly: false };
const META_DATA = `<resource-agent name="A"><parameters><parameter name="licence" private="1"/></parameters></resource-agent>`;
let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-operations-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));

const file = (): string => join(folder, "failed.json");
const open = () =>
  openOperationRecorder({ node: "n1", file: file(), clock: systemClock, log: silentLogger });

async function monitor(
  script: string,
  operation: Partial<SpawnRequest["operation"]> = {},
  opened = open(),
) {
  mkdirSync(join(folder, "test"), { recursive: true });
  const agent = `#!/bin/sh\n[ $1 = meta-data ] && echo '${META_DATA}' && exit\ncd ${folder}\n${script}\n`;
  writeFileSync(join(folder, "test", "A"), agent, { mode: 0o755 });
  const recorder = await opened;
  const host = { node: "n1", ocfRoot: folder, stateDirectory: folder };
  const run = retryTimedOutMonitors(
    recorder.wrap(createOcfRunner({ directories: [folder], host })),
    silentLogger,
  );
  const { outcome } = await run({
    session: "s",
    callId: 1,
    active: true,
    operation: {
      resource: "db",
      agent: { class: "ocf", provider: "test", type: "A" },
      task: "monitor",
      intervalMs: 10_000,
      timeoutMs: 120_000,
      targetRc: 0,
      parameters: {},
      meta: {},
      ...operation,
    },
  } as SpawnRequest).ended;
  return { outcome, records: recorder.list(ALL) };
}

test("a failure is recorded without secrets, and survives a restart", async () => {
  const script = 'echo "key $OCF_RESKEY_licence"; echo "see https://ada:hunter2@db/" >&2; exit 1';
  const { records } = await monitor(script, { parameters: { licence: "ABC-123" } });
  expect(records).toMatchObject([{ isFailure: true, rc: 1, stdout: "key [redacted]\n" }]);
  expect(records[0]!.stderr).toMatch(/^see https:\/\/ada:\*+@db/);
  await expect.poll(() => existsSync(file())).toBe(true);
  expect((await open()).list(ALL)).toEqual(records);
});

test("a monitor that keeps failing in the same way is saved once by each executor", async () => {
  const recorder = open();
  await monitor("exit 7", {}, recorder);
  await expect.poll(() => existsSync(file())).toBe(true);
  const saved = readFileSync(file(), "utf8");
  expect((await monitor("exit 7", {}, recorder)).records).toHaveLength(2);
  await monitor("sleep 1.5", {}, recorder); // outlasts the pause between two saves
  expect(readFileSync(file(), "utf8")).toBe(saved);
  await monitor("exit 7");
  await expect.poll(() => readFileSync(file(), "utf8")).not.toBe(saved);
});

test.each(["{", "null", '[null, {"evidence": []}]'])(
  "a damaged file (%s) is ignored",
  async (text) => {
    writeFileSync(file(), text);
    expect((await open()).list(ALL)).toEqual([]);
  },
);

test("only the end of a long output is kept", async () => {
  const { records } = await monitor("yes line | head -c 20000000; echo last");
  expect(records[0]!.stdout.length).toBeLessThanOrEqual(OUTPUT_LENGTH_MAX);
  expect(records[0]!.stdout).toMatch(/line\nlast\n$/);
});

const RETRY = { meta: { retry_on_timeout: "true" } };
test.each([
  { name: "runs once by default", operation: {}, want: 1 },
  { name: "runs twice with retry-on-timeout", operation: RETRY, want: 2 },
  { name: "runs once if it is a probe", operation: { ...RETRY, intervalMs: 0 }, want: 1 },
])("a monitor that always hangs $name", async ({ operation, want }) => {
  const { outcome, records } = await monitor("sleep 600", { timeoutMs: 300, ...operation });
  expect([outcome.status, records.length]).toEqual(["timeout", want]);
});

test("a retry that succeeds hides the timeout from the cluster, but not from the log", async () => {
  const script = "echo >> runs; [ $(wc -l < runs) -gt 1 ] || sleep 600";
  const { outcome, records } = await monitor(script, { timeoutMs: 3_000, ...RETRY });
  expect(readFileSync(join(folder, "runs"), "utf8")).toBe("\n\n");
  expect([outcome.status, ...records.map(({ status }) => status)]).toEqual([
    "done",
    "done",
    "timeout",
  ]);
  expect(records[1]!.evidence.join("\n")).toMatch(/sleep/);
});
