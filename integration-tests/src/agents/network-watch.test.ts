/** Tests the real `NetworkPorts` against the kernel, in network namespaces. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { SILENCE_MS } from "@quorate/policy-engine";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { KIND, measured } from "../testbed/test-cluster.ts";
import { type WatchedSite, startWatchedSite } from "./watched-site.ts";

const FAMILIES = [
  { family: "IPv4", at: (host: number) => `192.0.2.${host}`, bits: 24, net: "192.0.2.0/24" },
  { family: "IPv6", at: (host: number) => `2001:db8::${host}`, bits: 64, net: "2001:db8::/64" },
];
const ATTACHED = { link: "up", router: "answers", peers: "answer" } as const;
const CUT = { router: "silent", peers: "silent" } as const;
const [FLOATING, PEERS] = ["192.0.2.100", ["192.0.2.2", "192.0.2.3"]];
const hasNamespaces = KIND === "namespaces";

let site: WatchedSite;
beforeEach(async () => {
  if (hasNamespaces) site = await startWatchedSite();
});
afterEach(() => site?.remove());

const port = (name: string, state: string): Promise<string> =>
  site.shell(`ip -n switch link set ${name} ${state}`);

/** Drops this share of the packets that pass the node's switch port, in the given directions. */
function lose(percent: number, hooks = "ingress egress"): Promise<string> {
  const bound = Math.round((percent / 100) * (2 ** 32 - 1));
  const program = `4,32 0 0 4294963256,37 1 0 ${bound},6 0 0 2,6 0 0 0,`;
  return site.shell(`
    tc -n switch qdisc replace dev node clsact
    for hook in ${hooks}; do
      tc -n switch filter add dev node $hook protocol all bpf da bytecode "${program}"
    done`);
}

async function attach(): Promise<void> {
  site.watch([FLOATING], PEERS);
  await site.reads([ATTACHED]);
}

