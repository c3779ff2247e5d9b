/** Tests that a unit counts as stopped only when its daemon has ended, and cannot come back. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { startSystemdCluster } from "../machines/cluster.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import {
  DAEMON,
  HUNG_MOUNT,
  KILL_DAEMONS,
  LIMIT_MS,
  UNIT_SITE,
  type UnitCluster,
  WAIT,
  initScript,
  service,
  withUnits,
} from "./unit-cluster.ts";

const GIVES_UP = "TimeoutStopSec=300ms";
const STUBBORN = `ExecStart=${DAEMON} stubborn`;
const SHORT_STOP = "op stop timeout=12s";
const AT_BOOT = "[Install]\nWantedBy=sockets.target\n";
const NAMES_DAEMON = /still alive: test-daemon \(pid \d+/;

describe.runIf(HAS_MACHINES)("the stop of a unit", { timeout: LIMIT_MS }, () => {
  let cluster: UnitCluster;
  beforeAll(async () => {
    cluster = await withUnits(await startSystemdCluster({ site: UNIT_SITE }));
  }, LIMIT_MS);
  afterEach(() => cluster.reset(), LIMIT_MS);
  afterAll(() => cluster?.close(), LIMIT_MS);

  async function expectFencedBeforeMove(reason: RegExp): Promise<void> {
    await cluster.move(cluster.there);
    expect(cluster.failures()).toEqual([expect.stringMatching(reason)]);
    await expect.poll(() => cluster.fenced(), WAIT).toEqual(["node1"]);
    await cluster.settled();
    await cluster.there.must("pgrep -x test-daemon");
    expect(await cluster.secondCopies()).toEqual([]);
  }

  async function expectCleanMove(): Promise<void> {
    await cluster.move(cluster.there);
    await cluster.settled();
    expect(cluster.failures()).toEqual([]);
    expect(cluster.fenced()).toEqual([]);
    expect(await cluster.secondCopies()).toEqual([]);
  }

  test("fences the node if systemd may not kill the daemon", async () => {
    await cluster.install({ "spared.service": service(STUBBORN, GIVES_UP, "SendSIGKILL=no") });
    await cluster.create(`systemd:spared ${SHORT_STOP}`);
    await expectFencedBeforeMove(NAMES_DAEMON);
  });

  test("fences the node if the daemon is blocked on a hung mount", async () => {
    await cluster.install({ "stuck.service": service(`ExecStart=${DAEMON} hangs`, GIVES_UP) });
    await cluster.create(`systemd:stuck ${SHORT_STOP}`);
    await cluster.here.must(`systemd-run ${HUNG_MOUNT}
      until grep -q /mnt/hung /proc/mounts; do sleep 0.1; done
      touch /run/hang
      until grep -q request_wait_answer /proc/$(pgrep -x test-daemon)/wchan; do sleep 0.1; done`);
    await expectFencedBeforeMove(/test-daemon \(pid \d+, blocked in the kernel\)/);
  });

  test.each([
    {
      name: "the main process under KillMode=process",
      agent: "systemd:main",
      files: { "main.service": service(STUBBORN, GIVES_UP, "KillMode=process", "SendSIGKILL=no") },
    },
    {
      name: "the main process under KillMode=none",
      agent: "systemd:none",
      files: { "none.service": service(STUBBORN, "KillMode=none") },
    },
    {
      name: "the daemon of a unit generated from an init script",
      agent: "systemd:generated",
      files: { "/etc/init.d/generated": initScript("", "true") },
    },
    {
      name: "the daemon of an init script that calls systemctl",
      agent: "lsb:script",
      files: { "/etc/init.d/script": initScript("", "true") },
    },
  ])("fails if $name survives", async ({ agent, files }) => {
    await cluster.install(files);
    await cluster.create(`${agent} ${SHORT_STOP} on-fail=block`);
    await cluster.move(cluster.there);
    expect(cluster.failures()).toEqual([expect.stringMatching(NAMES_DAEMON)]);
    expect(await cluster.secondCopies()).toEqual([]);
  });

  test("succeeds once a survivor has ended", async () => {
    await cluster.install({ "late.service": service(STUBBORN, GIVES_UP, "SendSIGKILL=no") });
    await cluster.create("systemd:late");
    const moved = expectCleanMove();
    await cluster.here.must(`until systemctl -q is-failed late; do sleep 0.1; done
      sleep 3; ${KILL_DAEMONS}`);
    await moved;
  });

  test("ignores the children that KillMode=process leaves on purpose", async () => {
    const start = `ExecStart=/bin/sh -c 'sleep 9999 & exec ${DAEMON}'`;
    await cluster.install({ "parent.service": service(start, "KillMode=process") });
    await cluster.create("systemd:parent");
    await expectCleanMove();
    await cluster.here.must("pgrep -f '^sleep 9999'");
  });

  test("a probe finds a survivor, also after systemd has re-executed itself", async () => {
    await cluster.install({ "left.service": service(STUBBORN, GIVES_UP, "SendSIGKILL=no") });
    await cluster.there.must(
      "systemctl start left; sleep 2; systemctl stop left; systemctl daemon-reexec",
    );
    await cluster.quorate(
      `resource create app systemd:left ${SHORT_STOP} on-fail=block --disabled`,
    );
    await expect.poll(() => cluster.failures()[0] ?? "", WAIT).toMatch(NAMES_DAEMON);
  });

  const listening = (name: string): Record<string, string> => ({
    [`${name}.socket`]: `[Socket]\nListenStream=/run/${name}.sock\n${AT_BOOT}`,
    [`${name}.service`]: service(`ExecStart=${DAEMON}`),
  });
  const connect = (name: string): string =>
    `perl -MIO::Socket::UNIX -e 'IO::Socket::UNIX->new("/run/${name}.sock") or exit 1'`;

  test("also stops the socket that would start the service again", async () => {
    await cluster.install(listening("woken"));
    await cluster.here.must("systemctl enable --now woken.socket");
    await cluster.create("systemd:woken");
    await expectCleanMove();
    expect((await cluster.here.run(connect("woken"))).code).toBe(1);
    await cluster.move(cluster.here);
    await cluster.here.must("systemctl is-active woken.socket && systemctl disable woken.socket");
  });

  test("of a socket also stops its service", async () => {
    await cluster.install(listening("door"));
    await cluster.create("systemd:door.socket");
    await cluster.here.must(`${connect("door")}; until pgrep -x test-daemon; do sleep 0.1; done`);
    await expectCleanMove();
    expect((await cluster.here.run("pgrep -x test-daemon")).stdout).toBe("");
  });

  test("fails if another unit upholds it", async () => {
    await cluster.install({
      "upheld.service": service(`ExecStart=${DAEMON}`),
      "keeper.target": "[Unit]\nUpholds=upheld.service\n",
    });
    await cluster.create("systemd:upheld op stop timeout=100s on-fail=block");
    await cluster.here.must("systemctl start keeper.target");
    await cluster.move(cluster.there);
    await cluster.here.must("systemctl stop keeper.target");
    expect(cluster.failures()).toEqual([expect.stringContaining("keeper.target is active")]);
  });

  test("succeeds if the unit was masked while it ran", async () => {
    await cluster.install({
      "/usr/lib/systemd/system/hidden.service": service(`ExecStart=${DAEMON}`),
    });
    await cluster.create("systemd:hidden");
    await cluster.here.must("systemctl mask hidden");
    await expectCleanMove();
  });

  test("a template without an instance gets no node fenced", async () => {
    await cluster.install({ "many@.service": service(`ExecStart=${DAEMON}`) });
    await cluster.quorate("resource create app systemd:many@ --force");
    await expect.poll(() => cluster.quorate("status"), WAIT).toContain("is a template");
    expect(cluster.fenced()).toEqual([]);
  });
});
