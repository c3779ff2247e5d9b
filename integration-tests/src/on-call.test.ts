/** Tests the questions of the person on call: what changed, and why did an agent hang? */
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { type ScriptedAgent, installScriptedAgent } from "./testbed/scripted-agent.ts";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
} from "./testbed/test-cluster.ts";
import { type Workstation, logInAs } from "./testbed/workstation.ts";

const SECRET = "webhook-secret-of-the-tests";
const LICENCE = "licence-4711";
const wait = { timeout: STEP_TIMEOUT_MS, interval: 250 };

let cluster: TestCluster;
let webhook: WebhookSink;
let agent: ScriptedAgent;
let admin: Workstation;
let observer: Workstation;

beforeAll(async () => {
  cluster = await startTestCluster({
    nodes: 3,
    groups: 1,
    sinks: async ({ hostAddress, dir }) => {
      webhook = await startWebhookSink({ address: hostAddress, secret: SECRET });
      const secretFile = join(dir, "webhook.secret");
      writeFileSync(secretFile, SECRET, { mode: 0o600 });
      return [
        {
          name: "hook",
          kind: "webhook",
          match: ["resource.failed", "cib.changed"],
          url: webhook.url,
          secretFile,
        },
      ];
    },
  });
  agent = installScriptedAgent(cluster.layout.dir);
  admin = await logInAs(cluster, "ada", "administrator");
  observer = await logInAs(cluster, "otto", "observer");
  const words = ["config=/a", `licence=${LICENCE}`, "op", "monitor", "interval=1s", "timeout=4s"];
  await succeed("resource", "create", "db", agent.name, ...words);
  await succeed("wait", "resource", "db");
});
afterAll(async () => {
  await cluster?.close();
  await webhook?.close();
});
afterEach(() => expect([...cluster.owners.conflicts(), ...cluster.events.problems()]).toEqual([]));

async function succeed(...args: string[]): Promise<string> {
  const { code, text } = await admin.run(...args);
  expect(code, text).toBe(0);
  return text;
}

const alerts = (): string => JSON.stringify(webhook.events());
const seenByObserver = async (...args: string[]): Promise<string> =>
  (await observer.run(...args)).text;

test("the history survives the loss of the DC, and only an administrator can revert", async () => {
  await succeed("resource", "update", "db", "config=/b");
  await succeed("resource", "update", "db", "config=/c");
  await expect.poll(alerts, wait).toContain("primitive db: config /b -> /c");
  const dc = (await cluster.status()).dc!;
  await cluster.crash(dc);
  await cluster.settled();

  const history = await seenByObserver("cib", "history");
  expect(history).toMatch(
    /ada@.*\n {2}primitive db: config \/b -> \/c\n.*ada@.*\n {2}primitive db: config \/a -> \/b\n/,
  );
  expect(history).toContain("licence=********");
  expect(history + alerts()).not.toContain(LICENCE);
  const [, version = ""] = /^(\S+) .*\n.*config \/a -> \/b/m.exec(history) ?? [];
  expect(await seenByObserver("cib", "revert", version)).toContain("QUORATE_FORBIDDEN");
  expect(await succeed("cib", "revert", version)).toContain("config /c -> /b");
  expect(await succeed("configure", "show", "db")).toContain("config=/b");

  await cluster.powerOn(dc);
  await cluster.settled();
  await expect
    .poll(async () => (await cluster.cli(dc, "cib", "history")).stdout, wait)
    .toMatch(/\/c -> \/b[^]*\/a -> \/b/);
});

async function expectHang(script: string, culprit: RegExp): Promise<void> {
  await succeed("wait", "resource", "db");
  agent.onNextMonitor("db", script);
  await expect.poll(alerts, wait).toMatch(culprit);
  const log = await seenByObserver("resource", "log", "db", "--failed", "-n", "1");
  expect(log).toMatch(
    /TIMED OUT[^]*processes at the timeout:[^]*stdout:\n {4}checking \[redacted\]/,
  );
  for (const text of [log, await seenByObserver("why", "db"), await seenByObserver("status", "-1")])
    expect(text).toMatch(culprit);
  await succeed("resource", "cleanup", "db");
}

const ANNOUNCE = "echo checking $OCF_RESKEY_licence";