describe.runIf(hasNamespaces).each(FAMILIES)("$family", ({ at, bits, net, family }) => {
  const peers = [at(2), at(3), "198.51.100.2"];
  const flush = `ip -${family.at(-1)} addr flush dev eth0`;

  test("a pulled cable, a dead port and their repair are reported", async () => {
    site.watch([at(100), at(101)], peers);
    await site.reads([ATTACHED]);
    const reading = { network: net, nic: null, card: "eth0", ownAddress: at(1) };
    await port("node", "down");
    await site.reads([{ link: "no-carrier" }]);
    await port("node", "up");
    await site.reads([ATTACHED]);
    expect(site.reports[0]).toEqual([{ ...reading, ...ATTACHED }]);
    expect(site.reports[1]).toEqual([{ ...reading, link: "no-carrier", ...CUT }]);

    const cutMs = performance.now();
    await port("node", "nomaster");
    await site.reads([{ link: "up", ...CUT }]);
    measured("from a dead port to silence", performance.now() - cutMs);
    expect(performance.now() - cutMs).toBeGreaterThan(SILENCE_MS - 600);
    await port("node", "master br0");
    await site.reads([ATTACHED]);
  });

  test("the router and one peer get unicasts, and the next peer after a miss", async () => {
    await site.shell(`ip addr add ${at(100)}/${bits} dev eth0`);
    site.watch([at(100)], peers);
    await site.reads([ATTACHED]);
    const idle = await site.probes(2_000);
    expect(new Set(idle.map(({ target }) => target))).toEqual(new Set([at(254), at(2)]));
    expect(idle.filter(({ sender, isUnicast }) => sender !== at(1) || !isUnicast)).toEqual([]);
    expect(idle.length).toBeLessThanOrEqual(12);

    const later = await site.probes(2_500, () => port("peer2", "down"));
    expect(later).toContainEqual(expect.objectContaining({ target: at(2), isUnicast: false }));
    expect(later.findLast(({ target }) => target !== at(254))?.target).toBe(at(3));
    expect(site.reports).toHaveLength(1);
    await port("peer3", "down");
    await site.reads([{ router: "answers", peers: "silent" }]);
  });

  test("a flushed network is remembered until it is back, also by a new process", async () => {
    site.watch([at(100)], peers);
    await site.reads([ATTACHED]);
    const remembered = { network: net, card: "eth0", ownAddress: at(1), ...CUT };
    await port("node", "down");
    await site.shell(`${flush}; ip -6 route flush default`);
    await site.reads([{ ...remembered, link: "no-carrier", isFlushed: true }]);
    await port("node", "up");
    await site.reads([{ ...remembered, link: "absent", isFlushed: true }]);
    process.kill(site.pids()[0]!, "SIGKILL");
    await site.reads(null);
    await site.reads([{ ...remembered, link: "absent", isFlushed: true }]);
    await site.shell(`ip addr add ${at(1)}/${bits} dev eth0; ip route add default via ${at(254)}`);
    await site.reads([ATTACHED]);
  });

  test("a node without an own address probes, but never from a floating one", async () => {
    await site.shell(`
      ${flush}; ip -6 route flush default
      for host in peer2 peer3 router; do
        ip netns exec $host sh -c 'cd /proc/sys/net/ipv4/conf/all
          echo 1 >rp_filter; echo 1 >arp_filter; echo 2 >arp_ignore'
      done
      ip route add default via ${at(254)} dev eth0 onlink`);
    site.watch([{ ip: at(100), nic: "eth0", prefixLength: bits }], peers);
    await site.reads([{ network: net, nic: "eth0", ownAddress: null, ...ATTACHED }]);
    await site.shell(`ip addr add ${at(100)}/${bits} dev eth0`);
    const probes = (await site.probes(1_500)).filter(({ target }) => target !== at(100));
    expect(site.reports).toHaveLength(1);
    // Neither kind makes a peer believe that its address is taken
    const expected =
      family === "IPv4"
        ? [`arp1 0.0.0.0 ${at(254)}`, `arp6 0.0.0.0 ${at(2)}`]
        : [254, 2].map((host) => `solicitation fe80::ff:fe00:1 ${at(host)}`);
    const seen = probes.map(({ kind, sender, target }) => `${kind} ${sender} ${target}`);
    expect(new Set(seen)).toEqual(new Set(expected));
  });

  test("the routes of a floating address do not count", async () => {
    await site.shell(`ip addr add ${at(100)}/${bits + 1} dev eth0`);
    site.watch([{ ip: at(100), prefixLength: bits + 1 }], peers);
    await site.reads([{ network: net, ...ATTACHED }]);
    await site.shell(`ip addr del ${at(1)}/${bits} dev eth0`);
    await site.reads([{ network: net, link: "absent" }]);
  });

  test("an answer on another card does not count, and a moved network is followed", async () => {
    await site.shell(`
      ip link add eth1 type veth peer name second netns switch
      ip -n switch link set second master br0 up
      ip link set eth1 up`);
    site.watch([at(100)], peers);
    await site.reads([{ card: "eth0", ...ATTACHED }]);
    await site.shell(`
      ip link set eth1 address 02:00:00:00:00:01
      ip netns exec switch bridge fdb replace 02:00:00:00:00:01 dev second master static sticky`);
    await site.reads([{ card: "eth0", link: "up", ...CUT }]);
    await site.shell(`${flush}; ip addr add ${at(1)}/${bits} dev eth1 nodad 2>/dev/null`);
    await site.reads([{ card: "eth1", link: "up", peers: "answer" }]);
  });

  test("only the addresses that the node has are announced", async () => {
    site.watch([at(100), at(101)]);
    await site.reads([{ link: "up" }]);
    await site.shell(`
      ip addr add ${at(100)}/${bits} dev eth0
      ip netns exec router perl ${join(import.meta.dirname, "listen.pl")} >heard 2>&1 &
      until grep -qs listening heard; do sleep 0.02; done`);
    const heard = async (): Promise<string[]> =>
      (await site.shell("sed 1d heard")).split("\n").filter(Boolean);
    const hex = (host: number): string => `20010db8${String(host).padStart(24, "0")}`;
    const lines = (host: number): string[] =>
      (family === "IPv4"
        ? [`request: ${at(host)}`, `reply: ${at(host)}`]
        : [`advertisement: ${hex(host)}`]
      ).map((line) => `${line} is at 020000000001`);
    site.ports.announce([at(101), at(100)]);
    await expect.poll(heard).toEqual(lines(100));
    await site.shell(`
      ip addr del ${at(100)}/${bits} dev eth0
      ip addr add ${at(101)}/${bits} dev eth0`);
    site.ports.announce([at(100), at(101)]);
    await expect.poll(heard).toEqual([...lines(100), ...lines(101)]);
  });
});

