import {
  type XmlElement,
  descendants,
  findById,
  parseCib,
  parseXml,
  serializeXml,
} from "@quorate/cib";
import { describe, expect, test } from "vitest";
import { changeConfiguration } from "./change-configuration.ts";
import { type ChangeMode, MEMBER, type Statement } from "./statement.ts";

const DUMMY = `class="ocf" provider="heartbeat" type="Dummy"`;

/** A CIB as pcs writes it, whose ids follow a different pattern from Quorate's. */
const CIB = load(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="4" num_updates="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="options"><nvpair id="o1" name="stonith-enabled" value="true"/></cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"><instance_attributes id="nodes-1"><nvpair id="nodes-1-standby" name="standby" value="on"/></instance_attributes></node>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <group id="web">
        <primitive id="ip" ${DUMMY}>
          <instance_attributes id="ip-a"><nvpair id="ip-a-ip" name="ip" value="10.0.0.1"/></instance_attributes>
          <meta_attributes id="ip-m"><nvpair id="ip-m-role" name="target-role" value="Stopped"/></meta_attributes>
          <operations><op id="ip-monitor-interval-10s" name="monitor" interval="10s"/></operations>
        </primitive>
        <primitive id="site" ${DUMMY}/>
      </group>
      <primitive id="db" ${DUMMY}/>
      <primitive id="log" ${DUMMY}/>
      <primitive id="pdu" class="stonith" type="fence_apc"/>
    </resources>
    <constraints>
      <rsc_location id="here" rsc="web" node="n1" score="100"/>
      <rsc_order id="three" kind="Mandatory"><resource_set id="three-1"><resource_ref id="web"/><resource_ref id="db"/><resource_ref id="log"/></resource_set></rsc_order>
    </constraints>
    <fencing-topology><fencing-level id="f1" target="n1" index="1" devices="pdu"/></fencing-topology>
  </configuration>
  <status/>
</cib>`);

function load(text: string): XmlElement {
  const loaded = parseCib(text);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error));
  return loaded.value.cib.root;
}

const token = (text: string) => ({ text, place: null });
const define = (xml: string): Statement => ({
  kind: "define",
  element: parseXml(xml).value,
  word: token(""),
});
const remove = (...ids: string[]): Statement => ({ kind: "delete", ids: ids.map(token) });
const primitive = (id: string, inside = "") =>
  define(`<primitive id="${id}" ${DUMMY}>${inside}</primitive>`);
const holder = (kind: string, id: string, members: string[]) =>
  define(
    `<${kind} id="${id}">${members.map((one) => `<${MEMBER} id="${one}"/>`).join("")}</${kind}>`,
  );
const pair = (name: string, value: string) => `<nvpair name="${name}" value="${value}"/>`;
const params = (pairs: string) => `<instance_attributes>${pairs}</instance_attributes>`;
const meta = (pairs: string) => `<meta_attributes>${pairs}</meta_attributes>`;

function change(statements: Statement[], mode: ChangeMode = "create", root = CIB): XmlElement {
  const changed = changeConfiguration(root, statements, mode);
  if (changed.ok) return changed.value;
  throw new Error(
    `${changed.error.code}: ${changed.error.issues.map(({ message }) => message).join()}`,
  );
}

const named = (root: XmlElement, name: string) =>
  [...descendants(root)].filter((one) => one.name === name);
const idsIn = ({ children }: XmlElement) => children.map(({ attributes }) => attributes.id);
const valueOf = (root: XmlElement, id: string) => findById(root, id)?.attributes.value;
const pairsOf = (root: XmlElement, id: string) =>
  named(findById(root, id), "nvpair").map(({ attributes: { name, value } }) => `${name}=${value}`);

describe("create mode", () => {
  test("rejects an existing id and suggests load update", () => {
    expect(() => change([primitive("db")])).toThrow(
      /^QUORATE_EXISTS: .*change it with `load update`/,
    );
  });

  test("updates options in place and keeps unmentioned node attributes", () => {
    const options = pair("stonith-enabled", "false") + pair("batch-limit", "5");
    const root = change([
      define(`<cluster_property_set>${options}</cluster_property_set>`),
      define(`<node uname="n1">${params(pair("rack", "7"))}</node>`),
      define(`<rsc_defaults>${meta(pair("priority", "1"))}</rsc_defaults>`),
    ]);
    expect(valueOf(root, "o1")).toBe("false");
    expect(valueOf(root, "options-batch-limit")).toBe("5");
    expect(valueOf(root, "rsc-options-priority")).toBe("1");
    expect(idsIn(findById(root, "1"))).toEqual(["nodes-1"]);
    expect(pairsOf(root, "nodes-1")).toEqual(["standby=on", "rack=7"]);
  });
});

describe("update mode", () => {
  test("replaces a definition, keeping its group and its ids", () => {
    const monitor = `<operations><op name="monitor" interval="10s" timeout="5s"/></operations>`;
    const root = change([primitive("ip", params(pair("ip", "10.0.0.2")) + monitor)], "update");
    expect(valueOf(root, "ip-a-ip")).toBe("10.0.0.2");
    expect(findById(root, "ip-monitor-interval-10s").attributes.timeout).toBe("5s");
    expect(idsIn(findById(root, "web"))).toEqual(["ip", "site"]);
  });

  test("does not start a resource that was stopped", () => {
    const after = (sets: string) => pairsOf(change([primitive("ip", sets)], "update"), "ip");
    expect(after(params(pair("ip", "10.0.0.2")))).toContain("target-role=Stopped");
    expect(after(meta(pair("target-role", "Started")))).toEqual(["target-role=Started"]);
  });

  test("a member dropped from a group becomes a standalone resource", () => {
    const root = change([holder("group", "web", ["ip", "log"])], "update");
    expect(named(root, "resources").flatMap(idsIn)).toEqual(["web", "site", "db", "pdu"]);
  });

  test("setting one node's fencing levels keeps those of other nodes", () => {
    const topology = define(`<fencing-topology>
      <fencing-level target="n2" index="1" devices="ups"/>
      <fencing-level target="n2" index="2" devices="pdu"/></fencing-topology>`);
    const levels = named(change([primitive("ups"), topology], "update"), "fencing-level");
    expect(levels.map(({ attributes }) => attributes)).toMatchObject([
      { target: "n1", index: "1", devices: "pdu" },
      { target: "n2", index: "1", devices: "ups" },
      { target: "n2", index: "2", devices: "pdu" },
    ]);
  });
});

test("replace mode keeps only the statements and the nodes", () => {
  const root = change([primitive("db")], "replace");
  expect(named(root, "configuration")[0].children.flatMap(idsIn)).toEqual(["1", "2", "db"]);
  expect(pairsOf(root, "1")).toEqual(["standby=on"]);
});

describe("delete", () => {
  test("removes the resource from constraint sets and keeps the other members", () => {
    const root = change([remove("db", "here")]);
    expect(findById(root, "three").children.map(idsIn)).toEqual([["web", "log"]]);
    expect(findById(root, "three").attributes.kind).toBe("Mandatory");
    expect(findById(root, "here")).toBeNull();
  });

  test("deleting the last member deletes the group, and deleting a group keeps its members", () => {
    expect(findById(change([remove("ip", "site")]), "web")).toBeNull();
    const root = change([remove("web")]);
    expect(serializeXml(findById(root, "site"))).toBe(`<primitive id="site" ${DUMMY}/>`);
    expect(findById(root, "web")).toBeNull();
  });

  test("deletes the last element of a section", () => {
    const set = `<meta_attributes id="only">${pair("resource-stickiness", "1")}</meta_attributes>`;
    const root = change([define(`<rsc_defaults>${set}</rsc_defaults>`), remove("only")]);
    expect(findById(root, "only")).toBeNull();
  });

  test("a deleted id can be redefined in the same change", () => {
    const xml = `<primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/>`;
    expect(serializeXml(findById(change([remove("db"), define(xml)]), "db"))).toBe(xml);
  });

  test("a fence device can be deleted together with the topology that uses it", () => {
    const root = change([remove("pdu", "fencing_topology")]);
    expect([findById(root, "pdu"), findById(root, "f1")]).toEqual([null, null]);
  });

  test.each([
    ["pdu", "pdu is used to fence n1: change fencing_topology first"],
    ["n1", "n1 is a node: remove it with quorate node remove n1"],
    ["sitte", "sitte does not exist; did you mean site?"],
  ])("%s is rejected: %s", (id, message) => {
    expect(() => change([remove(id)])).toThrow(message);
  });
});

describe("groups and clones", () => {
  const constraintsOn = (id: string): string[] =>
    [
      `<rsc_colocation id="c1" score="INFINITY" rsc="${id}" with-rsc="ms" with-rsc-role="Master"/>`,
      `<rsc_order id="o1" score="INFINITY" first="ms" first-action="promote" then="${id}"/>`,
      `<rsc_location id="l1" rsc="${id}" score="100" node="n1"/>`,
      `<rsc_order id="o2" kind="Mandatory"><resource_set id="s"><resource_ref id="${id}"/>
      <resource_ref id="vip"/><resource_ref id="www"/></resource_set></rsc_order>`,
    ].map((xml) => serializeXml(parseXml(xml).value));
  const resources = ["fs", "vip", "www", "drbd"].map((id) => primitive(id));
  const site = [...resources, holder("master", "ms", ["drbd"]), ...constraintsOn("fs").map(define)];
  const after = (...statements: Statement[]) =>
    change(statements, "create", change(site, "replace"));
  const constraintsIn = (root: XmlElement) =>
    named(root, "constraints")[0].children.map((one) => serializeXml(one));
  const group = holder("group", "g", ["vip", "www"]);

  test("a new clone replaces its primitive in constraints", () => {
    expect(constraintsIn(after(holder("clone", "cl_fs", ["fs"])))).toEqual(constraintsOn("cl_fs"));
  });

  test("a new group replaces its members, and self-referencing constraints are dropped", () => {
    const root = after(holder("group", "g", ["fs", "vip", "www"]));
    expect(idsIn(findById(root, "g"))).toEqual(["fs", "vip", "www"]);
    expect(constraintsIn(root)).toEqual(constraintsOn("g").slice(0, 3));
  });

  test("a constraint on a member is kept if the same change defines the group", () => {
    const xml = `<rsc_location id="l2" rsc="www" score="5" node="n2"/>`;
    expect(constraintsIn(after(define(xml), group))).toContain(xml);
  });

  const regroup = (member: string, more = {}): Statement => ({
    kind: "regroup",
    change: { group: "g", member: token(member), isAdded: true, position: null, ...more },
  });
  const ungroup = (member: string) => regroup(member, { isAdded: false });

  test.each([
    ["there is no group h", [regroup("fs", { group: "h" })]],
    ["vip is already in g", [regroup("vip")]],
    ["fs is not in g", [ungroup("fs")]],
    ["nix is not in g", [regroup("fs", { position: { side: "after", id: "nix" } })]],
    ["g would be empty: use delete g instead", [ungroup("vip"), ungroup("www")]],
  ])("a change of members is rejected: %s", (message, statements) => {
    expect(() => after(group, ...statements)).toThrow(message);
  });
});