test("a hang in a child process is named in the alert, the log, why and status", async () => {
  await expectHang(
    `${ANNOUNCE}; sh -c 'sleep 731; true'`,
    /hung for [\d.]+ s in `sleep 731` \(state S in \w*nanosleep/,
  );
});

// Skipped without root and FUSE
test.runIf(KIND === "namespaces" && existsSync("/dev/fuse"))(
  "so is a hang on a dead FUSE mount",
  async () => {
    const mount = join(cluster.layout.dir, "fuse");
    mkdirSync(mount);
    const options = "fd=3,rootmode=40000,user_id=0,group_id=0";
    const hang = `exec 3<>/dev/fuse; mount -i -c -t fuse -o ${options} none ${mount}; cat ${mount}/x; true`;
    await expectHang(
      `${ANNOUNCE}; unshare --mount sh -c '${hang}'`,
      /in `cat \S+\/fuse\/x` \(state [SD] in \w*fuse/,
    );
  },
);

test("with retry-on-timeout, one hang restarts nothing and is still in the log", async () => {
  await succeed("configure", "op_defaults", "op-defaults:", "timeout=20s", "retry-on-timeout=true");
  await succeed("resource", "update", "db", "config=/restart");
  await expect
    .poll(() => seenByObserver("resource", "log", "db", "-n", "2"), wait)
    .toMatch(/start: ok.*\n.*every 1s\): ok/);
  const after = cluster.events.mark();
  agent.onNextMonitor("db", "sleep 732");
  await expect
    .poll(() => seenByObserver("resource", "log", "db", "-n", "2"), wait)
    .toMatch(/sleep 732[^]*every 1s\): ok/);
  expect(cluster.events.find({ type: "resource.failed", after })).toEqual([]);
});

test("on-fail=stop keeps a resource stopped after a failed monitor, also in a new view", async () => {
  await succeed("resource", "delete", "db");
  await succeed(
    "resource",
    "create",
    "once",
    agent.name,
    "op",
    "monitor",
    "interval=1s",
    "on-fail=stop",
  );
  await succeed("wait", "resource", "once");
  const after = cluster.events.mark();
  agent.onNextMonitor("once", "exit 1");
  const stopped = () => cluster.events.find({ type: "resource.stopped", resource: "once", after });
  await expect.poll(stopped, wait).toHaveLength(1);
  // Each new view makes the DC replace the history of all nodes with that of their executors
  const other = ["node1", "node2"].find((node) => node !== stopped()[0]!.node)!;
  await cluster.crash(other);
  await expect
    .poll(() => cluster.events.find({ type: "fencing.succeeded", after }), wait)
    .toHaveLength(1);
  await cluster.powerOn(other);
  await cluster.settled();
  expect(cluster.events.find({ type: "resource.started", resource: "once", after })).toEqual([]);
  await succeed("resource", "cleanup", "once");
  await succeed("wait", "resource", "once");
  await succeed("resource", "delete", "once");
});

/** The sum of the peak memory of the nodes' Node.js processes, which run the executors. */
function peakMb(): number {
  const peaks = readdirSync("/proc")
    .filter((pid) => /^\d+$/.test(pid))
    .map((pid) => {
      try {
        if (
          !readFileSync(`/proc/${pid}/environ`, "utf8").includes(
            `QUORATE_CONFIG=${cluster.layout.dir}`,
          )
        )
          return 0;
        return Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0);
      } catch {
        return 0; // the process has exited
      }
    });
  return peaks.reduce((sum, kb) => sum + kb, 0) / 1_024;
}

test("an agent that prints 1 GB costs bounded memory", async () => {
  const flood = ["op", "monitor", "interval=1s", "timeout=600s"];
  await succeed("resource", "create", "flood", agent.name, ...flood);
  await succeed("wait", "resource", "flood");
  const beforeMb = peakMb();
  expect(beforeMb).toBeGreaterThan(100);
  agent.onNextMonitor(
    "flood",
    "yes a line of output 2>/dev/null | head -c 1000000000; echo the last line; exit 1",
  );
  const failure = (): Promise<string> => seenByObserver("resource", "log", "flood", "--failed");
  await expect
    .poll(failure, { timeout: 2 * STEP_TIMEOUT_MS, interval: 1_000 })
    .toContain("the last line\n");
  expect((await failure()).length).toBeLessThan(100_000);
  const grownMb = peakMb() - beforeMb;
  console.log(`1 GB of output raised the peak memory by ${Math.round(grownMb)} MB`);
  expect(grownMb).toBeLessThan(200);
});