describe.runIf(hasNamespaces)("networks", () => {
  test("addresses without a network of neighbours have no reading", async () => {
    await site.shell(`
      ip link add tunnel type veth peer name far; ip link set tunnel arp off up; ip link set far up
      ip addr add 203.0.113.1/24 dev tunnel
      ip link add unused type veth peer name unused-end`);
    site.watch([
      "198.51.100.7",
      "203.0.113.7",
      "127.0.0.7",
      "no address",
      { ip: "198.51.100.8", nic: "eth0", prefixLength: 32 },
      { ip: "198.51.100.9", nic: "unused", prefixLength: 24 },
      { ip: "198.51.100.10", nic: "missing", prefixLength: 24 },
      { ip: "198.51.100.11", nic: "lo", prefixLength: 24 },
      { ip: "192.0.2.12", nic: "eth0 192.0.2.2\nwatch" },
      { ip: "192.0.2.13", nic: "x".repeat(200) },
    ]);
    await site.reads([]);
    await site.shell("ip link set unused up");
    await site.reads([{ network: "198.51.100.0/24", nic: "unused", link: "no-carrier" }]);
    await site.shell("ip link set unused-end up");
    await site.reads([{ link: "up", router: "none", peers: "none" }]);
    await site.shell("ip link set unused down");
    await site.reads([{ link: "absent" }]);
    await site.shell("ip link set unused up");
    await site.reads([{ link: "up" }]);
    await site.shell("ip link del unused");
    await site.reads([{ card: "unused", link: "absent" }]);
  });

  test("addresses that differ in nic have separate readings, and share the probes", async () => {
    site.watch([FLOATING, { ip: "192.0.2.101", nic: "eth0" }], PEERS);
    await site.reads([
      { nic: null, ...ATTACHED },
      { nic: "eth0", ...ATTACHED },
    ]);
    expect((await site.probes(2_000)).length).toBeLessThanOrEqual(12);
  });

  test("routers come from any table, from multipath routes, and may be link-local", async () => {
    await site.shell("ip route del default; ip -6 route del default");
    site.watch([FLOATING, "2001:db8::100"]);
    await site.reads([{ router: "none" }, { router: "none" }]);
    await site.shell(`
      ip -n router addr add fe80::254/64 dev eth0 nodad
      ip route add default via fe80::254 dev eth0 table 7
      ip route add 10.0.0.0/8 table 1000 nexthop via 192.0.2.77 nexthop via 192.0.2.254`);
    await site.reads([{ router: "answers" }, { router: "answers" }]);
  });

  test("a floating or own address is neither a router nor a peer", async () => {
    await site.shell(`ip route replace default via ${FLOATING}`);
    site.watch([FLOATING], ["192.0.2.1", FLOATING]);
    await site.reads([{ link: "up", router: "none", peers: "none" }]);
  });

  test("an advertised prefix still counts when a floating address shares its route", async () => {
    await site.shell(`
      ip -6 addr flush dev eth0
      ip route add 2001:db8::/64 dev eth0 proto kernel metric 256 expires 3600`);
    site.watch(["2001:db8::100"], ["2001:db8::2"]);
    await site.reads([{ link: "up", peers: "answer" }]);
    await site.shell("ip addr add 2001:db8::100/64 dev eth0");
    site.watch(["2001:db8::100"], ["2001:db8::2"]);
    await site.reads([{ link: "up", peers: "answer" }]);
  });

  test("a network that needs no route is absent for a minute, and not for good", async () => {
    site.watch([FLOATING, { ip: "192.0.2.101", nic: "eth0", prefixLength: 24 }], PEERS);
    await site.reads([ATTACHED, ATTACHED]);
    await site.shell("ip -4 addr flush dev eth0");
    await sleep(55_000);
    await site.reads([{ link: "absent" }, { link: "absent" }]);
    const unrouted = { link: "up", ownAddress: null, router: "none", peers: "answer" } as const;
    await site.reads([{ link: "absent" }, unrouted]);
  });

  test("a bridge has no carrier if only the port of a guest has one", async () => {
    await site.shell(`
      ip addr flush dev eth0
      ip link add lan up type bridge
      ip link add guest up master lan type veth peer name guest-end
      ip link set guest-end up
      ip link set eth0 master lan
      ip addr add 192.0.2.1/24 dev lan`);
    site.watch([FLOATING], PEERS);
    await site.reads([{ card: "lan", link: "up", peers: "answer" }]);
    await port("node", "down");
    await site.reads([{ card: "lan", link: "no-carrier" }]);
  });
});

