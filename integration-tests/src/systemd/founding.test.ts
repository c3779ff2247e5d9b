/** Creates, grows and changes a cluster with commands only. No file is edited on any machine. */
import { appendFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES, makeSystemdMachines } from "./machines/systemd-machines.ts";
import { joinCommand } from "./machines/init-and-join.ts";
import { ADDRESS } from "./machines/node-config-files.ts";
import {
  TEST_ADDRESS,
  droppedPackets,
  plugIntoSecond,
  setLastingLosses,
} from "./machines/network.ts";
import { type ObservedCluster, observe } from "./machines/observed-cluster.ts";

const MINUTES = 60_000;
/** A longer gap between the client's replies counts as an outage. */
const GAP_MS_MAX = 1_000;
/**
 * A wait that is long enough for the cluster to declare a node lost, if it wrongly suspects one.
 */
const LATE_MS = 8_000;
/** Several times as long as a node may be silent. */
const CUT_MS = 25_000;
/** Longer than the dead time. */
const STALL_MS = 3_000;
const FIRST = ["node1", "node2", "node3"];
const ALL = [...FIRST, "node4"];
/**
 * The commands that lead from the installed package to a running resource group. There must be at
 * most six.
 */
const COMMANDS = [
  "quorate init --cluster web",
  `quorate fence create power fence_test_power ip=${TEST_ADDRESS}`,
  `quorate resource create address ocf:heartbeat:IPaddr2 ip=${ADDRESS} cidr_netmask=24 --group web`,
  "quorate resource create disk ocf:heartbeat:Filesystem device=/dev/sdb directory=/var/www/html fstype=ext4 --group web",
  "quorate resource create server ocf:heartbeat:nginx --group web",
];

let cluster: ObservedCluster;

