/** Tests the `ocf:quorate:PVFS2-notify` agent through the executor's OCF runner. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createOcfRunner } from "./ocf-agent.ts";

const SHIPPED = join(import.meta.dirname, "../../../../deploy/ocf/quorate/PVFS2-notify");
const ALARM = "deploy/power/fs-instance-alarm.pl";
const EXPECTED_ALARM =
  "--fs-name pvfs2-ha --ce node1 --type PVFS2_HA --msg server0 from node1 is starting on failover ce node2\n";

let dir: string;

/** Sets up an installation whose alarm command records its arguments. */
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-notify-"));
  for (const folder of ["deploy/ocf/quorate", "deploy/power", "conf", "run/agents"]) {
    mkdirSync(join(dir, folder), { recursive: true });
  }
  cpSync(SHIPPED, join(dir, "deploy/ocf/quorate/PVFS2-notify"));
  alarmDoes("");
});
afterEach(() => {
  if (existsSync(join(dir, "pid"))) process.kill(Number(readFileSync(join(dir, "pid"), "utf8")));
  rmSync(dir, { recursive: true, force: true });
});

function alarmDoes(script: string): void {
  const note = `echo "$*" >>${dir}/told; echo "$QUORATE_SOCKET" >${dir}/socket`;
  writeFileSync(join(dir, ALARM), `#!/bin/sh\n${note}\n${script}\n`, { mode: 0o755 });
}

const alarmCalls = (): string =>
  existsSync(join(dir, "told")) ? readFileSync(`${dir}/told`, "utf8") : "";

interface Options {
  readonly node?: string;
  readonly resource?: string;
  readonly parameters?: Readonly<Record<string, string>>;
}

interface Ran {
  readonly rc: number;
  /** The complete stderr. Resolves when the agent's background processes have exited. */
  readonly log: Promise<string>;
}

async function run(task: string, options: Options = {}): Promise<Ran> {
  const { node = "node2", resource = "server0_notify", parameters = {} } = options;
  const runner = createOcfRunner({
    directories: [join(dir, "deploy/ocf")],
    host: { node, ocfRoot: "/usr/lib/ocf", stateDirectory: join(dir, "run/agents") },
  });
  const own = { firsthost: "node1", title: "server0", fsname: "pvfs2-ha", conf_dir: `${dir}/conf` };
  const { ended, lateStderr } = runner({
    kind: "spawn",
    callId: 1,
    session: "s",
    authority: { term: 1, view: 1 },
    active: false,
    operation: {
      transitionKey: "k",
      resource,
      agent: { class: "ocf", provider: "quorate", type: "PVFS2-notify" },
      task,
      intervalMs: 0,
      timeoutMs: 20_000,
      targetRc: 0,
      parameters: { ...own, ...parameters },
      meta: {},
    },
  });
  const { outcome, stderr = "" } = await ended;
  const log = Promise.resolve(lateStderr).then((late = "") => `${stderr}\n${late}`.trim());
  return { rc: outcome.rc, log };
}

/** Runs a start, expects success, and returns the stderr of the agent and its alarm command. */
async function start(options: Options = {}): Promise<string> {
  const { rc, log } = await run("start", options);
  expect(rc).toBe(0);
  return log;
}

test("raises one alarm through the local socket when started on a failover node", async () => {
  const log = await start();
  expect(log).toMatch(/: server0 from node1 is starting on node2, a failover compute element$/);
  expect(alarmCalls()).toBe(EXPECTED_ALARM);
  expect(readFileSync(`${dir}/socket`, "utf8")).toBe(`${dir}/run/policy-engine.sock\n`);
  await start();
  expect(alarmCalls()).toBe(EXPECTED_ALARM);
});

test("raises no alarm when started on the group's primary node", async () => {
  const log = await start({ node: "node1" });
  expect(log).toMatch(/: server0 is starting on node1, its normal compute element$/);
  expect(alarmCalls()).toBe("");
});

test("the quiet flag silences one start", async () => {
  const flag = `${dir}/conf/pvfs2-notify-quiet.flag`;
  writeFileSync(flag, "");
  await start();
  expect({ alarmCalls: alarmCalls(), isLeft: existsSync(flag) }).toEqual({
    alarmCalls: "",
    isLeft: false,
  });
  await run("stop");
  await start();
  expect(alarmCalls()).toBe(EXPECTED_ALARM);
});

test("still raises the alarm if the quiet flag cannot be removed", async () => {
  mkdirSync(`${dir}/conf/pvfs2-notify-quiet.flag`);
  expect(await start()).toContain("ERROR: ");
  expect(alarmCalls()).toBe(EXPECTED_ALARM);
});

test.each([
  { name: "fails", script: "echo no mail server >&2; exit 3", says: /no mail server\n+.* with 3$/ },
  { name: "is missing", script: null, says: /fs-instance-alarm\.pl ended with 127$/ },
])("starts successfully and logs an error if the alarm command $name", async ({ script, says }) => {
  if (script === null) rmSync(join(dir, ALARM));
  else alarmDoes(script);
  const log = await start();
  expect(log).toMatch(says);
  expect(log).toContain("ERROR: nobody was told that server0 from node1 is starting on failover");
});

test("does not block on a hung alarm command", async () => {
  alarmDoes(`echo $$ >${dir}/pid; exec sleep 1000`);
  const { rc } = await run("start");
  expect(rc).toBe(0);
  await vi.waitUntil(() => existsSync(`${dir}/pid`), { timeout: 60_000 });
  expect([(await run("monitor")).rc, (await run("stop")).rc]).toEqual([0, 0]);
});

test("keeps separate state per resource, and all actions are idempotent", async () => {
  const other = { resource: "server1_notify" };
  const rcs = [];
  for (const [task, options] of [
    ["stop", {}],
    ["monitor", {}],
    ["start", {}],
    ["start", {}],
    ["monitor", {}],
    ["monitor", other],
    ["stop", other],
    ["monitor", {}],
    ["stop", {}],
    ["monitor", {}],
  ] as const) {
    rcs.push((await run(task, options)).rc);
  }
  expect(rcs).toEqual([0, 7, 0, 0, 0, 7, 0, 0, 0, 7]);
});

test("fails to start without firsthost or without a state directory", async () => {
  expect((await run("start", { parameters: { firsthost: "" } })).rc).toBe(6);
  rmSync(`${dir}/run/agents`, { recursive: true });
  writeFileSync(`${dir}/run/agents`, "");
  expect((await run("start")).rc).toBe(1);
  expect(alarmCalls()).toBe("");
});
