/** Checks that `ocf:quorate:IPaddr2` behaves like Debian's agent, except for that agent's bugs. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { parseMetaData } from "@quorate/ocf";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { installation } from "@quorate/fixtures/installation";
import { findResourceAgents } from "../testbed/resource-agents.ts";
import { type AgentSandbox, startAgentSandbox } from "./agent-sandbox.ts";
import {
  type AgentCase,
  type AgentStep,
  agentComparison,
  canCompareAgents,
  wantedCases,
} from "./compare-agents.ts";

/**
 * The script that sets up the network: eth0 is connected to a client, and eth1 to no other machine.
 * Link-local addresses are disabled, because they appear with a delay.
 */
const BOOT = `
  ip netns add client
  ip -batch - <<END
    link add eth0 address 02:00:00:00:00:01 type veth peer name eth0 netns client
    link add eth1 type veth peer name far1
END
  for card in eth0 eth1 far1; do echo 1 >/proc/sys/net/ipv6/conf/$card/addr_gen_mode; done
  ip -n client link set eth0 up
  ip -batch - <<END
    link set far1 up
    link set eth0 up
    addr add 192.0.2.1/24 brd + dev eth0
    addr add 2001:db8::1/64 dev eth0 nodad
END
  printf 'addr\\nroute\\nlink\\n' >show4
  printf 'addr\\nroute\\n' >show6`;

/**
 * `listen.pl` captures packets. The comparison includes a captured packet only after a test step
 * has copied the packet to the file `heard`.
 */
const compare = agentComparison({
  type: "IPaddr2",
  boot: BOOT,
  observe: `
    { ip -o -4 -batch show4; ip -o -6 -batch show6; [ ! -e heard ] || cat heard; } | sed -E '
      s/^[0-9]+: //; s/ (tentative|optimistic|linkdown)//g; s/ +/ /g
      s/ ?\\\\ valid_lft forever preferred_lft forever//
      s/^([^@:]+)(@[^:]+)?: <.*[<,]UP[,>].*/\\1 is up/
      /: </d; /^anycast/d'`,
});

const LISTEN = `$ ip netns exec client perl ${join(import.meta.dirname, "listen.pl")} >all &
  until grep -q listening all; do sleep 0.05; done`;
/**
 * Returns a step that waits for `count` packets, and then waits briefly for unexpected extra
 * packets.
 */
const awaitPackets = (count: number): string => `$
  for try in $(seq 200); do
    [ "$(wc -l <all)" -le ${count} ] || break
    sleep 0.05
  done
  sleep 0.3
  [ "$(wc -l <all)" -gt ${count} ]
  cp all heard`;

const ip = "192.0.2.7";
const ip6 = "2001:db8::7";
const RECURRING = { action: "monitor", intervalMs: 10_000 };

const IP_ON_ETH0 = `eth0 inet ${ip}/24 brd 192.0.2.255 scope global secondary eth0`;
const STILL_THERE = "a stop must not succeed while the address is there";