describe.runIf(HAS_MACHINES)("a cluster created with commands", { timeout: 20 * MINUTES }, () => {
  beforeAll(async () => {
    cluster = observe(await makeSystemdMachines({ machines: 4 }));
    await Promise.all(ALL.map((name) => cluster.machine(name).powerOn()));
  }, 20 * MINUTES);
  afterAll(() => cluster?.close());

  test("three nodes and a service need five commands on the first node and one on each other", async () => {
    const startMs = performance.now();
    const [init = "", ...services] = COMMANDS;
    const join = joinCommand(await runAsRoot("node1", init));
    await Promise.all(["node2", "node3"].map((name) => runAsRoot(name, join)));
    const madeMs = performance.now();
    for (const command of services) await runAsRoot("node1", command);
    await cluster.settled(2 * MINUTES, FIRST);
    const endMs = performance.now();
    print(
      `three nodes after ${seconds(madeMs - startMs)} s, the service after ${seconds(endMs - startMs)} s`,
    );
    expect(cluster.fencings()).toEqual([]);
    const events = await runAsRoot("node1", "quorate events --since 30min");
    expect.soft(events).toMatch(/quorum.view: View \d+: node1 node2 node3 /);
    expect.soft(events).not.toMatch(/2 of 1 votes|3 of [12] votes|lost events; resending/);
  });

  test("an enabled unit of the managed web server is reported, and so is its start", async () => {
    const { resources } = await cluster.status("node1");
    const holder = resources.find(({ id }) => id === "web")?.nodes[0];
    const other = FIRST.find((name) => name !== holder) ?? "";
    await runAsRoot(other, "systemctl enable --now nginx");
    const { stdout } = await cluster.machine("node1").run("quorate preflight");
    expect(stdout).toContain("systemctl disable --now nginx.service");
    await expect
      .poll(
        () =>
          cluster
            .machine("node1")
            .run("quorate health")
            .then((result) => result.stdout),
        { timeout: MINUTES, interval: 1_000 },
      )
      .toContain("boot-start");
    await runAsRoot(other, "systemctl disable nginx && quorate resource cleanup server");
    const events = (): Promise<string> => runAsRoot("node1", "quorate events");
    await expect
      .poll(events, { timeout: MINUTES, interval: 1_000 })
      .toContain("server is active on several nodes");
    await cluster.settled(2 * MINUTES, FIRST);
  });

  test("common mistakes change nothing, and each error names its remedy", async () => {
    const machine = cluster.machine("node4");
    const join = joinCommand(await runAsRoot("node1", "quorate token"));
    const [host = "", token = ""] = /join (\S+) --token (\S+)/.exec(join)?.slice(1) ?? [];
    const brief = joinCommand(await runAsRoot("node1", "quorate token --hours 0.0003"));
    const listener = `perl -MIO::Socket::INET -e '$s = IO::Socket::INET->new(LocalPort => 6222, Listen => 1); sleep 60' &`;
    const mistakes = [
      { command: "quorate join", want: /required option '--token/ },
      { command: `quorate join ${host}`, want: /required option '--token/ },
      {
        command: `quorate join ${host} --token ${token.slice(0, -3)}`,
        want: /mistyped or incomplete/,
      },
      {
        command: `quorate join ${host} --token ${token.replace(/.$/, "0")}`,
        want: /mistyped or incomplete/,
      },
      { command: `sleep 2; ${brief}`, want: /expired at .* create a new one/ },
      { command: join.replace(host, "nobody.invalid"), want: /nobody\.invalid.*does not resolve/ },
      { command: join.replace(host, "10.77.0.1:7422"), want: /nothing listens there/ },
      {
        command: join.replace(host, "10.77.0.1:6222"),
        want: /10\.77\.0\.1:6222 is not a node's control port/,
      },
      {
        command: `${join} --node node1`,
        want: /already has a node node1.*name of its own.*--node/s,
      },
      { command: `${join} --node "a b"`, want: /"a b" is not a valid node name/ },
      {
        command: `${join} --address 10.77.0.99`,
        want: /10\.77\.0\.99 is not a local address/,
      },
      {
        command: `${listener} sleep 1; ${join}; c=$?; kill %1; exit $c`,
        want: /port 6222 is in use by perl \(process \d+\)/,
      },
    ];
    for (const { command, want } of mistakes) {
      const { code, stdout, stderr } = await machine.run(command);
      print(`$ ${command.replace(token, "TOKEN")}\n${stdout}${stderr}`);
      expect.soft(code, command).not.toBe(0);
      expect.soft(stderr).toMatch(want);
      expect.soft(stderr).not.toContain("policy-engine.sock"); // nothing runs here yet
    }
    expect((await machine.run("ls /etc/quorate /var/lib/quorate")).stdout).not.toMatch(
      /yaml|network/,
    );
    expect((await cluster.status("node1")).nodes.map(({ name }) => name)).toEqual(FIRST);
  });

  test("a fourth machine joins, although its first try is interrupted", async () => {
    await change("a fourth node", ALL, async () => {
      const join = joinCommand(await runAsRoot("node2", "quorate token"));
      await cluster.machine("node4").run(`timeout --signal=KILL 4 ${join}`);
      await runAsRoot("node4", join);
      // Join again, now on a node that has custom settings
      await runAsRoot("node4", "echo 'log: { level: debug }' >> /etc/quorate/quorate.yaml");
      await runAsRoot("node4", join);
      await runAsRoot("node4", "grep -q debug /etc/quorate/quorate.yaml");
    });
  });

  test("a node gets another address", async () => {
    const node = await idleNode();
    const machine = cluster.machine(node);
    const [before, after] = [machine.address, "10.77.0.77"];
    await change("a new address", ALL, async () => {
      await runAsRoot(node, "sysctl -w net.ipv4.conf.all.promote_secondaries=1");
      await runAsRoot(node, `ip addr add ${after}/24 dev eth0`);
      await runAsRoot("node1", `quorate network set ${node} ${after}`);
      await runAsRoot(node, `sed -i 's/${before}/${after}/' /etc/network/interfaces`);
      await runAsRoot(node, `ip addr del ${before}/24 dev eth0`);
      machine.hasMoved(after);
    });
  });

  test("a second network is added and carries heartbeats", async () => {
    const addresses = ALL.map((name, index) => [name, `10.78.0.${index + 1}`] as const);
    for (const [name, address] of addresses) {
      await plugIntoSecond(name, cluster.machine(name).root, address);
    }
    await change("a second network", ALL, async () => {
      const pairs = addresses.map(([name, address]) => `${name}=${address}`).join(" ");
      await runAsRoot("node1", `quorate network add-link udp:san ${pairs}`);
    });
    const linksUp = async (): Promise<number> => {
      const { nodes } = await cluster.status("node1");
      const links = nodes.flatMap((one) => one.links.filter(({ name }) => name === "udp:san"));
      return links.filter(({ up }) => up).length;
    };
    await expect.poll(linksUp, { timeout: 10_000 }).toBe(ALL.length - 1);
  });

  test.each(["holder", "DC"])(
    "with it, a cut of the %s's first network harms nothing",
    async (who) => {
      const { resources, dc } = await cluster.status("node1");
      const victim = who === "DC" ? dc! : resources.find(({ id }) => id === "web")!.nodes[0]!;
      const mark = cluster.events.mark();
      const others = ALL.filter((name) => name !== victim);
      const losses = others.flatMap((name) =>
        (["in", "out"] as const).map((direction) => ({
          direction,
          peer: cluster.machine(name).address,
          percent: 100,
        })),
      );
      await change(`a cut of the ${who}'s first network`, ALL, async () => {
        await setLastingLosses(victim, losses);
        await sleep(CUT_MS);
        expect(droppedPackets(victim)).toBeGreaterThan(0);
        // A change needs Raft, and the probes need every executor
        await runAsRoot(victim, "quorate resource cleanup server");
        await cluster.settled(MINUTES, ALL);
        // Only proxy heartbeats cover this
        await runAsRoot(victim, "systemctl kill --signal=STOP quorate-membership");
        await sleep(STALL_MS);
        await runAsRoot(victim, "systemctl kill --signal=CONT quorate-membership");
        await setLastingLosses(victim, []);
      });
      expect(cluster.events.find({ type: "node.suspect", after: mark })).toEqual([]);
    },
  );

  test("a machine is replaced by a new one with the same name", async () => {
    const node = await idleNode();
    const machine = cluster.machine(node);
    await change("a replaced machine", ALL, async () => {
      await machine.shutDown();
      await machine.replaceDisk();
      await machine.powerOn();
      const asker = ALL.find((name) => name !== node)!;
      const join = joinCommand(await runAsRoot(asker, "quorate token --once"));
      const refused = await machine.run(join);
      expect(`${refused.code} ${refused.stderr}`).toMatch(/^108 .*--replace/s);
      await runAsRoot(node, `${join} --replace`);
    });
  });

  test("the CA, passwords and certificates are rotated", async () => {
    await change("new keys", ALL, async () => {
      await runAsRoot("node3", "quorate keys rotate");
    });
  });
});

/** Returns a node that runs no resource and is not node1, which the tests query. */
async function idleNode(): Promise<string> {
  const { resources } = await cluster.status("node1");
  const busy = resources.flatMap((one) => [one, ...one.children]).flatMap(({ nodes }) => nodes);
  const idle = FIRST.slice(1).find((name) => !busy.includes(name));
  if (idle === undefined) throw new Error("something runs on each node");
  return idle;
}

/** Runs `work`, and checks that no node is fenced and the client sees no outage. */
async function change(
  what: string,
  nodes: readonly string[],
  work: () => Promise<void>,
): Promise<void> {
  cluster.pollingClient.forget();
  const startMs = performance.now();
  await work();
  await cluster.settled(2 * MINUTES, nodes);
  const tookMs = performance.now() - startMs;
  await sleep(LATE_MS);
  await cluster.settled(MINUTES, nodes);
  const gapMs = cluster.pollingClient.longest()?.ms ?? 0;
  print(`${what}: ${seconds(tookMs)} s, the client waited ${seconds(gapMs)} s`);
  expect(cluster.fencings()).toEqual([]);
  expect(gapMs).toBeLessThan(GAP_MS_MAX);
}

/** Runs a command and returns its output. On failure, throws with the services' logs. */
async function runAsRoot(name: string, command: string): Promise<string> {
  const machine = cluster.machine(name);
  const { code, stdout, stderr } = await machine.run(command);
  if (code === 0) return stdout;
  const logs = await machine.run("journalctl --no-pager -o cat -u 'quorate-*' -n 60");
  throw new Error(`${name}: ${command}: exit code ${code}\n${stdout}${stderr}\n${logs.stdout}`);
}

function seconds(ms: number): string {
  return (ms / 1_000).toFixed(1);
}

/** Prints a line. If QUORATE_FIGURES is set, also appends the line to the file named there. */
function print(line: string): void {
  process.stdout.write(`${line}\n`);
  const file = process.env["QUORATE_FIGURES"];
  if (file !== undefined) appendFileSync(file, `${line}\n`);
}
