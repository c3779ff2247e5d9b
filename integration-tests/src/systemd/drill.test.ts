/** `quorate drill` finds the faults that only a real try shows, and every node survives it. */
import { startRedfishServer } from "@quorate/fixtures/redfish-server";
import { describe, expect, onTestFinished, test } from "vitest";
import { activeNode } from "./disturbances/find-dc-and-active-node.ts";
import { LIMIT_MS, shareCluster } from "./disturbances/shared-cluster.ts";
import type { SystemdMachine } from "./machines/machine.ts";
import { TEST_ADDRESS } from "./machines/network.ts";
import type { ObservedCluster } from "./machines/observed-cluster.ts";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";
import { watchHolders } from "./two-nodes/holder-watch.ts";

const DRILL = "quorate drill --yes --detach --settle 1s";
const SLOWLY = { timeout: LIMIT_MS / 2, interval: 250 };
const LOGIN = { user: "admin", password: "secret-of-the-bmc" };
const LISTEN =
  "perl -MIO::Socket::INET -e " +
  `'my $port = IO::Socket::INET->new(LocalPort => 80, Listen => 1, ReuseAddr => 1); sleep'`;

/** Returns a machine that is on. */
function anyOf({ machines }: ObservedCluster): SystemdMachine {
  return [...machines.values()].find((machine) => machine.isOn())!;
}

/** Runs the command, and waits until the run has halted or ended and every node is up again. */
async function untilRest(cluster: ObservedCluster, command: string) {
  const holders = watchHolders(cluster);
  const getRun = () => cluster.client(anyOf(cluster).name).getRun();
  try {
    const before = await getRun();
    await anyOf(cluster).must(command);
    const isAtRest = async () => {
      const run = await getRun();
      return run.revision > (before?.revision ?? 0) && ["halted", "completed"].includes(run.state);
    };
    await expect.poll(isAtRest, SLOWLY).toBe(true);
    const isOnline = async () => (await cluster.status()).nodes.every(({ online }) => online);
    await expect.poll(isOnline, SLOWLY).toBe(true);
    return await getRun();
  } finally {
    expect.soft(holders.stop()).toEqual([]);
  }
}

function bootsOf({ machines }: ObservedCluster): Record<string, number> {
  return Object.fromEntries([...machines].map(([name, machine]) => [name, machine.boots()]));
}

/** Checks that a swap of node1 and node2 halts the drill, and that only one of them rebooted. */
async function expectSwapFound(cluster: ObservedCluster): Promise<void> {
  const boots = bootsOf(cluster);
  const { state, reason, turn } = await untilRest(cluster, DRILL);
  const victim = turn.node === "node1" ? "node2" : "node1";
  expect(state).toBe("halted");
  expect(reason).toContain(`switched off ${victim} instead of ${turn.node}`);
  expect(bootsOf(cluster)).toMatchObject({
    [victim]: boots[victim]! + 1,
    [turn.node]: boots[turn.node],
  });
  const node = cluster.machine(turn.node);
  await node.must("quorate drill abort");
  await cluster.settled();
  const status = async () => (await node.run("quorate status")).stdout;
  await expect.poll(status, SLOWLY).toContain("quorate drill clear node1");
  expect((await node.run("quorate drill results")).stdout).toContain("MISWIRED");
  expect((await node.run("quorate readiness")).stdout).toContain("instead of");
  expect((await node.run(DRILL)).stderr).toContain("may not fence");
  expect((await node.run(`quorate fence node ${victim}`)).stderr).toContain("may not fence");
  expect(cluster.events.find({ type: "fencing.started" })).toEqual([]);
}

async function expectFailedStart(cluster: ObservedCluster, standby: SystemdMachine): Promise<void> {
  const { state, reason } = await untilRest(cluster, DRILL);
  expect(state).toBe("halted");
  expect(reason).toContain(`start of server failed on ${standby.name}`);
  const { stdout } = await standby.run("quorate drill results");
  expect(stdout).toContain("quorate resource cleanup web");
  await standby.must("quorate drill abort");
  await expect.poll(() => activeNode(cluster), SLOWLY).not.toMatch(`nowhere`);
}

async function standbyOf(cluster: ObservedCluster): Promise<SystemdMachine> {
  await cluster.settled();
  const active = await activeNode(cluster);
  return [...cluster.machines.values()].findLast(({ name }) => name !== active)!;
}