const STATES: readonly AgentCase[] = [
  {
    name: "IPv4: starts, monitors and stops; every action can be repeated",
    always: true,
    parameters: { ip },
    steps: [
      "stop 0",
      "monitor 7",
      "start 0",
      "start 0",
      "monitor 0",
      "status 0",
      "stop 0",
      "stop 0",
      "status 7",
      "validate-all 0",
    ],
  },
  {
    name: "IPv6: starts, monitors and stops, in whatever form the address is written",
    always: true,
    parameters: { ip: "2001:DB8:0::0007" },
    steps: ["stop 0", "monitor 7", "start 0", "start 0", "monitor 0", "stop 0", "stop 0"],
  },
  {
    name: "IPv4 with a label, a prefix length and its broadcast address",
    parameters: {
      ip,
      nic: "eth0:web",
      iflabel: "unused",
      cidr_netmask: "28",
      broadcast: "+",
      noprefixroute: "true",
      flush_routes: "true",
    },
    steps: ["start 0", "monitor 0", "stop 0"],
  },
  {
    name: "IPv4 with a dotted mask in the legacy parameter, and the longest label",
    parameters: { ip, netmask: "255.255.255.128", broadcast: "-", iflabel: "0123456789" },
    steps: ["start 0", "monitor 0"],
  },
  {
    name: "IPv4 with a broadcast address, and one neighbour",
    parameters: { ip, cidr_netmask: "31", broadcast: "192.0.2.99" },
    steps: ["start 0"],
  },
  {
    name: "IPv6 with all optional parameters",
    parameters: {
      ip: ip6,
      cidr_netmask: "80",
      noprefixroute: "true",
      nodad: "true",
      preferred_lft: "0",
      iflabel: "none",
    },
    steps: ["start 0", "monitor 0", "stop 0"],
  },
  {
    name: "an address of 127.0.0.0/8",
    parameters: { ip: "127.0.0.9" },
    steps: ["start 0", "monitor 0"],
  },
  {
    name: "an address on loopback",
    parameters: { ip: "198.51.100.7", nic: "lo", cidr_netmask: "32" },
    steps: ["start 0", "stop 0"],
  },
  {
    name: "picks the interface with the most specific matching network",
    parameters: { ip },
    steps: ["$ ip addr add 192.0.2.60/26 brd + dev eth1; ip link set eth1 up", "start 0", "stop 0"],
  },
  {
    name: "picks the last of two interfaces on one network",
    parameters: { ip },
    steps: ["$ ip addr add 192.0.2.60/24 brd + dev eth1; ip link set eth1 up", "start 0"],
  },
  {
    name: "an address outside all local networks",
    parameters: { ip: "198.51.100.7" },
    steps: ["validate-all 1", "start 1", "stop 0"],
  },
  {
    name: "an interface without a network",
    parameters: { ip, nic: "eth1" },
    steps: ["start 1"],
  },
  {
    name: "start brings an interface up, and monitor fails if it goes down",
    always: true,
    parameters: { ip: "198.51.100.7", nic: "eth1", cidr_netmask: "24" },
    steps: ["start 0", "$ ip link set eth1 down", "monitor 1", "start 0", "stop 0"],
    differences: [
      {
        because: "the address is unreachable; Debian's agent notices only without nic",
        debian: `monitor 0
start 0
stop 0
`,
        ours: `monitor 1
start 0
+ 198.51.100.0/24 dev eth1 proto kernel scope link src 198.51.100.7
+ eth1 is up
stop 0
- 198.51.100.0/24 dev eth1 proto kernel scope link src 198.51.100.7
`,
      },
    ],
    says: /eth1 is down/,
  },
  {
    name: "an interface that went down keeps its address until a stop",
    parameters: { ip },
    steps: [
      "start 0",
      "$ ip link set eth0 down",
      { ...RECURRING, code: 1 },
      "monitor 1",
      "stop 0",
      "monitor 7",
    ],
    differences: [
      {
        because: STILL_THERE,
        debian: "monitor 7\nstop 0\nmonitor 7",
        ours: `monitor 1
stop 0
- ${IP_ON_ETH0}
monitor 7`,
      },
    ],
  },
  {
    name: "routes that changed since the start",
    parameters: { ip },
    steps: [
      "start 0",
      "$ ip addr add 192.0.2.60/26 dev eth1; ip link set eth1 up",
      "monitor 0",
      "stop 0",
    ],
    differences: [
      {
        because: STILL_THERE,
        debian: "monitor 7\nstop 0",
        ours: `monitor 0
stop 0
- ${IP_ON_ETH0}`,
      },
    ],
  },
  {
    name: "the address exists with another prefix length",
    parameters: { ip, cidr_netmask: "24" },
    steps: ["$ ip addr add 192.0.2.7/32 dev eth0", "monitor 1", "start 0", "stop 0"],
    differences: [
      {
        because: "the address is not stopped, so it must not start elsewhere",
        debian: "monitor 7",
        ours: "monitor 1",
      },
      {
        because: STILL_THERE,
        debian: `- ${IP_ON_ETH0}`,
        ours: `- ${IP_ON_ETH0}
- eth0 inet 192.0.2.7/32 scope global eth0`,
      },
    ],
    says: /192\.0\.2\.7 is on eth0 with another prefix length: 32/,
  },
  {
    name: "another interface also has the address",
    parameters: { ip, nic: "eth0" },
    steps: ["$ ip addr add 192.0.2.7/24 dev eth1", "monitor 7", "start 0", "stop 0"],
  },
  {
    name: "a stop leaves the other addresses of the network",
    parameters: { ip: "198.51.100.7", nic: "eth1", cidr_netmask: "24" },
    steps: ["start 0", "$ ip addr add 198.51.100.8/24 dev eth1", "stop 0"],
    differences: [
      {
        because: "other resources may own them, and by default the kernel removes them too",
        debian: `stop 0
- 198.51.100.0/24 dev eth1 proto kernel scope link src 198.51.100.7
- eth1 inet 198.51.100.7/24 scope global eth1
- eth1 inet 198.51.100.8/24 scope global secondary eth1`,
        ours: `stop 0
+ 198.51.100.0/24 dev eth1 proto kernel scope link src 198.51.100.8
+ eth1 inet 198.51.100.8/24 scope global eth1
- 198.51.100.0/24 dev eth1 proto kernel scope link src 198.51.100.7
- eth1 inet 198.51.100.7/24 scope global eth1
- eth1 inet 198.51.100.8/24 scope global secondary eth1`,
      },
    ],
  },
  {
    name: "an interface that this node lacks",
    parameters: { ip, nic: "0123456789abcde", cidr_netmask: "24" },
    steps: ["monitor 7", "start 2", "stop 0"],
    differences: [
      {
        because: "other nodes may have the interface, and 6 would ban the address everywhere",
        debian: "start 6",
        ours: "start 2",
      },
    ],
    says: /network card 0123456789abcde: No such device/,
  },
  {
    name: "an interface in another network namespace",
    parameters: { ip, nic: "eth0", cidr_netmask: "24", network_namespace: "client" },
    steps: [
      "start 0",
      "monitor 0",
      "$ ip -n client -br -4 addr >heard",
      "stop 0",
      "$ ip -n client -br -4 addr >heard",
    ],
  },
  {
    name: "a network namespace that is missing",
    parameters: { ip, network_namespace: "nowhere" },
    steps: ["start 1", "monitor 1", "stop 1"],
    oursOnly: "Debian's agent exits with the code of ip netns exec, which is not an OCF code",
  },
  {
    name: "each instance of a clone has an address of its own",
    parameters: { ip, unique_clone_address: "true" },
    meta: { clone: "2", "clone-max": "3", "globally-unique": "true" },
    steps: ["start 0", "monitor 0"],
  },
  {
    name: "a node that also serves behind LVS, with IPv4",
    parameters: { ip, lvs_support: "true" },
    steps: ["$ ip addr add 192.0.2.7/32 dev lo", "monitor 7", "start 0", "stop 0", "stop 0"],
  },
  {
    name: "a node that also serves behind LVS, with IPv6",
    parameters: { ip: ip6, lvs_ipv6_addrlabel: "true", nodad: "true" },
    steps: ["start 0", "$ ip addrlabel list >heard", "stop 0", "$ ip addrlabel list >heard"],
  },
];

