/** Scripted faults of the clients' networks. The judges of networks/judge watch every run. */
import { expect, test } from "vitest";
import type { SegmentPlan } from "../world/segments.ts";
import { networkWorld, runNetworkSite } from "./network-run.ts";
import type { NetworkSite, Service } from "./network-site.ts";
import { NetworkWorkload, type ServiceRecord } from "./network-workload.ts";

const LAN: SegmentPlan = { name: "lan", number: 0, isLink: true, hasRouter: true };
const SAN: SegmentPlan = { name: "san", number: 1, isLink: true };
const DMZ: SegmentPlan = { name: "dmz", number: 2, hasRouter: true };
const NO_ROUTER: SegmentPlan = { ...LAN, hasRouter: false };
const WEB: Service = { name: "web", kind: "group", networks: ["lan"] };
const DATABASE: Service = { ...WEB, kind: "database" };

/** By default, three nodes with a second link serve `web`, which starts on n1. */
function play(
  script: readonly string[],
  changes: Partial<NetworkSite> = {},
): ServiceRecord & { readonly switchedOff: readonly string[] } {
  const site = { nodes: 3, segments: [LAN, SAN], services: [WEB], script, ...changes };
  const world = networkWorld(site, 1, null);
  const workload = new NetworkWorkload(world, site);
  expect(runNetworkSite(world, site, workload).violation).toBeNull();
  return { ...workload.records.get("web")!, switchedOff: workload.switchedOff };
}

test.each([
  { name: "a pulled cable", fault: "pull", changes: {}, gapMs: 5_000 },
  { name: "a dead port", fault: "block", changes: {}, gapMs: 7_000 },
  { name: "no router", fault: "block", changes: { segments: [NO_ROUTER, SAN] }, gapMs: 7_000 },
  { name: "two nodes", fault: "block", changes: { nodes: 2 }, gapMs: 7_000 },
  {
    name: "two nodes without a router",
    fault: "pull",
    changes: { nodes: 2, segments: [NO_ROUTER, SAN] },
    gapMs: 5_000,
  },
  { name: "a primary", fault: "pull", changes: { services: [DATABASE] }, gapMs: 7_000 },
])("$name: the service moves once, and nobody is fenced", ({ fault, changes, gapMs }) => {
  const { hosts, longestGapMs, switchedOff } = play([`500 ${fault} lan host:web 20000`], changes);
  expect([hosts.length, switchedOff]).toEqual([2, []]);
  expect(longestGapMs).toBeLessThanOrEqual(gapMs);
});

test("a failover avoids the spare whose cable is pulled", () => {
  const { hosts } = play(["0 pull lan n2 40000", "15000 power-cut n1 20000"]);
  expect(hosts).toEqual(["n1", "n3"]);
});

test("a service does not move to a node that lacks its other network", () => {
  const services = [{ ...WEB, networks: ["lan", "dmz"] }];
  const script = ["0 pull dmz n2 40000", "0 pull dmz n3 40000", "9000 pull lan n1 20000"];
  expect(play(script, { segments: [LAN, SAN, DMZ], services }).stops).toBe(0);
});

test("with a second network, a switch's reboot with late ports restarts nothing", () => {
  const { stops, switchedOff } = play(["0 reboot-switch lan 60000 dead 20000 0 5000"]);
  expect([stops, switchedOff]).toEqual([0, []]);
});

test("a service returns without a cleanup after a network manager has flushed all cards", () => {
  const segments = [{ ...LAN, manager: { flushMs: 6_000, restoreMs: 100 } }, SAN];
  const { longestGapMs } = play(["0 reboot-switch lan 25000 no-carrier"], { segments });
  expect(longestGapMs).toBeLessThan(30_000);
});

test("an address that moves while the switch forwards nothing is announced again", () => {
  const dead = ["n1", "n2", "n3"].map((node) => `500 block lan ${node} 30000`);
  const { hosts, longestGapMs } = play([...dead, "5000 move web n2 3000"]);
  expect(hosts).toEqual(["n1", "n2"]);
  expect(longestGapMs).toBeLessThan(32_000);
});

test("of two nodes on one network, the unplugged one loses the race", () => {
  const { hosts, switchedOff } = play(["500 pull lan n1 70000"], { nodes: 2, segments: [LAN] });
  expect([hosts, switchedOff]).toEqual([["n1", "n2"], ["n1"]]);
});

test("a service does not move back to its preferred node", () => {
  const services = [{ ...WEB, home: { node: "n1", score: 1_000 } }];
  expect(play(["500 pull lan n1 10000"], { services }).hosts).toHaveLength(2);
});

test("cables that flap in turn cause few moves", () => {
  const script = [
    "500 flap lan n1 no-carrier 6000 6000 8",
    "6500 flap lan n2 no-carrier 6000 6000 8",
  ];
  expect(play(script, { nodes: 2 }).stops).toBeLessThanOrEqual(2 * 3);
});

test("a primary does not move to a stale replica", () => {
  const script = ["0 lag spare:web 60000", "20000 pull lan host:web 20000"];
  expect(play(script, { nodes: 2, services: [{ ...DATABASE, agent: "drbd" }] }).stops).toBe(0);
});

test.each([
  { name: "a dead router", script: "0 kill-router lan 80000", changes: {} },
  {
    name: "silence between two nodes without a router",
    script: "0 block lan n1 80000",
    changes: { nodes: 2, segments: [NO_ROUTER, SAN] },
  },
  {
    name: "a network on which nobody has ever answered",
    script: "0 block lan n1 80000",
    changes: { segments: [{ ...LAN, isMute: true }, SAN] },
  },
])("$name moves nothing", ({ script, changes }) => {
  expect(play([script], changes).stops).toBe(0);
});

test("a DC that is elected again every few seconds keeps the limit on reading plugs", () => {
  const flaps = ["n1", "n2", "n3"].map(
    (node, at) => `${15_001 + 2_000 * at} flap lan ${node} no-carrier 2000 2000 18`,
  );
  const script = [
    "0 pull lan n1 9300",
    "324 block lan n2 14850",
    "17066 power-cut n1 11100",
    ...flaps,
  ];
  expect(play(script, { segments: [NO_ROUTER] }).hosts).not.toEqual([]);
});
