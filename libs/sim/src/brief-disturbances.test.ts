/** Tests that a disturbance between two regular monitors does no lasting harm through a watch. */
import { describe, expect, test } from "vitest";
import {
  type Values,
  metaOf,
  pairs,
  prefer,
  primitive,
  promotable,
} from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const ocf = (type: string): string => `class="ocf" provider="heartbeat" type="${type}"`;
const KINDS = {
  address: { agent: ocf("IPaddr2"), parameters: { ip: "192.0.2.80" } },
  mount: { agent: ocf("Filesystem"), parameters: { device: "/dev/sdb", directory: "/srv" } },
  unit: { agent: 'class="systemd" type="nginx"', parameters: {} },
  daemon: { agent: ocf("nginx"), parameters: {} },
};
type Kind = keyof typeof KINDS;

function watched(id: string, kind: Kind, { meta = {} as Values, monitor = 'interval="15s"' } = {}) {
  const { agent, parameters } = KINDS[kind];
  return `<primitive id="${id}" ${agent}>
    ${metaOf(id, meta)}${pairs("instance_attributes", `${id}-p`, parameters)}
    <operations><op id="${id}-m" name="monitor" ${monitor}/></operations></primitive>`;
}

/** Returns a site on whose first node the group of `r` and `app` runs. */
function siteWith(kind: Kind, options?: Parameters<typeof watched>[2]) {
  const site = new ScriptedSite({
    resources: `<group id="g">${watched("r", kind, options)}${primitive("app")}</group>`,
    constraints: prefer("g", "n1", 1_000),
    world: { watches: "true-events" },
  });
  site.need("the group", () => site.on("app").includes("n1"));
  site.run(1_000);
  return site;
}

/** Makes the calls on n1, such as "start r", exit with the given codes for a while. */
function disturb(site: ScriptedSite, lastsMs: number, codes: Record<string, number>): void {
  const endMs = site.now + lastsMs;
  site.exitCode = ({ node, task, resource, atMs }) =>
    node === "n1" && atMs < endMs ? (codes[`${task} ${resource}`] ?? null) : null;
}

function failCounts(site: ScriptedSite): string[] {
  const text = JSON.stringify(site.dc!.engine!.replica.cib);
  const counts = text.matchAll(/"name":"fail-count-(\w+#[a-z]+)_\d+","value":"(\w+)"/g);
  return Array.from(counts, ([, name, value]) => `${name}=${value}`);
}

describe("a disturbance that ends before the regular monitor", () => {
  test.each<[Kind, Record<string, number>]>([
    ["address", { "start r": 6 }],
    ["mount", { "start r": 5 }],
    ["daemon", { "start r": 6 }],
    ["daemon", { "monitor r": 5, "stop r": 5, "start r": 5 }],
    ["address", { "monitor r": 7 }],
    ["address", { "start app": 1 }],
    ["mount", { "stop r": 1 }],
    ["mount", { "stop app": 1 }],
  ])("costs one restart in place: %s with %j", (kind, codes) => {
    const site = siteWith(kind);
    disturb(site, 13_000, codes);
    site.node("n1").agents.lose("r");
    site.run(17_000);
    expect([site.on("r"), site.on("app"), site.offs]).toEqual([["n1"], ["n1"], []]);
    expect(failCounts(site)).toEqual(["r#monitor=1"]);
  });

  test.each<[Kind, Parameters<typeof siteWith>[1]]>([
    ["address", { meta: { "migration-threshold": 1 } }],
    ["mount", { monitor: 'interval="15s" on-fail="fence"' }],
    ["daemon", { monitor: 'interval="15s" on-fail="stop"' }],
  ])("costs nothing if one failure would last: %s with %j", (kind, options) => {
    const site = siteWith(kind, options);
    const [sinceMs, { agents }] = [site.now, site.node("n1")];
    disturb(site, 5_000, { "monitor r": 7 });
    agents.onLoss("r");
    site.run(20_000);
    expect([site.changes(sinceMs), failCounts(site), site.offs]).toEqual([[], [], []]);
    agents.lose("r");
    site.need("the regular monitor to act", () => !site.on("app").includes("n1"), 16_000);
  });

  test.each<[Kind, string, (site: ScriptedSite, node: string) => void]>([
    ["daemon", "in standby", (site, node) => site.attribute(node, "standby", "on")],
    ["unit", "banned", (site, node) => site.modify("constraints", prefer("g", node, -1_000_000))],
  ])("costs a %s one restart in place if the other nodes are %s", (kind, _how, exclude) => {
    const site = siteWith(kind);
    for (const node of ["n2", "n3"]) exclude(site, node);
    site.run(1_000);
    disturb(site, 5_000, { "start r": 1 });
    site.node("n1").agents.lose("r");
    site.run(10_000);
    expect([site.on("app"), failCounts(site)]).toEqual([["n1"], ["r#monitor=1"]]);
    expect(JSON.stringify(site.calls)).not.toContain("quorate_last_node");
  });

  test("may outlast the timeout of the start", () => {
    const site = siteWith("address", { monitor: 'interval="120s"' });
    disturb(site, 50_000, { "start r": 6 });
    site.node("n1").agents.lose("r");
    site.run(56_000);
    expect([site.on("app"), failCounts(site)]).toEqual([["n1"], ["r#monitor=1"]]);
  });

  test("leaves a monitor, although a new transition began during the first one's attempts", () => {
    const site = siteWith("address", { monitor: 'interval="60s"' });
    disturb(site, 25_000, { "monitor r": 7 });
    site.node("n1").agents.onLoss("r");
    site.run(2_000);
    site.attribute("n3", "standby", "on");
    site.run(35_000);
    site.node("n1").agents.lose("r");
    site.need("the recovery", () => site.on("r").length > 0, 5_000);
  });
});

