/** Takes over an ordinary two-node cluster of Pacemaker 2.1, and gives it back, without `--force`. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { STEP_MS, WAIT_MS } from "../docs-page-runner.ts";
import { pacemakerSettled } from "../machines/pacemaker.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { ALERT_LOG, PAIR, type PcsPair, SITE_UNIT, startPcsPair } from "./pcs-pair.ts";
import { startStrictClients } from "./strict-clients.ts";

const POLL = { timeout: WAIT_MS, interval: 1_000 };
/** Longer than `dampen` of the ping resource. */
const DAMPENED_MS = 7_000;
const TOOLS = "/usr/lib/quorate/deploy/crm-tools/install.sh";
const SET_UP = `for unit in pacemaker corosync pcsd pcsd-ruby; do
  echo $unit $(systemctl is-enabled $unit) $(systemctl is-active $unit)
done
stat -c '%n %F' /usr/sbin/{attrd_updater,cibadmin,corosync-quorumtool}`;
/** Leaves out the lines that name the software or the moment, and all links but the first. */
const MONITORING = `set -o pipefail
corosync-quorumtool -s | sed -E '/^(Date|Quorum provider|Ring ID):/d; s/WaitForAll //' &&
  corosync-cfgtool -s | sed -E 's/, transport .*//; /^LINK ID 1/,$d'`;

let pair: PcsPair;
let originalSetUp: readonly string[];
let ofCorosync: readonly string[];