const IS_GONE = `$ test -z "$(ip addr show to ${ip})"`;
const PULL_CABLE = "$ ip -n client link set eth0 down";
const PLUG_IN_SOON = "$ (sleep 1; ip -n client link set eth0 up) >/dev/null 2>&1 &";

const LINKS: readonly AgentCase[] = [
  ...["enp1s0", "enp175s0f1np1v120"].map((nic) => ({
    name: `nic is the alternative name ${nic}`,
    parameters: { ip, nic },
    steps: [
      `$ ip link property add dev eth0 altname ${nic}`,
      "start 0",
      "monitor 0",
      "stop 0",
      IS_GONE,
    ],
  })),
  {
    name: "a stop finds the address on an interface that was renamed",
    parameters: { ip, nic: "eth0" },
    steps: [
      "start 0",
      "$ ip link set eth0 down; ip link set eth0 name lan",
      "monitor 1",
      "stop 0",
      IS_GONE,
    ],
  },
  {
    name: "a missing nic does not claim the link-local address of another interface",
    parameters: { ip: "fe80::1", nic: "vlan7", cidr_netmask: "64" },
    steps: [
      "$ ip addr add fe80::1/64 dev eth0 nodad",
      "monitor 7",
      "stop 0",
      "$ ip addr show eth0 | grep fe80::1/",
    ],
  },
  {
    name: "check_link_status: a pulled cable fails the monitor and the start, but not the stop",
    parameters: { ip, check_link_status: "true", link_grace_period: "1" },
    steps: [
      "start 0",
      PULL_CABLE,
      "monitor 1",
      { action: "monitor", code: 0, parameters: { check_link_status: "" } },
      {
        action: "monitor",
        code: 1,
        parameters: { link_grace_period: "600", CRM_meta_timeout: "1000" },
      },
      "stop 0",
      "monitor 7",
      "start 1",
      IS_GONE,
      "stop 0",
      "$ ip -n client link set eth0 up",
      "start 0",
    ],
    says: /eth0 has no link/,
  },
  {
    name: "check_link_status: waits for a link that flaps, or that the start has switched on",
    parameters: { ip, nic: "eth0", cidr_netmask: "24", check_link_status: "true" },
    steps: [
      `${PULL_CABLE}; ip link set eth0 down`,
      PLUG_IN_SOON,
      "start 0",
      "$ ip link show eth0 | grep LOWER_UP",
      PULL_CABLE,
      PLUG_IN_SOON,
      "monitor 0",
    ],
  },
  ...["br0", "upper"].map((nic) => ({
    name: `check_link_status: only the uplinks of a bridge count, for an address on ${nic}`,
    parameters: { ip, nic, cidr_netmask: "24", check_link_status: "true", link_grace_period: "0" },
    steps: [
      `$ ip link add br0 up type bridge
        for port in guest0 guest1; do
          ip link add $port up master br0 type veth peer name $port-end
          ip link set $port-end up
        done
        ip link add upper link br0 up type macvlan
        until ip link show upper | grep LOWER_UP; do sleep 0.1; done`,
      "start 0",
      "$ ip link set eth0 master br0; ip link set guest0-end down",
      "monitor 0",
      PULL_CABLE,
      "monitor 1",
      "stop 0",
      "start 1",
      `$ ip link set eth1 up; ip link add second link eth1 up master br0 type macvlan
        until ip link show second | grep LOWER_UP; do sleep 0.1; done`,
      "start 0",
      "$ ip link set second down",
      "monitor 1",
    ],
    says: /has no link/,
  })),
  {
    name: "lvs_ipv6_addrlabel has no effect on IPv4",
    parameters: { ip, lvs_ipv6_addrlabel: "true" },
    steps: ["start 0", "stop 0"],
  },
].map((each) => ({ ...each, always: true, oursOnly: "Debian 12's agent lacks this" }));

