/**
 * Tests that a node leaves and rejoins cleanly, in whatever order its systemd units are stopped and
 * started.
 */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { HAS_MACHINES, makeSystemdMachines } from "./machines/systemd-machines.ts";
import { startSystemdCluster } from "./machines/cluster.ts";
import type { ObservedCluster } from "./machines/observed-cluster.ts";
import { SITE, clusterFiles } from "./machines/node-config-files.ts";

const LIMIT_MS = 15 * 60_000;
const BUS = ["quorate-nats-server", "quorate-leave"];
const SERVICES = ["membership", "policy-engine", "executor", "fencing-gateway", "notifier"];
const UNITS = [...BUS, ...SERVICES.map((name) => `quorate-${name}`)];
const NODE = "node1";

const stop = (units: readonly string[]): string => `systemctl stop ${units.join(" ")}`;
/** Returns all systemd units, starting with `quorate-NAME`. */
const first = (name: string): readonly string[] => [
  `quorate-${name}`,
  ...UNITS.filter((unit) => unit !== `quorate-${name}`),
];

const STOPS: Readonly<Record<string, string>> = {
  "by glob": "systemctl stop 'quorate-*'",
  "by the target": "systemctl stop quorate.target",
  "policy-engine first": stop(first("policy-engine")),
  "executor first": stop(first("executor")),
  "one by one, the bus first": UNITS.map((unit) => stop([unit])).join(" && "),
  "one by one, the bus last": UNITS.toReversed()
    .map((unit) => stop([unit]))
    .join(" && "),
  "the executor alone": stop(["quorate-executor"]),
};
const NODE_STOPS: Readonly<Record<string, string>> = {
  "by glob": "systemctl stop 'quorate-*'",
  "by the target": "systemctl stop quorate.target",
  "quorate-node first": stop(["quorate-node", ...BUS]),
};

describe.runIf(HAS_MACHINES).each([
  { programs: "services", stops: STOPS },
  { programs: "node", stops: NODE_STOPS },
] as const)("a node with the layout $programs", { timeout: LIMIT_MS }, ({ programs, stops }) => {
  let cluster: ObservedCluster;
  beforeAll(async () => {
    cluster = await startSystemdCluster({ programs, site: SITE });
  }, LIMIT_MS);
  afterAll(() => cluster?.close());

  test.each(Object.entries(stops))("leaves cleanly when stopped: %s", async (_, command) => {
    await cluster.machine(NODE).must(command);
    const { nodes } = await cluster.status("node2");
    expect(nodes.find(({ name }) => name === NODE)?.state).toBe("OFFLINE (stopped)");
    const result = "systemctl show --property Result --value quorate-nats-server";
    expect((await cluster.machine(NODE).must(result)).trim()).toBe("success");
    await cluster.machine(NODE).must("systemctl start quorate.target");
    await cluster.settled();
    expect(cluster.fencings()).toEqual([]);
  });

  test("can be started again while it is still leaving", async () => {
    const mark = cluster.events.mark();
    const stop = "systemctl stop --no-block quorate.target";
    await cluster.machine(NODE).must(`${stop}; sleep 0.5; systemctl start quorate.target`);
    const left = (): boolean => cluster.events.find({ type: "node.left", after: mark }).length > 0;
    await expect.poll(left, { timeout: 60_000 }).toBe(true);
    await cluster.settled();
    expect(cluster.fencings()).toEqual([]);
  });

  test.each(["quorate.target", "'quorate-*'"])("restarts %s, and nothing moves", async (units) => {
    const mark = cluster.events.mark();
    await cluster.machine(NODE).must(`systemctl restart ${units}`);
    await cluster.settled();
    expect(cluster.events.find({ type: "resource.stopped", after: mark })).toEqual([]);
    expect(cluster.events.find({ type: "node.left", after: mark })).toEqual([]);
    expect(cluster.fencings()).toEqual([]);
  });

  test.runIf(programs === "services")(
    "a crashed executor does not make the node leave",
    async () => {
      const mark = cluster.events.mark();
      const machine = cluster.machine(NODE);
      const unit = "quorate-executor";
      const leaveId = "systemctl show -P InvocationID quorate-leave";
      const before = await machine.must(leaveId);
      await machine.must(`systemctl kill --kill-whom=main --signal=KILL ${unit}`);
      const restarts = (): Promise<string> => machine.must(`systemctl show -P NRestarts ${unit}`);
      await expect.poll(restarts, { timeout: 60_000 }).toBe("1\n");
      await cluster.settled();
      expect(await machine.must(leaveId)).toBe(before);
      expect(cluster.events.find({ type: "node.left", after: mark })).toEqual([]);
    },
  );

  test("reboots without being fenced", async () => {
    await cluster.machine(NODE).reboot();
    await cluster.settled();
    expect(cluster.fencings()).toEqual([]);
  });
});

describe.runIf(HAS_MACHINES)("the first node of a new cluster", { timeout: LIMIT_MS }, () => {
  test("starts at once, and says which nodes it awaits", async () => {
    const rack = await makeSystemdMachines({ machines: 3 });
    try {
      const machine = rack.machine(NODE);
      await machine.powerOn();
      await clusterFiles(SITE)(machine, [...rack.machines.values()]);
      await machine.must(`systemctl enable --now ${UNITS.join(" ")}`, 60_000);
      const awaited = "first start: waiting for node2, node3";
      const status = async (): Promise<string> =>
        (await machine.must("systemctl show -P StatusText quorate-policy-engine")).trim();
      // Poll, because a service may report that it is ready before it has connected to the bus
      await expect.poll(status, { timeout: 60_000 }).toBe(`Waiting: ${awaited}`);
      expect(await machine.must("quorate status")).toContain(awaited);
    } finally {
      await rack.close();
    }
  });
});

test.runIf(HAS_MACHINES)(
  "the bus does not fail by a clean stop",
  { timeout: LIMIT_MS },
  async () => {
    const rack = await makeSystemdMachines({ machines: 1 });
    onTestFinished(() => rack.close());
    const machine = rack.machine(NODE);
    await machine.powerOn();
    const script = `set -e
    mkdir -p /etc/quorate
    (umask 077; echo 'listen: 127.0.0.1:4333' >/etc/quorate/nats-server.conf)
    systemctl start quorate-nats-server
    timeout 60 sh -c 'until ss -Hlnt sport = :4333 | grep -q .; do sleep 0.2; done'
    systemctl stop quorate-nats-server
    systemctl show -P ActiveState quorate-nats-server`;
    expect((await machine.must(script, 120_000)).trim()).toBe("inactive");
  },
);
