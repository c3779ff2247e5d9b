/** Tests crmsh's syntax on an existing configuration. libs/operations tests the changes. */
import {
  type XmlElement,
  attribute,
  child,
  children,
  equalElements,
  findById,
  parseCib,
} from "@quorate/cib";
import { describe, expect, test } from "vitest";
import { type ChangeMode, changeConfiguration } from "@quorate/operations";
import { printConfiguration } from "./print/print-configuration.ts";
import { readStatements } from "./read/read-statements.ts";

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

function change(text: string, mode: ChangeMode): XmlElement {
  const { statements, issues } = readStatements(text);
  const changed = changeConfiguration(CIB, statements, mode);
  if (issues.length === 0 && changed.ok) return changed.value;
  throw new Error(
    [...issues, ...(changed.ok ? [] : changed.error.issues)].map(({ message }) => message).join(),
  );
}

const show = (root: XmlElement, ...ids: string[]): string => printConfiguration(root, ids).text;
const valueOf = (root: XmlElement, id: string): string | null => {
  const found = findById(root, id);
  return found === null ? null : attribute(found, "value");
};

describe("create mode", () => {
  test("adds new elements and leaves the rest unchanged", () => {
    const root = change("primitive new Dummy\nlocation there new inf: n2", "create");
    expect(child(root, "status")).toBe(child(CIB, "status"));
    expect(show(root)).toBe(
      show(CIB)
        .replace("location here", "primitive new ocf:heartbeat:Dummy\nlocation here")
        .replace("fencing_topology", "location there new inf: n2\nfencing_topology"),
    );
  });

  test("keywords are case-insensitive", () => {
    const words = "op monitor interval=10s on-fail=Block role=master";
    const root = change(`primitive x Dummy ${words}`, "create");
    const [operation] = children(child(findById(root, "x")!, "operations")!);
    expect([attribute(operation!, "on-fail"), attribute(operation!, "role")]).toEqual([
      "block",
      "Master",
    ]);
  });

  test("options with a rule go into a separate set", () => {
    const root = change("property rule date spec weekdays=6-7 stonith-enabled=false", "create");
    expect(valueOf(root, "o1")).toBe("true");
    expect(show(root, "cib-bootstrap-options-rule")).toContain("rule inf: date spec weekdays=6-7");
  });
});

describe("load update", () => {
  test("a set gets the id given with $id", () => {
    const root = change(
      "primitive ip Dummy params $id=mine ip=10.0.0.1 op monitor interval=10s\nprimitive new Dummy params $id-ref=mine",
      "update",
    );
    expect(findById(root, "mine")?.name).toBe("instance_attributes");
  });
});

describe("load replace", () => {
  test("loading the printed configuration changes nothing, whatever the ids are", () => {
    expect(equalElements(change(show(CIB), "replace"), CIB)).toBe(true);
  });
});

test.each([
  ["modgroup web add db", "group web ip site db"],
  ["modgroup web add db before ip", "group web db ip site"],
  ["modgroup web add db after ip", "group web ip db site"],
  ["modgroup web remove ip", "group web site"],
])("%s", (text, want) => {
  expect(show(change(text, "create"), "web")).toBe(`${want}\n`);
});