const NEIGHBOURS: readonly AgentCase[] = [
  {
    name: "announces an IPv4 address",
    always: true,
    parameters: { ip, arp_count: "3", arp_interval: "50" },
    steps: [LISTEN, "start 0", awaitPackets(6)],
  },
  {
    name: "announces an IPv6 address",
    parameters: { ip: ip6, arp_count: "3", arp_interval: "50" },
    steps: [LISTEN, "start 0", awaitPackets(3)],
  },
  {
    name: "repeats the announcement with each monitor",
    parameters: { ip, arp_count: "1", arp_count_refresh: "2", arp_interval: "50" },
    steps: [LISTEN, "start 0", "monitor 0", awaitPackets(6)],
  },
  {
    name: "a stop ends the announcements",
    parameters: { ip, arp_count: "1000" },
    steps: [
      "start 0",
      "$ until [ -s resource-agents/send_arp-* ] || [ -s resource-agents/*.pid ]; do sleep 0.05; done",
      "stop 0",
      `$ for try in $(seq 100); do
        ps -eo args | grep -E '[s]end_arp|[I]Paddr2' >heard || break
        sleep 0.05
      done`,
    ],
  },
  {
    name: "an unplugged cable does not fail the start",
    parameters: { ip },
    steps: ["$ ip -n client link set eth0 down", "start 0", "monitor 0"],
  },
  {
    name: "IPv4: run_arping detects that another machine has the address",
    parameters: { ip, run_arping: "true" },
    steps: [
      // Fake arping, which may not be installed
      "$ printf '#!/bin/sh\\nexit 1\\n' >stand-ins/arping; chmod 755 stand-ins/arping",
      "$ ip -n client addr add 192.0.2.7/24 dev eth0",
      "start 1",
    ],
    says: /another machine uses 192\.0\.2\.7/,
  },
  {
    name: "IPv4: no other machine has the address",
    parameters: { ip, run_arping: "true", arp_sender: "iputils_arping" },
    steps: [
      "$ printf '#!/bin/sh\\n' >stand-ins/arping; chmod 755 stand-ins/arping",
      "start 0",
      "stop 0",
    ],
  },
];

