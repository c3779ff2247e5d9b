/**
 * Tests maintenance of installed nodes: an upgrade, and rebooting a node that runs systemd units.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";
import { startSystemdCluster } from "./machines/cluster.ts";
import type { ObservedCluster } from "./machines/observed-cluster.ts";
import { SITE } from "./machines/node-config-files.ts";

/**
 * A configuration in which the web server is a systemd unit, and the next resource in the group is
 * slow to stop.
 */
const UNITS = `${SITE.slice(0, SITE.indexOf("primitive server"))}
primitive server systemd:nginx op monitor interval=2s timeout=60s op stop timeout=90s interval=0
primitive slow Delay params startdelay=0 stopdelay=10 mondelay=0 op monitor interval=30s
group web address disk server slow
`;
/** Upgrades as in docs/operations.md, while checking every 100 ms that the agents exist. */
const UPGRADE = `agent=/usr/share/quorate/ocf/quorate/IPaddr2
rm -f /tmp/done
(
  npm install -g --prefix /usr/lib/quorate-versions/new /root/quorate-*.tgz &&
    /usr/lib/quorate-versions/new/bin/quorate install
  echo $? >/tmp/done
) >/tmp/said 2>&1 &
missing=0
while [ ! -s /tmp/done ]; do
  [ -e $agent ] || missing=$((missing + 1))
  sleep 0.1
done
[ "$(cat /tmp/done)" = 0 ] || { cat /tmp/said >&2; exit 1; }
echo $missing`;
const RESTART = `for name in policy-engine membership executor fencing-gateway notifier; do
  systemctl restart quorate-$name
done`;
const UPGRADE_MS = 15 * 60_000;

let cluster: ObservedCluster;

describe.runIf(HAS_MACHINES)("installed nodes", { timeout: 4 * UPGRADE_MS }, () => {
  beforeAll(async () => {
    cluster = await startSystemdCluster({ site: UNITS });
  }, UPGRADE_MS);
  afterAll(() => cluster?.close());

  test("upgrading all nodes never removes an agent, and no resource fails", async () => {
    const start = cluster.events.mark();
    for (const machine of cluster.machines.values()) {
      expect(await machine.must(UPGRADE, UPGRADE_MS)).toBe("0\n");
      await machine.must(RESTART);
      await cluster.settled();
    }
    expect(cluster.events.find({ type: "resource.failed", after: start })).toEqual([]);
    expect(cluster.events.find({ type: "resource.stopped", after: start })).toEqual([]);
    expect(cluster.fencings()).toEqual([]);
  });

  test("at a reboot, a systemd unit stops after the later members of its group", async () => {
    const start = cluster.events.mark();
    const { resources } = await cluster.status();
    const node = resources.find(({ id }) => id === "web")?.children[0]?.nodes[0] ?? "";
    await cluster.machine(node).reboot();
    await cluster.settled();
    const stopped = cluster.events.find({ type: "resource.stopped", node, after: start });
    expect(stopped.map(({ resource }) => resource)).toEqual(["slow", "server", "disk", "address"]);
    expect(cluster.events.find({ type: "resource.failed", after: start })).toEqual([]);
    expect(cluster.fencings()).toEqual([]);
    const left = await cluster.machine(node).must("ls -d /run/systemd/system/nginx.service.d || :");
    expect(left).toBe("");
  });
});
