/** Each fault that would break a failover must be reported with its remedy, by every report. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { startSystemdCluster } from "../machines/cluster.ts";
import { ADDRESS } from "../machines/node-config-files.ts";
import { makeSharedDisk } from "../machines/shared-disk.ts";
import { FAULTS } from "./faults.ts";
import {
  READ_ONLY,
  SITE_OPTIONS,
  type Site,
  VALID_STATUS_URL,
  WAIT,
  rowOf,
  siteOf,
} from "./site.ts";

describe.each([3, 2])("%i nodes", { timeout: 300_000 }, (machines) => {
  let site: Site;
  let active: string;
  let standbys: readonly string[];

  beforeAll(
    async () => void (site = siteOf(await startSystemdCluster({ ...SITE_OPTIONS, machines }))),
    600_000,
  );
  afterAll(() => site?.cluster.close());
  beforeEach(async () => void ({ active, standbys } = await site.roles()));

  const readiness = (quick = false) => site.cluster.client(active).readiness({ quick });
  const quorate = (line: string) => site.cluster.machine(active).run(`quorate ${line}`);
  const must = (line: string) => site.cluster.machine(active).must(`quorate ${line}`);
  const verdict = async () => (await readiness()).verdict;

  async function expectObstacle(cause: RegExp, remedy: RegExp): Promise<void> {
    const row = rowOf(await readiness(), active);
    expect(row).toMatchObject({
      verdict: "no",
      staysDown: ["web"],
      obstacles: [{ cause: expect.stringMatching(cause), remedy: expect.stringMatching(remedy) }],
    });
  }

  async function withFault(fault: { make: string; repair: string }, work: () => Promise<void>) {
    await site.on(standbys, fault.make);
    await work().finally(() => site.on(standbys, fault.repair));
  }

  test("an agent that rejects what it does start raises no false alarm", async () => {
    expect(await readiness()).toMatchObject({
      verdict: "yes",
      notChecked: [{ resources: ["server"], reason: expect.stringContaining("Invalid STATUSURL") }],
    });
    await withFault(FAULTS[0]!, () => expectObstacle(FAULTS[0]!.cause, FAULTS[0]!.remedy));
    await must(VALID_STATUS_URL);
    await must("wait healthy");
  });

  test("a healthy cluster is checked, and its fence device is reachable but not proven", async () => {
    await must("fence rehearse");
    const text = await must("readiness");
    expect(text).toMatch(/^READY.*\nWeakest evidence: checked/);
    expect(text).toContain("Basis: fence device reachable just now; start checked just now");
    expect(await readiness()).toMatchObject({ warnings: [], notChecked: [] });
  });

  test.each(FAULTS)("$name", (fault) =>
    withFault(fault, () => expectObstacle(fault.cause, fault.remedy)),
  );

  test("the device path is another disk", async () => {
    const dir = mkdtempSync(join(tmpdir(), "quorate-disk-"));
    const other = makeSharedDisk(dir);
    onTestFinished(() => {
      other.remove();
      rmSync(dir, { recursive: true });
    });
    const number = execFileSync("stat", ["-c", "0x%t 0x%T", other.device], { encoding: "utf8" });
    const make = `mv /dev/sdb /dev/hidden && mknod /dev/sdb b ${number}`;
    await withFault({ make, repair: "mv /dev/hidden /dev/sdb" }, () =>
      expectObstacle(new RegExp(`is not the same as on ${active}`), /\/dev\/disk\/by-uuid/),
    );
  });

  test.each([
    ["the shared disk", "include /var/www/html/site.conf;", "disk (/var/www/html)"],
    ["the address", `server { listen ${ADDRESS}:81; }`, `address (${ADDRESS})`],
  ])("a validation that needs %s is not checked", (_, line, needed) => {
    const file = "/etc/nginx/conf.d/own.conf";
    return withFault({ make: `echo '${line}' > ${file}`, repair: `rm ${file}` }, async () => {
      expect(await readiness()).toMatchObject({
        verdict: "yes",
        notChecked: [{ resources: ["server"], reason: expect.stringContaining(needed) }],
      });
    });
  });

  test("all reports agree, name the cause once, and notice the repair by themselves", async () => {
    const kinds = async () => (await site.cluster.status()).problems?.map(({ kind }) => kind);
    // The problem that an earlier test caused names that test's fault
    await expect.poll(kinds, WAIT).toEqual([]);
    await withFault(FAULTS[0]!, async () => {
      const { code, stdout } = await quorate("readiness");
      expect([code, stdout.match(/cannot start/g)?.length], stdout).toEqual([2, 1]);
      expect((await readiness(true)).verdict).toBe("no");
      await expect.poll(kinds, WAIT).toContain("failover-fault");
      const reports = await Promise.all(["preflight", "check", "status -1"].map(quorate));
      expect(reports.map((one) => one.code)).toEqual([1, 1, 0]);
      for (const one of reports) expect(one.stdout).toMatch(/server\s+cannot\s+start/);
    });
    await expect.poll(kinds, WAIT).toEqual([]);
  });

  test("two nodes are mapped to one outlet", async () => {
    const map = [active, ...standbys].map((node, at) => `${node}:${at === 1 ? active : node}`);
    await must(`resource update power --force 'pcmk_host_map=${map.join(";")}'`);
    await expectObstacle(/switches plug node\d for node\d and for node\d/, /Correct the plugs/);
    await must("resource update power pcmk_host_map=");
    await expect.poll(verdict, WAIT).toBe("yes");
  });

  test("the service is down, and can run nowhere", async () => {
    const all = [active, ...standbys];
    await site.on(all, "chmod -x /usr/local/bin/app");
    await site.on([active], "systemctl stop app");
    const kinds = async () => (await site.cluster.status()).problems?.map(({ kind }) => kind);
    await expect.poll(kinds, WAIT).toContain("resource-stopped");
    const { code, stdout } = await quorate("readiness");
    expect(code).toBe(2);
    expect(stdout).toMatch(/^NOT READY: down already: web\n[^]*quorate why app/);
    expect(stdout.match(/start\s+of\s+app\s+failed/g), stdout).toHaveLength(1);
    await site.on(all, "chmod +x /usr/local/bin/app");
    await must("resource cleanup web");
    await site.cluster.settled();
    expect(await verdict()).toBe("yes");
  });

  test("the fence device answers queries, but has failed real attempts", async () => {
    const { cluster } = site;
    const all = [active, ...standbys];
    const victim = cluster.machine(standbys[0]!);
    await site.on(all, `touch ${READ_ONLY} && sync`);
    // The outlet stays on, so the device is told to switch it off
    await victim.pauseDuring(async () => {
      const journal = "journalctl -q -u 'quorate-*' | grep 'access denied' | grep -c";
      const attempts = async (): Promise<number> =>
        machines === 2
          ? Number((await cluster.machine(active).run(`${journal} 'cannot fence the peer'`)).stdout)
          : cluster.events.find({ type: "fencing.failed" }).length;
      await expect.poll(attempts, WAIT).toBeGreaterThanOrEqual(3);
    });
    await victim.powerCut();
    await victim.powerOn();
    await cluster.settled();
    await must("fence rehearse");
    ({ active } = await site.roles());
    await expect.poll(verdict, WAIT).toBe("no");
    await expectObstacle(/power failed \d+ real attempts.*access denied/, /quorate drill/);
  });
});
