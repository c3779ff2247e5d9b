/**
 * Tests a guarantee for configurations imported from Heartbeat 2: a lost node's resources move to
 * the idle spare node.
 */
import { child, makeCib, makeElement, parseCib, withSection } from "@quorate/cib";
import type { Cib } from "@quorate/cib";
import { describe, expect, test } from "vitest";
import { readState, schedule, simulateGraph } from "./index.ts";

const NOW_MS = Date.UTC(2026, 0, 1);

interface Site {
  /** How many members each group has; group `g1` prefers `n1`, and so on. */
  readonly groups: readonly number[];
  readonly fencing: string;
}

const device = (id: string): string =>
  `<primitive id="${id}" class="stonith" type="external/ipmi"/>`;

/** Builds a CIB in Heartbeat 2 syntax. It lists no nodes, because they joined automatically. */
function heartbeatSite({ groups, fencing }: Site): Cib {
  const members = (group: number, count: number): string =>
    Array.from(
      { length: count },
      (_, at) => `<primitive id="g${group}_${at}" class="ocf" provider="heartbeat" type="Dummy"/>`,
    ).join("");
  const resources = groups.map(
    (count, at) => `<group id="g${at + 1}">${members(at + 1, count)}</group>`,
  );
  const preferences = groups.map(
    (_, at) => `<rsc_location id="l${at + 1}" rsc="g${at + 1}">
    <rule id="r${at + 1}" score="100">
      <expression id="e${at + 1}" attribute="#uname" operation="eq" value="n${at + 1}"/></rule></rsc_location>`,
  );
  const loaded = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o"><attributes>
      <nvpair id="o1" name="stonith_enabled" value="true"/>
      <nvpair id="o2" name="default_resource_stickiness" value="200"/>
    </attributes></cluster_property_set></crm_config><nodes/>
    <resources>${fencing}${resources.join("")}</resources>
    <constraints>${preferences.join("")}</constraints></configuration><status/></cib>`);
  if (!loaded.ok) throw new Error(loaded.error.issues.map(({ message }) => message).join("\n"));
  return loaded.value.cib;
}

/** Adds `count` nodes to the CIB and marks `lost` as lost. Existing histories are kept. */
function withNodes(cib: Cib, count: number, lost: string | null): Cib {
  const names = Array.from({ length: count }, (_, at) => `n${at + 1}`);
  const known = child(cib.root, "status")?.children ?? [];
  const states = names.map((name) => {
    const attributes = {
      id: name,
      uname: name,
      in_ccm: String(name !== lost),
      crmd: "online",
      join: "member",
      expected: "member",
    };
    return makeElement(
      "node_state",
      attributes,
      known.find((state) => state.attributes["id"] === name)?.children,
    );
  });
  const nodes = names.map((name) => makeElement("node", { id: name, uname: name }));
  const configuration = withSection(
    child(cib.root, "configuration")!,
    makeElement("nodes", {}, nodes),
  );
  const root = withSection(withSection(cib.root, configuration), makeElement("status", {}, states));
  return makeCib({ ...root, attributes: { ...root.attributes, "have-quorum": "1" } });
}

/** Returns the node that each group runs on. */
function placesOf(cib: Cib): Record<string, string> {
  const running = readState(cib, NOW_MS).resources.filter(
    ({ parent }) => parent?.startsWith("g") === true,
  );
  return Object.fromEntries(running.map(({ parent, runningOn }) => [parent, runningOn.join(" ")]));
}

function carryOut(cib: Cib): Cib {
  return simulateGraph(cib, schedule(cib, NOW_MS), NOW_MS).after;
}

const four = ["f1", "f2", "f3", "f4"].map((id) => device(id)).join("");
const pair = `<clone id="fencing"><instance_attributes id="fencing-ia"><attributes>
  <nvpair id="cm" name="clone_max" value="2"/></attributes></instance_attributes>${device("f")}</clone>`;
const low = `<primitive id="low" class="ocf" provider="heartbeat" type="Dummy" priority="-7"/>`;

describe.each<{ readonly what: string; readonly site: Site }>([
  { what: "a device for each node", site: { groups: [3, 3, 3, 3], fencing: four } },
  { what: "more devices than resources", site: { groups: [1, 1, 1], fencing: four } },
  { what: "a clone of devices on two nodes", site: { groups: [1, 1, 1, 1], fencing: pair } },
  { what: "groups of all sizes", site: { groups: [4, 1, 2], fencing: four } },
])("$what", ({ site }) => {
  const count = site.groups.length + 1;
  const running = carryOut(withNodes(heartbeatSite(site), count, null));
  const home = Object.fromEntries(site.groups.map((_, at) => [`g${at + 1}`, `n${at + 1}`]));

  test("each group runs on its preferred node, and one node is a spare", () => {
    expect(placesOf(running)).toEqual(home);
  });

  test.each(Object.entries(home))(
    "%s moves from %s to the spare, and nothing else moves",
    (group, lost) => {
      const after = carryOut(withNodes(running, count, lost));
      expect(placesOf(after)).toEqual({ ...home, [group]: `n${count}` });
    },
  );
});

test("fence devices are assigned last, even after low-priority resources", () => {
  const cib = withNodes(heartbeatSite({ groups: [1], fencing: device("f1") + low }), 2, null);
  const assigned = schedule(cib, NOW_MS).assignments.map(({ resource }) => resource);
  expect(assigned).toEqual(["g1_0", "low", "f1"]);
});