/** Parameter sets that are invalid on every node. Both agents must reject each set at start. */
const WRONG: Readonly<Record<string, readonly Record<string, string>[]>> = {
  addresses: [
    { ip: "" },
    { ip: "192.0.2" },
    { ip: "192.0.2.256" },
    { ip: "0.0.2.7" },
    { ip: "2001:db8::g" },
    { ip: "::ffff:192.0.2.7" },
    { ip: "fe80::7" }, // a link-local address needs the parameter `nic`
    { ip, unique_clone_address: "true" }, // valid only in a clone
  ],
  networks: [
    { ip, cidr_netmask: "33" },
    { ip, cidr_netmask: "0" },
    { ip, cidr_netmask: "255.0.255.0" },
    { ip: ip6, cidr_netmask: "129" },
    { ip, nic: "a".repeat(128) },
    { ip, broadcast: "none" },
    { ip, iflabel: "01234567890" },
  ],
  "other values": [
    { ip, arp_count: "0" },
    { ip, arp_interval: "x" },
    { ip, arp_sender: "x" },
    { ip: ip6, lvs_support: "true" },
    { ip: ip6, lvs_ipv6_addrlabel: "true", lvs_ipv6_addrlabel_value: "x" },
  ],
};

/**
 * Invalid parameters that Debian's agent does not check: the agent passes the values on to the `ip`
 * command, and then exits with 1.
 */
const FOUND_LATE: readonly Record<string, string>[] = [
  { ip: "2001:db8::12345" },
  { ip, cidr_netmask: "024" },
  { ip, cidr_netmask: " 24" },
  { ip, nic: " eth0" },
  { ip: ip6, broadcast: "+" },
  { ip: ip6, preferred_lft: "x" },
];

const start = (parameters: Record<string, string>): AgentStep => {
  return { action: "start", code: 6, parameters };
};

const INPUT: readonly AgentCase[] = [
  ...Object.entries(WRONG).map(([kind, values]) => ({
    name: `refuses wrong ${kind}`,
    parameters: {},
    steps: values.map(start),
  })),
  {
    name: "reports parameters that are invalid on every node as a configuration error",
    parameters: {},
    steps: FOUND_LATE.map(start),
    differences: FOUND_LATE.map(() => ({
      because: "other nodes need not try it",
      debian: "start 1",
      ours: "start 6",
    })),
  },
  {
    name: "a resource that cannot start can be stopped",
    parameters: { ip, arp_count: "0" },
    steps: ["stop 0"],
    differences: [
      { because: "a failed stop gets the node fenced", debian: "stop 6", ours: "stop 0" },
    ],
  },
  {
    name: "leading zeros in an octet",
    parameters: { ip: "192.0.2.07" },
    steps: ["start 6"],
    differences: [
      {
        because: "Debian's agent cannot find the address after starting it",
        debian: `start 0\n+ ${IP_ON_ETH0}`,
        ours: "start 6",
      },
    ],
  },
  {
    name: "a label of two words",
    parameters: { ip, iflabel: "a b" },
    steps: ["start 6"],
    differences: [
      {
        because: "Debian's takes the first word",
        debian: `start 0\n+ ${IP_ON_ETH0}:a`,
        ours: "start 6",
      },
    ],
  },
  {
    name: "blanks around the address, and empty values",
    parameters: { ip: ` ${ip} `, nic: "", cidr_netmask: "", broadcast: "", iflabel: "" },
    steps: ["start 0", "monitor 0", "stop 0"],
  },
  {
    name: "an empty value where the default is a number",
    parameters: { ip, arp_count: "" },
    steps: ["start 0"],
    differences: [
      {
        because: "an empty value counts as unset, so the default applies",
        debian: "start 6",
        ours: `start 0\n+ ${IP_ON_ETH0}`,
      },
    ],
  },
];

