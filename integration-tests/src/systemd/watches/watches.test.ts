/**
 * Tests that failures are noticed through watches, with real agents whose monitors run once a
 * minute, and that routine work restarts nothing. Source: ADR 0036.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startSystemdCluster } from "../machines/cluster.ts";
import { measured } from "../../testbed/test-cluster.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { ADDRESS } from "../machines/node-config-files.ts";
import { LIMIT_MS, WAIT } from "../unit-resources/unit-cluster.ts";
import { OTHER_ADDRESS, WATCHED_SITE, type WatchedSite, withWatches } from "./watched-site.ts";

const ROUNDS = 100;
/** Far longer than an early monitor and its report take. */
const QUIET_MS = 5_000;
const EXITED = /^process \d+ exited/;
const kill = (pidFile: string): string => `kill -KILL $(head -n 1 ${pidFile})`;
/** Kills the process group, of which the master is no longer the leader after it replaced itself. */
const KILL_NGINX = "kill -KILL -$(cut -d ' ' -f 5 /proc/$(cat /run/nginx.pid)/stat)";

const FAILURES = [
  { id: "pvfs2", failure: kill("/run/quorate/agents/pvfs2-pvfs2.pid"), noticed: EXITED },
  {
    id: "address",
    failure: `ip address delete ${ADDRESS}/24 dev eth0`,
    noticed: new RegExp(`^address ${ADDRESS} was removed`),
  },
  { id: "disk", failure: "umount -l /var/www/html", noticed: /^mount \/var\/www\/html disapp/ },
  {
    id: "unit",
    failure: "systemctl kill --signal=KILL app",
    noticed: /^unit app.service stopped/,
  },
  { id: "nginx", failure: KILL_NGINX, noticed: EXITED },
  {
    id: "debian-address",
    failure: `ip address delete ${OTHER_ADDRESS}/24 dev eth0`,
    noticed: new RegExp(`^address ${OTHER_ADDRESS} was removed`),
  },
  { id: "debian-disk", failure: "umount /srv/scratch", noticed: /^mount \/srv\/scratch disapp/ },
  { id: "redis", failure: kill("/run/redis/redis-server.pid"), noticed: EXITED },
  { id: "pgsql", failure: kill("/var/lib/postgresql/*/main/postmaster.pid"), noticed: EXITED },
  { id: "mysql", failure: kill("/run/mysqld/mysqld.pid"), noticed: EXITED },
];

describe.runIf(HAS_MACHINES)("watches", { timeout: LIMIT_MS }, () => {
  let site: WatchedSite;
  beforeAll(async () => {
    site = await withWatches(await startSystemdCluster({ site: WATCHED_SITE, servers: true }));
  }, LIMIT_MS);
  afterAll(() => site?.cluster.close(), LIMIT_MS);

  /** Causes the failure, checks how it was noticed, and waits for the recovery. */
  async function expectRecovery(id: string, failure: string, noticed: RegExp): Promise<void> {
    const { cluster, here } = site;
    const after = cluster.events.mark();
    const faultMs = Number(await here.must(`date +%s%3N; ${failure}`));
    const first = (type: string) => cluster.events.find({ type, resource: id, after })[0];
    await expect.poll(() => first("resource.started"), WAIT).toBeDefined();
    const failed = first("resource.failed");
    expect(failed?.data["exitReason"]).toMatch(noticed);
    const reportedMs = (failed?.atMs ?? 0) - faultMs;
    measured(`${id}: noticed`, reportedMs - Number(failed?.data["execMs"]));
    measured(`${id}: started again`, (first("resource.started")?.atMs ?? 0) - faultMs);
    expect(await site.quorate(`why ${id}`)).toContain(failed?.data["exitReason"]?.split(";")[0]);
    await site.refresh(id);
  }

  async function expectNoRestart(work: () => Promise<unknown>): Promise<void> {
    const after = site.cluster.events.mark();
    await work();
    await sleep(QUIET_MS);
    const messages = site.cluster.events
      .find({ after })
      .filter(({ type }) => /^resource\.(failed|stopped|started)$/.test(type))
      .map(({ message }) => message);
    expect(messages).toEqual([]);
  }

  test.each(FAILURES)("$id recovers after a start, and after a probe", async (one) => {
    await site.monitored(one.id);
    await expectRecovery(one.id, one.failure, one.noticed);
    await expectRecovery(one.id, one.failure, one.noticed);
  });

  test("a daemon is watched again after a restart of the executor", async () => {
    await expectNoRestart(async () => {
      await site.here.must("systemctl restart quorate-executor");
      await site.cluster.settled();
      await site.watched("/run/nginx.pid");
    });
    await expectRecovery("nginx", KILL_NGINX, EXITED);
  });

  test("a daemon that replaces itself is not restarted, and is still watched", async () => {
    await expectNoRestart(async () => {
      await site.here.must(`old=$(cat /run/nginx.pid); kill -USR2 $old
        until [ -s /run/nginx.pid.oldbin -a -s /run/nginx.pid ]; do sleep 0.1; done
        kill -QUIT $old; while [ -e /proc/$old ]; do sleep 0.1; done`);
      await site.watched("/run/nginx.pid");
    });
    await expectRecovery("nginx", KILL_NGINX, EXITED);
  });

  test.each([
    { name: "reloads", command: "kill -HUP $(cat /run/nginx.pid); systemctl reload app" },
    {
      name: "log rotations",
      command: "cd /var/log/nginx; touch error.log; mv error.log old; nginx -s reopen",
    },
    { name: "daemon-reexec calls", command: "systemctl daemon-reexec" },
    { name: "unrelated mounts", command: "mount -t tmpfs other /mnt; umount /mnt" },
  ])(`${ROUNDS} $name restart nothing`, async ({ command }) => {
    const script = `set -e; for n in $(seq ${ROUNDS}); do ${command}; done`;
    await expectNoRestart(() => site.here.must(script, LIMIT_MS));
  });

  test("after that routine work, the watches still notice failures", async () => {
    for (const { id, failure, noticed } of FAILURES)
      if (["unit", "disk", "nginx"].includes(id)) await expectRecovery(id, failure, noticed);
  });

  test("in maintenance nothing is noticed, and afterwards the new daemon is watched", async () => {
    await expectNoRestart(async () => {
      await site.quorate("resource set-meta nginx maintenance true");
      await site.quorate("wait healthy");
      await site.here.must(`${KILL_NGINX}; sleep 3; nginx`);
      await site.quorate("resource set-meta nginx maintenance false");
      await site.watched("/run/nginx.pid");
    });
    await expectRecovery("nginx", KILL_NGINX, EXITED);
  });

  test("watch=false ends the watch, and a pid file renews it, without a restart", async () => {
    await expectNoRestart(async () => {
      await site.quorate("resource set-meta nginx watch false");
      await site.unwatched("/run/nginx.pid");
      await site.quorate("resource set-meta nginx watch /run/nginx.pid");
      await site.watched("/run/nginx.pid");
    });
    await expectRecovery("nginx", KILL_NGINX, EXITED);
  });
});
