/** An administrator works by hand on a real disk and on the unit of nginx, without maintenance. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { LIMIT_MS, shareCluster } from "./disturbances/shared-cluster.ts";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";

const DIRECTORY = "/var/www/html";
const COMMANDS = [
  `quorate resource create disk ocf:quorate:Filesystem device=/dev/sdb directory=${DIRECTORY} \
    fstype=ext4 --group web`,
  "quorate resource create server systemd:nginx --group web",
  "quorate resource set-meta web resource-stickiness 100",
];
const IDLE = "quorate crm crm_resource --wait --timeout 2min";
const HEALTHY = "quorate wait healthy --timeout 2min";
const MAIN_PROCESS = "systemctl show -p MainPID --value nginx";
const BY_HAND = `mount /dev/sdb ${DIRECTORY} && systemctl start nginx`;
const SOON = { timeout: 90_000, interval: 250 };

describe.runIf(HAS_MACHINES)("work outside maintenance", { timeout: LIMIT_MS }, () => {
  const shared = shareCluster({ programs: "node", commands: COMMANDS });
  let cluster, active, spare, mark, powerMark;

  const type = (command) => active.must(`${command} && ${IDLE}`);
  const changes = () =>
    cluster.events
      .find({ after: mark })
      .filter(({ type }) => ["resource.started", "resource.failed"].includes(type))
      .map(({ type, resource, node }) => `${type} ${resource} ${node}`);
  const nodesWhere = async (command) => {
    const machines = [...cluster.machines.values()];
    const results = await Promise.all(machines.map((one) => one.run(`${command} && echo yes`)));
    return machines.filter((_, at) => results[at].stdout.includes("yes")).map(({ name }) => name);
  };
  const places = async () => [
    await nodesWhere(`mountpoint -q ${DIRECTORY}`),
    await nodesWhere("systemctl -q is-active nginx"),
  ];
  const health = async () => (await active.run("quorate health")).stdout.replaceAll(/\s+/g, " ");

  beforeEach(async () => {
    cluster = shared();
    await cluster.machine("node1").must(`${IDLE} && ${HEALTHY}`);
    active = cluster.machine((await places())[0][0]);
    spare = [...cluster.machines.values()].findLast((machine) => machine !== active);
    mark = cluster.events.mark();
    powerMark = cluster.power.commands.length;
  }, LIMIT_MS);

  afterEach(() => expect(cluster.power.commands.slice(powerMark)).toEqual([]));

  test.each(["a spare", "its own node"])(
    "a disabled group that was started by hand on %s is adopted when it is enabled",
    async (where) => {
      const machine = where === "a spare" ? spare : active;
      await type("quorate resource disable web");
      await machine.must(BY_HAND);
      const process = await machine.must(MAIN_PROCESS);
      await type("quorate resource enable web");
      await active.must(HEALTHY);
      expect(await places()).toEqual([[machine.name], [machine.name]]);
      expect([changes(), await machine.must(MAIN_PROCESS)]).toEqual([[], process]);
    },
  );

  test("a unit that a package upgrade starts on a spare is reported, and not stopped", async () => {
    await spare.must("systemctl start nginx");
    const report = `server is active on ${spare.name} as well as on ${active.name}`;
    await expect.poll(health, SOON).toContain(report);
    await sleep(3_000);
    await spare.must("systemctl is-active nginx && systemctl stop nginx");
    await expect.poll(health, SOON).not.toContain(report);
    expect(changes()).toEqual([]);
  });

  test("a group is adopted whole if only its disk was in maintenance during the move", async () => {
    const third = [...cluster.machines.values()].find((one) => one !== active && one !== spare);
    await type("quorate resource disable server");
    await type("quorate resource set-meta disk maintenance true");
    await active.must(`umount ${DIRECTORY}`);
    await spare.must(BY_HAND);
    await type(`quorate constraint location web prefers ${third.name}=10`);
    await type("quorate resource set-meta disk maintenance false");
    await type("quorate resource enable server");
    await active.must(HEALTHY);
    expect(await places()).toEqual([[spare.name], [spare.name]]);
  });
});