describe("a lasting fault", () => {
  test("bans the node when the regular monitor was due", () => {
    const site = siteWith("address");
    disturb(site, Infinity, { "start r": 1 });
    site.node("n1").agents.lose("r");
    site.need("the failover", () => site.on("r").length > 0, 15_000);
    expect(failCounts(site)).toEqual(["r#monitor=1", "r#start=INFINITY"]);
  });

  test("counts at once if the failed start cannot be undone", () => {
    const site = siteWith("mount");
    const sinceMs = site.now;
    site.node("n1").agents.lose("r");
    site.need("the start", () => site.changes(sinceMs).includes("start r@n1"));
    disturb(site, Infinity, { "start r": 1, "stop r": 1 });
    site.run(3_000);
    expect(failCounts(site)).toContain("r#start=INFINITY");
    const starts = site.changes(sinceMs).filter((call) => call.startsWith("start"));
    expect(starts).toEqual(["start r@n1"]);
  });

  test("of the stop gets the node fenced within the stop's timeout", () => {
    const site = siteWith("mount", { monitor: 'interval="1h"' });
    disturb(site, Infinity, { "stop r": 1 });
    site.node("n1").agents.lose("r");
    site.need("the fencing", () => site.offs.includes("n1"), 22_000);
  });

  test("delays an administrator by no more than the start's timeout", () => {
    const site = siteWith("address", { monitor: 'interval="1h"' });
    disturb(site, Infinity, { "start r": 1 });
    site.node("n1").agents.lose("r");
    site.run(2_000);
    site.attribute("n1", "standby", "on");
    site.need("the move", () => site.on("r").length > 0, 20_000);
  });
});

test.each<[string, (site: ScriptedSite) => void]>([
  ["loses quorum", (site) => site.split(site.node("n1"))],
  ["leaves", (site) => site.attribute("n1", "shutdown", "1")],
  ["gets another DC", (site) => site.dc!.onInput({ kind: "resign" })],
  ["is cleaned up", (site) => site.cleanup("g")],
])("a repeated start makes no second copy if its node %s", (_name, interrupt) => {
  const site = siteWith("address", { monitor: 'interval="60s"' });
  disturb(site, 12_000, { "start r": 6 });
  site.node("n1").agents.lose("r");
  site.run(2_000);
  site.modify("constraints", prefer("g", "n2", 5_000));
  site.run(500);
  interrupt(site);
  expect(site.within(40_000, () => site.on("r").length > 1)).toBe(false);
  expect([site.on("r"), site.on("app")]).toEqual([["n2"], ["n2"]]);
});

describe("recovery takes less than a second", () => {
  test.each<[Kind, Values]>([
    ["address", {}],
    ["mount", { "migration-threshold": 2 }],
    ["unit", {}],
    ["daemon", { "migration-threshold": 1 }],
  ])("for a lost %s with %j", (kind, meta) => {
    const site = siteWith(kind, { meta });
    site.node("n1").agents.lose("r");
    site.need("the recovery", () => site.on("r").length > 0, 1_000);
  });

  test.each<[Kind, string]>([
    ["daemon", "start r"],
    ["unit", "start r"],
    ["daemon", "start app"],
  ])("for a killed %s, on another node if '%s' fails", (kind, call) => {
    const site = siteWith(kind, { monitor: 'interval="60s"' });
    disturb(site, Infinity, { [call]: 1 });
    site.node("n1").agents.lose("r");
    site.need("the failover", () => site.on("app").some((node) => node !== "n1"), 1_000);
  });

  test("for a killed daemon while many addresses wait for their interface", () => {
    const ids = Array.from({ length: 16 }, (_, index) => `ip${index}`);
    const site = new ScriptedSite({
      resources: ids.map((id) => watched(id, "address")).join("") + watched("r", "daemon"),
      constraints: [...ids, "r"].map((id) => prefer(id, "n1", 1_000)).join(""),
      properties: { "node-action-limit": 32 },
      world: { watches: "true-events" },
    });
    const areUp = (): boolean => [...ids, "r"].every((id) => site.on(id).includes("n1"));
    site.need("the resources", areUp);
    site.run(1_000);
    disturb(site, 10_000, Object.fromEntries(ids.map((id) => [`start ${id}`, 6])));
    for (const id of ids) site.node("n1").agents.lose(id);
    site.run(2_000);
    site.node("n1").agents.lose("r");
    site.need("the recovery", () => site.on("r").length > 0, 1_000);
    site.need("the addresses", areUp, 15_000);
  });

  test("for a killed primary that refuses to start again", () => {
    const world = { watches: "true-events" } as const;
    const site = new ScriptedSite({ resources: promotable("db"), world });
    site.need("a primary", () => site.on("db", "promoted").length === 1);
    site.run(1_000);
    site.exitCode = ({ task }) => (task === "start" ? 1 : null);
    site.node(site.on("db", "promoted")[0]!).agents.lose("db");
    site.need("another primary", () => site.on("db", "promoted").length === 1, 1_000);
  });
});
