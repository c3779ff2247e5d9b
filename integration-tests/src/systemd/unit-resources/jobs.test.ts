/** Tests that operations follow systemd's jobs to their end, whatever disturbs them. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { startSystemdCluster } from "../machines/cluster.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import {
  DAEMON,
  LIMIT_MS,
  UNIT_SITE,
  type UnitCluster,
  WAIT,
  initScript,
  service,
  withUnits,
} from "./unit-cluster.ts";

const MOVES = Number(process.env["QUORATE_TEST_MOVES"] ?? "10");
const DISTURBANCE_PAUSE_MS_MAX = 1_500;
/** Announces itself in /run/waiting, and then waits until the test removes that file. */
const GATE = "touch /run/waiting; while [ -e /run/waiting ]; do sleep 0.1; done";
const FSCK = "systemd-fsck@damaged.service";
/** The first retry has ended by then. */
const FIRST_RETRY_MS = 20_000;
const STOP_DAEMON = "kill -KILL $(cat /run/test-daemon.pid)";

/** Runs `command` while a job waits in `GATE`, and lets the job continue a little later. */
function duringJob(machine: SystemdMachine, command: string): Promise<string> {
  return machine.must(`until [ -e /run/waiting ]; do sleep 0.1; done
    ${command}; sleep 2; rm /run/waiting`);
}