describe.runIf(hasNamespaces)("probes", () => {
  test("one live peer among 30 is found, and silence costs few packets", async () => {
    const dead = Array.from({ length: 29 }, (_, index) => `192.0.2.${10 + index}`);
    await site.shell("ip -n peer2 addr add 192.0.2.99/24 dev eth0");
    site.watch([FLOATING], [...dead, "192.0.2.99"]);
    await site.reads([ATTACHED]);
    expect(site.reports).toHaveLength(1);
    await port("node", "nomaster");
    await site.reads([CUT]);
    expect((await site.probes(2_000)).length).toBeLessThanOrEqual(12);
  });

  test("a loss of 20 % in each direction is no silence", async () => {
    await attach();
    await lose(20);
    const probes = await site.probes(10_000);
    // About one run in 700 has ten misses in a row in one of the groups
    expect(
      site.reports.filter(
        (readings) => readings?.[0]?.router !== "answers" && readings?.[0]?.peers !== "answer",
      ),
    ).toEqual([]);
    expect(site.reports.length).toBeLessThanOrEqual(3);
    expect(probes.filter(({ isUnicast }) => !isUnicast).length).toBeGreaterThan(0);
  });

  test("a heavy loss does not exceed the budget of packets", async () => {
    await attach();
    await lose(85, "egress");
    const startMs = performance.now();
    const probes = await site.probes(10_000);
    expect(probes.length).toBeLessThan(24 + (7 * (performance.now() - startMs)) / 1_000 + 2);
  });

  test("a node that can only receive is silent, whatever the router announces", async () => {
    await attach();
    await lose(100, "ingress");
    const helper = join(import.meta.dirname, "../../../deploy/ocf/helpers/send_arp");
    await site.shell(`
      ip netns exec router ${helper} -i 50 -r 1000 eth0 192.0.2.254 auto x x >sent 2>&1 &`);
    await site.reads([{ link: "up", ...CUT }]);
    expect(await site.shell("cat sent")).toBe("");
  });

  test("probes that cannot be sent make the readings unknown, and never silent", async () => {
    await attach();
    await site.shell("tc qdisc add dev eth0 root pfifo limit 0");
    await site.reads(null);
    await site.shell("tc qdisc del dev eth0 root");
    await site.reads([ATTACHED]);
    expect(site.reports).toMatchObject([[ATTACHED], null, [ATTACHED]]);
    expect(site.pids()).toHaveLength(1);
  });

  test("other hosts' ARP traffic neither wakes the process nor displaces answers", async () => {
    await attach();
    const helper = join(import.meta.dirname, "../../../deploy/ocf/helpers/send_arp");
    const wakeUps = (): number => {
      const status = readFileSync(`/proc/${site.pids()[0]}/status`, "utf8");
      return Number(/^voluntary_ctxt_switches:\s*(\d+)/m.exec(status)?.[1]);
    };
    const [before, startMs] = [wakeUps(), performance.now()];
    await site.shell(`ip netns exec peer3 ${helper} -i 1 -r 2500 eth0 192.0.2.55 auto x x`);
    expect(wakeUps() - before).toBeLessThan((8 * (performance.now() - startMs)) / 1_000);
    expect(site.reports).toHaveLength(1);
  });
});

describe.runIf(hasNamespaces)("the process", () => {
  const isAlive = (pid: number): boolean => existsSync(`/proc/${pid}`);

  test("a pause is no silence, and a process that hangs is replaced", async () => {
    await attach();
    const [pid = 0] = site.pids();
    process.kill(pid, "SIGSTOP");
    await sleep(SILENCE_MS + 500);
    process.kill(pid, "SIGCONT");
    await sleep(1_000);
    expect(site.reports).toHaveLength(1);
    process.kill(pid, "SIGSTOP");
    await expect.poll(() => site.reports.length, { timeout: 15_000 }).toBe(3);
    expect(site.reports).toMatchObject([[ATTACHED], null, [ATTACHED]]);
    expect(isAlive(pid)).toBe(false);
  });

  test("it runs only while there are floating addresses, and serves each request", async () => {
    site.watch(["127.0.0.7"]);
    await site.reads([]);
    expect(site.pids()).toEqual([]);
    await attach();
    await attach();
    site.watch([]);
    await expect.poll(() => site.pids().map(isAlive)).toEqual([false]);
    expect(site.reports).toEqual([]);
  });

  test("it ends with its standard input", async () => {
    const program = join(import.meta.dirname, "../../../deploy/ocf/lib/network-watch/main.pl");
    const output = await site.shell(`
      { echo watch 1 ${FLOATING}//; until grep -qs readings out; do sleep 0.05; done; } |
        perl ${program} 500 1500 2000 >out 2>&1
      grep . out`);
    expect(output).toBe("readings 1\t192.0.2.0/24  eth0 192.0.2.1 up answers none\n");
  });

  test("without CAP_NET_RAW the readings are unknown, and it is not restarted", async () => {
    await site.remove();
    site = await startWatchedSite(["setpriv", "--bounding-set=-net_raw", "--inh-caps=-net_raw"]);
    site.watch([FLOATING], PEERS);
    await site.reads(null);
    site.watch([FLOATING]);
    await site.reads(null);
    await sleep(1_000);
    expect(site.pids()).toHaveLength(1);
  });

  test("without descriptors the readings are unknown, and the restarts slow down", async () => {
    await site.remove();
    site = await startWatchedSite(["prlimit", "--nofile=6"]);
    site.watch([FLOATING], PEERS);
    await site.reads(null);
    await sleep(3_000);
    expect(site.reports).toEqual([null]);
    expect(site.pids().length).toBeGreaterThan(1);
    expect(site.pids().length).toBeLessThanOrEqual(5);
  });
});
