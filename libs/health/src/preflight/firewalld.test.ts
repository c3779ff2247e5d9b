import { DEFAULT_PORTS } from "@quorate/core";
import { expect, test } from "vitest";
import { type ClosedPorts, closedPorts, listenersOf, parseZones } from "./firewalld.ts";

const NETWORK = {
  nodes: [{ name: "a", address: "10.0.0.1", witness: false }],
  links: [{ name: "udp:lan", port: 7694, addresses: { a: "10.0.0.1" } }],
  ports: DEFAULT_PORTS,
};
const ALL = "4222/tcp 6222/tcp 7421/tcp 7694/udp";
const QUORATE = `<service><port protocol="tcp" port="4222"/><port port="6222" protocol="tcp"/>
  <port protocol='tcp' port='7421'/><port protocol="udp" port="7694"/></service>`;
const SERVICES = new Map([
  ["quorate", QUORATE],
  ["site", '<service><include service="site"/><include service="quorate"/></service>'],
  ["old", '<service><!-- <port protocol="tcp" port="4222"/> --></service>'],
]);

/** Returns a zone as `firewall-cmd --list-all-zones` prints it. */
function zone(title: string, ...lines: readonly string[]): string {
  return `${[title, ...lines].join("\n  ")}\n\n`;
}

function rich(rule: string): string {
  return zone("public", `rich rules: \n\trule family="ipv4" source address="10.0.0.0/24" ${rule}`);
}

function closed(runtime: string, permanent = runtime, services = SERVICES): readonly ClosedPorts[] {
  const zones = { runtime: parseZones(runtime), permanent: parseZones(permanent) };
  const listeners = listenersOf(NETWORK, "a").map((one) => ({ ...one, device: "eth0" }));
  return closedPorts({ defaultZone: "public", services, ...zones }, listeners);
}

test.each([
  ["only other services", zone("public (active)", "target: default", "services: ssh old"), ALL],
  ["our service", zone("public (default, active)", "services: ssh quorate"), ""],
  ["a service that includes itself and ours", zone("public", "services: site"), ""],
  ["a range of TCP ports", zone("public", "ports: 4000-7000/tcp 7694/tcp"), "7421/tcp 7694/udp"],
  ["source ports", zone("public", "source-ports: 1-9999/tcp"), ALL],
  ["a whole protocol", zone("public", "protocols: tcp"), "7694/udp"],
  ["a trusted interface", zone("trusted (active)", "target: ACCEPT", "interfaces: eth0"), ""],
  ["another trusted interface", zone("trusted", "target: ACCEPT", "interfaces: eth1"), ALL],
  ["a trusted source", zone("trusted", "target: ACCEPT", "sources: 10.0.0.0/24"), ""],
  ["a rule that accepts a source", rich("accept"), ""],
  ["a rule that rejects our service", rich('service name="quorate" reject'), ALL],
  ["a rule for another service", rich('service name="ssh" accept'), ALL],
  ["a rule for TCP ports", rich('port port="1-9999" protocol="tcp" accept'), "7694/udp"],
  ["no readable zone", "", ALL],
])("with %s", (_name, zones, want) => {
  expect(
    closed(zones)
      .flatMap(({ ports }) => ports)
      .join(" "),
  ).toBe(want);
});

test("ports that are open only until a reboot are reported, in the interface's zone", () => {
  const now = zone("internal (active)", "interfaces: eth0", "services: quorate");
  expect(closed(now, zone("internal") + zone("public", "services: quorate"))).toEqual([
    {
      zone: "internal",
      ports: ALL.split(" "),
      isOpenNow: true,
      command:
        "firewall-cmd --permanent --zone=internal --add-service=quorate && firewall-cmd --reload",
    },
  ]);
});

test("without our service, the command opens single ports", () => {
  const zones = zone("public", "ports: 4222-6222/tcp");
  expect(closed(zones, zones, new Map())[0]?.command).toContain(
    "--zone=public --add-port=7421/tcp --add-port=7694/udp &&",
  );
});