describe.runIf(HAS_MACHINES)("the jobs of a unit", { timeout: LIMIT_MS }, () => {
  let cluster: UnitCluster;
  beforeAll(async () => {
    cluster = await withUnits(await startSystemdCluster({ site: UNIT_SITE }));
  }, LIMIT_MS);
  afterEach(() => cluster.reset(), LIMIT_MS);
  afterAll(() => cluster?.close(), LIMIT_MS);

  async function expectNoHarm(): Promise<void> {
    await cluster.settled();
    expect(cluster.failures()).toEqual([]);
    expect(cluster.fenced()).toEqual([]);
    expect(await cluster.secondCopies()).toEqual([]);
  }

  /** Returns a command line for a unit, which passes `GATE` only while /run/gated exists. */
  const gated = `/bin/sh -c 'if rm /run/gated; then ${GATE}; fi'`;

  test.each([
    { name: "daemon-reexec", command: "systemctl daemon-reexec" },
    { name: "a cancelled job", command: "systemctl cancel" },
    { name: "a restart that replaces the job", command: "systemctl --no-block restart slow" },
  ])("a stop outlasts $name", async ({ command }) => {
    await cluster.install({ "slow.service": service(`ExecStart=${DAEMON}`, `ExecStop=${gated}`) });
    await cluster.create("systemd:slow op monitor interval=2s");
    await cluster.here.must("touch /run/gated");
    await Promise.all([cluster.move(cluster.there), duringJob(cluster.here, command)]);
    await expectNoHarm();
  });

  test("a start outlasts daemon-reexec", async () => {
    await cluster.install({
      "lazy.service": service(`ExecStartPre=${gated}`, `ExecStart=${DAEMON}`),
    });
    await cluster.create("systemd:lazy");
    await cluster.there.must("touch /run/gated");
    await Promise.all([
      cluster.move(cluster.there),
      duringJob(cluster.there, "systemctl daemon-reexec"),
    ]);
    await expectNoHarm();
  });

  test("the stop of an init script outlasts daemon-reexec", async () => {
    await cluster.install({ "/etc/init.d/old": initScript("", `${gated}; ${STOP_DAEMON}`) });
    await cluster.create("lsb:old op stop timeout=100s");
    await cluster.here.must("touch /run/gated");
    await Promise.all([
      cluster.move(cluster.there),
      duringJob(cluster.here, "systemctl daemon-reexec"),
    ]);
    await expectNoHarm();
  });

  test("systemd's start limit does not refuse the cluster's starts", async () => {
    const limit = "[Unit]\nStartLimitIntervalSec=1h\nStartLimitBurst=1\n";
    await cluster.install({
      "limited.service": `${limit}${service(`ExecStart=${DAEMON}`)}`,
      // A reference keeps the stopped unit, and so its count of starts, loaded
      "basic.target.d/reference.conf": "[Unit]\nBefore=limited.service\n",
    });
    await cluster.create("systemd:limited");
    await cluster.move(cluster.there);
    await cluster.move(cluster.here);
    await expectNoHarm();
  });

  test("a failed start is reported with its cause", async () => {
    await cluster.install({ "broken.service": service("Type=forking", "ExecStart=/bin/false") });
    await cluster.create("systemd:broken");
    expect(cluster.failures()[0]).toContain("broken.service is failed after its start (exit-code)");
  });

  test.each([
    { unit: "early.socket", text: "[Socket]\nListenStream=/run/early.sock\n" },
    { unit: "srv.mount", text: "[Mount]\nWhat=/dev/sdb\nWhere=/srv\nOptions=_netdev\n" },
  ])("a reboot moves $unit, which systemd would stop after Quorate", async ({ unit, text }) => {
    await cluster.install({ [unit]: text, "early.service": service(`ExecStart=${DAEMON}`) });
    await cluster.create(`systemd:${unit} op stop timeout=40s`);
    const dropIns = (): Promise<string> =>
      cluster.here.must(`systemctl show -P DropInPaths ${unit}`);
    await expect.poll(dropIns, WAIT).toContain("quorate.conf");
    await cluster.here.reboot();
    await expectNoHarm();
  });

  test.each([
    { unit: "raced.service", text: service(`ExecStart=${DAEMON}`) },
    { unit: "raced.socket", text: "[Socket]\nListenStream=/run/raced.sock\n" },
  ])("a stop of $unit races with a reboot", async ({ unit, text }) => {
    // The stop of this user begins the reboot, while the job of the resource is queued behind it
    const user = service("ExecStart=/bin/sleep infinity", "ExecStop=/bin/systemctl reboot");
    await cluster.install({
      "raced.service": service(`ExecStart=${DAEMON}`),
      [unit]: text,
      "racer.service": `[Unit]\nRequires=${unit}\nAfter=${unit}\n${user}`,
    });
    await cluster.create(`systemd:${unit} op stop timeout=40s`);
    const dropIns = (): Promise<string> =>
      cluster.here.must(`systemctl show -P DropInPaths ${unit}`);
    await expect.poll(dropIns, WAIT).toContain("quorate.conf");
    await cluster.here.must("systemctl start racer");
    const after = cluster.events.mark();
    await cluster.move(cluster.there);
    const joins = () => cluster.events.find({ type: "node.joined", node: "node1", after });
    await expect.poll(joins, WAIT).not.toEqual([]);
    // The machine is on already, but the test must attach to its new boot
    await cluster.here.powerOn();
    await expectNoHarm();
  });

  test(`${MOVES} moves outlast daemon-reexec and daemon-reload at random moments`, async () => {
    const delays = ["ExecStartPre=/bin/sleep 0.3", "ExecStop=/bin/sleep 0.3"];
    await cluster.install({ "busy.service": service(`ExecStart=${DAEMON} slow`, ...delays) });
    await cluster.create("systemd:busy op monitor interval=1s timeout=100s");
    const done = { "daemon-reexec": 0, "daemon-reload": 0 };
    const end = new AbortController();
    const disturb = async (machine: SystemdMachine): Promise<void> => {
      while (!end.signal.aborted) {
        const command = Math.random() < 0.5 ? "daemon-reexec" : "daemon-reload";
        if ((await machine.run(`systemctl ${command}`)).code === 0) done[command] += 1;
        await sleep(Math.random() * DISTURBANCE_PAUSE_MS_MAX);
      }
    };
    const disturbances = [disturb(cluster.here), disturb(cluster.there)];
    let moves = 0;
    try {
      for (; moves < MOVES && cluster.failures().length === 0; moves += 1) {
        await cluster.move(moves % 2 === 0 ? cluster.there : cluster.here);
      }
    } finally {
      end.abort();
      await Promise.all(disturbances);
    }
    process.stdout.write(`${moves} moves, disturbed by ${JSON.stringify(done)}\n`);
    await expectNoHarm();
    expect(Math.min(...Object.values(done))).toBeGreaterThan(0);
  });

  const failing = (...lines: string[]): string => service("Type=oneshot", ...lines);

  test.each([
    { unit: "exits.service", text: failing("ExecStart=/bin/false"), isRetried: true },
    {
      unit: "hangs.service",
      text: failing("ExecStart=/bin/sleep 9", "TimeoutStartSec=1"),
      isRetried: false,
    },
    {
      unit: "damaged.mount",
      text: `[Unit]\nRequires=${FSCK}\nAfter=${FSCK}\n[Mount]\nWhat=none\nWhere=/damaged\nType=tmpfs\n`,
      isRetried: false,
    },
  ])("the failed start of $unit is retried: $isRetried", async ({ unit, text, isRetried }) => {
    await cluster.install({ [unit]: text, [FSCK]: failing("ExecStart=/bin/false") });
    await cluster.create(`systemd:${unit} op monitor interval=10s`);
    await sleep(FIRST_RETRY_MS);
    const here = cluster.failures().filter((one) => one.includes(`on ${cluster.here.name}`));
    expect(here.length > 1, here.join("\n")).toBe(isRetried);
    expect(here).not.toEqual([]);
  });
});