describe.runIf(canCompareAgents)("IPaddr2 behaves like Debian's agent", () => {
  test.concurrent.each(wantedCases([...STATES, ...LINKS, ...NEIGHBOURS, ...INPUT]))(
    "$name",
    compare,
  );
});

describe.runIf(canCompareAgents)("IPaddr2", () => {
  const agent = join(installation.root, "deploy/ocf/quorate/IPaddr2");
  let machine: AgentSandbox;
  beforeEach(async () => {
    machine = await startAgentSandbox();
    await machine.shell(BOOT);
  });
  afterEach(() => machine.remove());

  const act = (
    action: string,
    environment: Record<string, string>,
  ): ReturnType<AgentSandbox["run"]> =>
    machine.run([agent, action], { HA_RSCTMP: "/run/resource-agents", ...environment });

  test("accepts every parameter of Debian's agent", async () => {
    const root = (await findResourceAgents(installation.cacheDir)) ?? "";
    const env = { ...process.env, OCF_ROOT: root, HA_RSCTMP: "/run/resource-agents" };
    const parametersOf = (file: string): string[] => {
      const metaData = parseMetaData(execFileSync(file, ["meta-data"], { encoding: "utf8", env }));
      return metaData.ok ? metaData.value.parameters.map(({ name }) => name).sort() : [];
    };
    const theirs = parametersOf(join(root, "resource.d/heartbeat/IPaddr2"));
    expect(theirs).toContain("ip");
    const newer = ["check_link_status", "link_grace_period"];
    expect(parametersOf(agent)).toEqual([...new Set([...theirs, ...newer, "netmask"])].sort());
  });

  test("announces the address before start returns, and does not hold its output open", async () => {
    await machine.shell(`
      ip netns exec client sh -c 'echo 0 >/proc/sys/net/ipv4/neigh/eth0/locktime'
      ip -n client addr add 192.0.2.100/24 dev eth0
      ip -n client neigh add ${ip} lladdr 02:00:00:00:00:99 dev eth0 nud stale`);
    const known = await machine.run(
      ["sh", "-c", `said=$(${agent} start 2>&1); ip -n client neigh show ${ip}`],
      { HA_RSCTMP: "/run/resource-agents", OCF_RESKEY_ip: ip, OCF_RESKEY_arp_count: "100000" },
    );
    expect(known.stdout).toContain("lladdr 02:00:00:00:00:01");
  });

  test("refuses to start an address that several nodes would share, but can stop it", async () => {
    const clone = {
      OCF_RESKEY_ip: ip,
      OCF_RESKEY_CRM_meta_clone_max: "2",
      OCF_RESKEY_CRM_meta_globally_unique: "true",
    };
    expect(await act("start", clone)).toMatchObject({
      code: 6,
      stderr: expect.stringContaining("several nodes cannot share one address"),
    });
    expect(await act("stop", clone)).toMatchObject({ code: 0 });
  });

  test("detects a duplicate IPv6 address", async () => {
    await machine.shell(`ip -n client addr add ${ip6}/64 dev eth0 nodad`);
    // Retry, because the first start may finish before the machine with the duplicate address has
    // answered
    await expect
      .poll(() => act("start", { OCF_RESKEY_ip: ip6 }), { timeout: 20_000 })
      .toMatchObject({
        code: 1,
        stderr: expect.stringContaining(`another machine uses ${ip6}`),
      });
    expect(await machine.shell(`ip addr show to ${ip6}`)).toBe("");
  });

  test("fails to start an IPv6 address on an interface without carrier, within the timeout", async () => {
    await machine.shell("ip -n client link set eth0 down");
    // The link state changes up to a second after carrier loss, and the kernel's IPv6 stack reacts
    // a little later
    await machine.shell(
      `while ip link show eth0 | grep -q "state UP"; do sleep 0.05; done; sleep 0.5`,
    );
    const environment = { OCF_RESKEY_ip: ip6, OCF_RESKEY_CRM_meta_timeout: "1500" };
    expect(await act("start", environment)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("there is no carrier"),
    });
    expect(await act("stop", environment)).toMatchObject({ code: 0 });
  });
});