describe.runIf(HAS_MACHINES)("two nodes made by pcs", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    pair = await startPcsPair();
    originalSetUp = await onEach(SET_UP);
    ofCorosync = await onEach(MONITORING);
  }, STEP_MS);
  afterAll(() => pair?.close());

  test("the check notes the limit of IPMI, and lists the site's unit", async () => {
    const { stdout } = await pair.rack.machine("node1").run("quorate takeover check --json");
    const { rows } = JSON.parse(stdout);
    expect(rows.filter(({ level }) => level === "error")).toEqual([]);
    expect(rows.filter(({ check }) => check === "failover")).toMatchObject([
      { level: "ok", text: expect.stringContaining("as with Pacemaker") },
    ]);
    const differences = rows.filter(({ check }) => check === "differs").map(({ text }) => text);
    expect(differences.join()).toContain("(verified-stop)");
    expect(rows.filter(({ check }) => check === "units")).toMatchObject(
      PAIR.map((node) => ({ node, level: "ok", text: expect.stringContaining(SITE_UNIT) })),
    );
  });

  test("accepting one error does not override another", async () => {
    await onEach("chmod -x /usr/local/bin/log-alert");
    const refused = await pair.rack.machine("node1").run("quorate takeover");
    const ids = [...refused.stderr.matchAll(/--accept (\S+)/g)].map(([, id]) => id);
    const again = await pair.rack.machine("node1").run(`quorate takeover --accept ${ids[0]}`);
    await onEach("chmod +x /usr/local/bin/log-alert");
    expect(ids, refused.stderr).toHaveLength(2);
    expect(again.code).toBe(107);
    expect(again.stderr).toContain(ids[1]);
    expect(again.stderr).not.toContain(ids[0]);
  });

  test("the takeover restarts nothing, and leaves nothing of Pacemaker running", async () => {
    await undisturbed(async () => {
      await must("quorate takeover");
      await must("quorate crm crm_resource --wait --timeout 240s");
    });
    for (const setUp of await onEach(SET_UP)) {
      expect(setUp.match(/ masked (?:inactive|failed)\n/g), setUp).toHaveLength(4);
    }
  });

  test("monitoring reads from the stand-ins what it read from Corosync's tools", async () => {
    expect(ofCorosync[0]).toMatch(/Quorate: +Yes[^]*\tconnected/);
    expect(await onEach(MONITORING)).toEqual(ofCorosync);
  });

  test("units that are ordered before Pacemaker are ordered before Quorate", async () => {
    // The drop-in is the one that the podman agent writes for a container
    const after = await must(`set -e
systemd-run --quiet --scope --unit libpod-1 sleep 60 > /dev/null 2>&1 &
until systemctl is-active --quiet libpod-1.scope; do sleep 0.1; done
mkdir /run/systemd/transient/libpod-1.scope.d
printf '[Unit]\\nBefore=pacemaker.service' > /run/systemd/transient/libpod-1.scope.d/dep.conf
systemctl daemon-reload
systemctl show --value --property After quorate-leave.service
systemctl stop libpod-1.scope`);
    expect(after.split(/\s/)).toEqual(expect.arrayContaining([SITE_UNIT, "libpod-1.scope"]));
  });

  test("storage-mon reaches Quorate through /usr/sbin, or else preflight fails", async () => {
    await onEach(`: > ${ALERT_LOG}`);
    await must(
      "quorate configure primitive disks ocf:heartbeat:storage-mon params drives=/dev/sdb " +
        "op monitor interval=5s",
    );
    await expect.poll(() => must("cibadmin --query"), POLL).toMatch(/#health-disks" value="green/);
    await expect
      .poll(async () => (await onEach(`cat ${ALERT_LOG}`)).join(""), POLL)
      .toContain("resource disks start");
    expect(await must("quorate preflight")).not.toContain("attrd_updater");
    await must(`${TOOLS} --remove`);
    const failed = await pair.rack.machine("node1").run("quorate preflight");
    await must(`${TOOLS} --divert`);
    expect(failed.code).toBe(1);
    expect(failed.stdout).toContain("/usr/sbin/attrd_updater");
    await must("quorate resource disable disks && quorate crm crm_resource --wait --timeout 240s");
    await must("quorate configure delete disks");
  });

  test("ClusterMon starts, is found running, and stops", async () => {
    await must(`quorate configure primitive page ocf:pacemaker:ClusterMon op monitor interval=1s \\
  params htmlfile=/run/status.html && quorate crm crm_resource --wait --timeout 240s`);
    expect((await onEach("cat /run/status.html; true")).join("")).toContain("server");
    expect(await must("crm_mon -1")).not.toMatch(/Failed|FAILED/);
    await must("quorate resource disable page && quorate crm crm_resource --wait --timeout 240s");
    expect(await onEach("pgrep -f '^crm_mon'; true")).toEqual(["", ""]);
    await must("quorate configure delete page");
  });

  test("the ping agent's tool outlasts a restart of the policy-engine", () =>
    undisturbed(async () => {
      await must(`systemctl restart quorate-policy-engine & restart=$!
export OCF_RESKEY_CRM_meta_timeout=60000
while kill -0 $restart 2> /dev/null; do attrd_updater -n pingd -v 1000 -d 5s || exit; done`);
    }));

  test("the undo restarts nothing, and restores Pacemaker's tools and units", async () => {
    await undisturbed(async () => {
      await must("quorate takeover undo");
      await pacemakerSettled(pair.rack);
    });
    await expect.poll(() => onEach(SET_UP), POLL).toEqual(originalSetUp);
    expect(await must("crm_mon -1")).not.toMatch(/maintenance|unmanaged|Failed|Stopped|OFFLINE/i);
  });
});

/** Expects that `work` changes no process id, fails no request and switches no power. */
async function undisturbed(work: () => Promise<void>): Promise<void> {
  const processes = (): Promise<readonly string[]> => onEach("pgrep -f '^nginx: '; true");
  const before = await processes();
  expect(before.join("")).toMatch(/^\d+\n/);
  const stopClients = startStrictClients({ withRedis: false });
  const [worked] = await Promise.allSettled([work().then(() => sleep(DAMPENED_MS))]);
  const { failures, requests } = await stopClients();
  if (worked.status === "rejected") throw worked.reason;
  expect(failures).toEqual([]);
  expect(requests).toBeGreaterThan(0);
  expect(await processes()).toEqual(before);
  expect(pair.powerCommands()).toEqual([]);
}

function must(command: string): Promise<string> {
  return pair.rack.machine("node1").must(command, STEP_MS);
}

function onEach(command: string): Promise<readonly string[]> {
  return Promise.all(PAIR.map((node) => pair.rack.machine(node).must(command)));
}