describe.runIf(HAS_MACHINES).each([2, 3])("%i nodes", { timeout: LIMIT_MS }, (machines) => {
  const shared = shareCluster({ machines });

  describe("health", () => {
    test("a healthy cluster passes: each node reboots once, and nobody is paged", async () => {
      const cluster = shared();
      const [home, boots] = [await activeNode(cluster), bootsOf(cluster)];
      const unasked = await anyOf(cluster).run("quorate drill </dev/null");
      expect(unasked.stdout).toMatch(/\d+ restarts in all, according to a simulation/);
      expect(unasked.stdout).toContain("If a cable or an address is swapped");
      expect(unasked.stderr).toContain("confirm with --yes");
      const { id, state } = await untilRest(cluster, DRILL);
      expect(state).toBe("completed");
      await cluster.settled();
      for (const [name, count] of Object.entries(bootsOf(cluster)))
        expect(count, name).toBe(boots[name]! + 1);
      expect(await activeNode(cluster)).toBe(home);
      const results = await anyOf(cluster).must("quorate drill results");
      expect(results.match(/proven/g)).toHaveLength(machines);
      expect(results.match(/web: started/g)).toHaveLength(machines);
      const alerts = cluster.events.find({}).filter((e) => e.index > id && e.severity !== "info");
      expect(alerts.map(({ message }) => message)).toEqual([]);
    });
  });

  describe("services", () => {
    test("a syntax error in nginx's configuration on a standby is found", async () => {
      const cluster = shared();
      const standby = await standbyOf(cluster);
      await standby.must("echo 'no such directive' > /etc/nginx/conf.d/typo.conf; sync");
      await expectFailedStart(cluster, standby);
      await standby.must("rm /etc/nginx/conf.d/typo.conf; sync; quorate resource cleanup web");
    });

    test("a port that is taken on a standby is found", async () => {
      const cluster = shared();
      const standby = await standbyOf(cluster);
      const unit = `[Service]\nExecStart=/bin/sh /root/listen\n[Install]\nWantedBy=multi-user.target`;
      await standby.must(`cat > /root/listen <<'END'\nexec ${LISTEN}\nEND`);
      await standby.must(`cat > /etc/systemd/system/squatter.service <<'END'\n${unit}\nEND`);
      await standby.must("systemctl enable --now squatter; sync");
      await expectFailedStart(cluster, standby);
      await standby.must("systemctl disable --now squatter; sync; quorate resource cleanup web");
    });
  });

  // Last, because it replaces the fence device
  describe("wiring", () => {
    test("two swapped outlets are named, and usable again once cleared", async () => {
      const cluster = shared();
      await cluster.power.swapDuring(["node1", "node2"], () => expectSwapFound(cluster));
      await anyOf(cluster).must("quorate drill clear node1 node2");
      expect(await anyOf(cluster).must("quorate drill --dry-run")).toContain("power (plug node1)");
    });

    test("two swapped BMC addresses are named, and usable again once corrected", async () => {
      const cluster = shared();
      const first = cluster.machine("node1");
      const ports = new Map<string, number>();
      for (const [name, machine] of cluster.machines) {
        const bmc = await startRedfishServer({
          ...LOGIN,
          address: TEST_ADDRESS,
          sessionsMax: 100,
          hasPower: () => machine.isOn(),
          onPower: async (powered) =>
            powered ? void machine.powerOn().catch(() => undefined) : machine.powerCut(),
        });
        onTestFinished(() => bmc.close());
        ports.set(name, bmc.port);
      }
      const create = async (prefix: string, machineOf: Record<string, string>) => {
        for (const name of ports.keys()) {
          const address = `ip=${TEST_ADDRESS} ipport=${ports.get(machineOf[name] ?? name)}`;
          const login = `username=${LOGIN.user} password=${LOGIN.password} ssl_insecure=1`;
          const parameters = `${address} ${login} pcmk_host_list=${name}`;
          await first.must(`quorate fence create ${prefix}-${name} redfish ${parameters}`);
        }
      };
      await create("bmc", { node1: "node2", node2: "node1" });
      await first.must("quorate resource delete power");
      await cluster.settled();
      await expectSwapFound(cluster);
      for (const name of ports.keys()) await first.must(`quorate resource delete bmc-${name}`);
      await create("right", {});
      await cluster.settled();
      expect(await first.must("quorate drill --dry-run")).toContain("with right-node1");
    });
  });
});
