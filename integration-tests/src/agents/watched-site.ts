/**
 * A node with the real network watch, on a switch with a router and two peers. The sandbox is the
 * node. The others are its network namespaces `switch`, `router`, `peer2` and `peer3`.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { NetworkReading, WatchedAddress } from "@quorate/policy-engine";
import { silentLogger, systemClock, systemTimers } from "@quorate/runtime";
import { type NetworkWatch, createNetworkWatch } from "@quorate/service-policy-engine";
import { expect } from "vitest";
import { type AgentSandbox, startAgentSandbox } from "./agent-sandbox.ts";

export interface Probe {
  /** `solicitation`, or `arp` and the hardware type. */
  readonly kind: string;
  readonly sender: string;
  readonly target: string;
  readonly isUnicast: boolean;
}

export interface WatchedSite {
  readonly shell: AgentSandbox["shell"];
  readonly ports: NetworkWatch;
  /** The reports for the latest request, in order. */
  readonly reports: (readonly NetworkReading[] | null)[];
  /** A string is an address without parameters. */
  watch(addresses: readonly (string | Partial<WatchedAddress>)[], peers?: readonly string[]): void;
  /** Waits until the latest report has exactly these readings, with at least these fields. */
  reads(readings: readonly Partial<NetworkReading>[] | null): Promise<void>;
  /** Returns the probes that reach the switch while `act` runs, and for `ms` afterwards. */
  probes(ms: number, act?: () => Promise<unknown>): Promise<Probe[]>;
  /** The pids of all watching processes so far. */
  pids(): number[];
  remove(): Promise<void>;
}

const BOOT = `
  ip netns add switch
  ip -n switch link add br0 up type bridge mcast_snooping 0
  ip link add eth0 address 02:00:00:00:00:01 type veth peer name node netns switch
  ip -n switch link set node master br0 up
  echo 0 >/proc/sys/net/ipv6/conf/eth0/accept_dad
  ip link set eth0 up
  ip addr add 192.0.2.1/24 dev eth0
  ip addr add 2001:db8::1/64 dev eth0
  ip route add default via 192.0.2.254
  ip route add default via 2001:db8::254
  for host in router:254 peer2:2 peer3:3; do
    name=\${host%:*} number=\${host#*:}
    ip netns add $name
    ip -n switch link add $name up master br0 type veth peer name eth0 netns $name
    ip -n $name -batch - <<END
      link set eth0 up
      addr add 192.0.2.$number/24 dev eth0
      addr add 2001:db8::$number/64 dev eth0 nodad
END
  done
  while ip -n switch link show master br0 | grep -qv -e 'state UP' -e link/; do sleep 0.05; done`;

const LISTEN = `
  index=$(ip netns exec switch cat /sys/class/net/node/ifindex)
  : >probes
  ip netns exec switch perl ${join(import.meta.dirname, "listen-probes.pl")} $index >probes 2>&1 &
  echo $! >listener
  until grep -q listening probes; do sleep 0.02; done`;

/** `launcher` is a further command prefix for the watching process. */
export async function startWatchedSite(launcher: readonly string[] = []): Promise<WatchedSite> {
  const sandbox = await startAgentSandbox();
  await sandbox.shell(BOOT);
  const folder = mkdtempSync(join(tmpdir(), "watched-site-"));
  const pidFile = join(folder, "pids");
  const ports = createNetworkWatch({
    timers: systemTimers(systemClock),
    log: silentLogger,
    launcher: ["sh", "-c", 'echo $$ >>"$0"; exec "$@"', pidFile, ...sandbox.inNetwork, ...launcher],
  });
  const reports: WatchedSite["reports"] = [];
  return {
    shell: (script) => sandbox.shell(script),
    ports,
    reports,
    watch(addresses, peers = []) {
      reports.length = 0;
      const request = { addresses: addresses.map(completed), peers };
      ports.watch(request, (readings) => void reports.push(readings));
    },
    async reads(readings) {
      const latest = expect.poll(() => reports.at(-1), { timeout: 15_000, interval: 10 });
      await (readings === null ? latest.toBeNull() : latest.toMatchObject(readings));
    },
    async probes(ms, act) {
      await sandbox.shell(LISTEN);
      await act?.();
      await sleep(ms);
      const text = await sandbox.shell("kill $(cat listener); sed 1d probes");
      return text.split("\n").filter(Boolean).map(parseProbe);
    },
    pids: () =>
      readFileSync(pidFile, { encoding: "utf8", flag: "a+" })
        .split("\n")
        .filter(Boolean)
        .map(Number),
    async remove() {
      ports.close();
      await sandbox.remove();
      rmSync(folder, { recursive: true });
    },
  };
}

function completed(address: string | Partial<WatchedAddress>): WatchedAddress {
  const given = typeof address === "string" ? { ip: address } : address;
  return { ip: "", nic: null, prefixLength: null, ...given };
}

function parseProbe(line: string): Probe {
  const [kind = "", sender = "", target = "", reach] = line.split(" ");
  return { kind, sender, target, isUnicast: reach === "unicast" };
}
