import {
  type XmlElement,
  attribute,
  child,
  children,
  emptyCib,
  equalElements,
  findById,
  parseCib,
  serializeXml,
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

  test("rejects an existing id and suggests load update", () => {
    const { statements } = readStatements("primitive db Dummy");
    const changed = changeConfiguration(CIB, statements, "create");
    expect(changed.ok ? null : changed.error.code).toBe("QUORATE_EXISTS");
    expect(() => change("primitive db Dummy", "create")).toThrow("change it with `load update`");
  });

  test("updates options in place and keeps unmentioned node attributes", () => {
    const root = change(
      "property stonith-enabled=false batch-limit=5\nnode n1 attributes rack=7\nrsc_defaults priority=1",
      "create",
    );
    expect(valueOf(root, "o1")).toBe("false");
    expect(valueOf(root, "options-batch-limit")).toBe("5");
    expect(valueOf(root, "rsc-options-priority")).toBe("1");
    expect(show(root, "n1")).toBe("node 1: n1 \\\n    attributes standby=on rack=7\n");
  });

  test("options with a rule go into a separate set", () => {
    const root = change("property rule date spec weekdays=6-7 stonith-enabled=false", "create");
    expect(valueOf(root, "o1")).toBe("true");
    expect(show(root, "cib-bootstrap-options-rule")).toContain("rule inf: date spec weekdays=6-7");
  });
});

describe("load update", () => {
  test("replaces a definition, keeping its group and its ids", () => {
    const root = change(
      "primitive ip Dummy params ip=10.0.0.2 op monitor interval=10s timeout=5s",
      "update",
    );
    expect(valueOf(root, "ip-a-ip")).toBe("10.0.0.2");
    expect(findById(root, "ip-monitor-interval-10s")?.attributes["timeout"]).toBe("5s");
    expect(show(root, "web")).toBe("group web ip site\n");
  });

  test("a set gets the id given with $id", () => {
    const root = change(
      "primitive ip Dummy params $id=mine ip=10.0.0.1 op monitor interval=10s\nprimitive new Dummy params $id-ref=mine",
      "update",
    );
    expect(findById(root, "mine")?.name).toBe("instance_attributes");
  });

  test("does not start a resource that was stopped", () => {
    const root = change("primitive ip Dummy params ip=10.0.0.2", "update");
    expect(show(root, "ip")).toContain("target-role=Stopped");
    expect(show(change("primitive ip Dummy meta target-role=Started", "update"), "ip")).toContain(
      "target-role=Started",
    );
  });

  test("a member dropped from a group becomes a standalone resource", () => {
    const root = change("group web ip log", "update");
    const resources = child(child(root, "configuration") as XmlElement, "resources");
    expect(resources?.children.map((one) => attribute(one, "id"))).toEqual([
      "web",
      "site",
      "db",
      "pdu",
    ]);
  });

  test("setting one node's fencing levels keeps those of other nodes", () => {
    const root = change("primitive ups Dummy\nfencing_topology n2: ups pdu", "update");
    expect(show(root, "fencing_topology")).toBe(
      "fencing_topology \\\n    n1: pdu \\\n    n2: ups pdu\n",
    );
  });
});

describe("load replace", () => {
  test("keeps only the loaded text and the nodes", () => {
    const root = change("primitive db Dummy", "replace");
    expect(show(root)).toBe(
      "node 1: n1 \\\n    attributes standby=on\nnode 2: n2\nprimitive db ocf:heartbeat:Dummy\n",
    );
  });

  test("loading the printed configuration changes nothing, whatever the ids are", () => {
    expect(equalElements(change(show(CIB), "replace"), CIB)).toBe(true);
  });
});

describe("delete", () => {
  test("removes the resource from constraint sets and keeps the other members", () => {
    const root = change("delete db here", "create");
    expect(show(root, "three")).toBe("order three Mandatory: _rsc_set_ web log\n");
    expect(findById(root, "here")).toBeNull();
  });

  test("deleting the last member deletes the group, and deleting a group keeps its members", () => {
    expect(findById(change("delete ip site", "create"), "web")).toBeNull();
    const root = change("delete web", "create");
    expect(serializeXml(findById(root, "site") as XmlElement)).toBe(
      `<primitive id="site" ${DUMMY}/>`,
    );
    expect(findById(root, "web")).toBeNull();
  });

  test("deletes the last element of a section", () => {
    const root = change("rsc_defaults only: resource-stickiness=1\ndelete only", "create");
    expect(findById(root, "only")).toBeNull();
  });

  test("a deleted id can be redefined in the same text", () => {
    expect(show(change("delete db\nprimitive db ocf:pacemaker:Dummy", "create"), "db")).toBe(
      "primitive db ocf:pacemaker:Dummy\n",
    );
  });

  test("a fence device can be deleted together with the topology that uses it", () => {
    const root = change("delete pdu fencing_topology", "create");
    expect([findById(root, "pdu"), findById(root, "f1")]).toEqual([null, null]);
  });

  test.each([
    ["delete pdu", "pdu is used to fence n1: change fencing_topology first"],
    ["delete n1", "n1 is a node: remove it with quorate node remove n1"],
    ["delete sitte", "sitte does not exist; did you mean site?"],
  ])("%s is rejected: %s", (text, message) => {
    expect(() => change(text, "create")).toThrow(message);
  });
});

describe("a new group or clone takes over its members' constraints", () => {
  const BEFORE = `primitive fs Filesystem
primitive vip IPaddr2
primitive web apache
ms ms_drbd drbd
primitive drbd ocf:linbit:drbd
colocation c1 inf: fs ms_drbd:Master
order o1 inf: ms_drbd:promote fs:start
order o2 Mandatory: fs vip web
location l1 fs 100: n1`;
  const before = changeConfiguration(emptyCib().root, readStatements(BEFORE).statements, "create");
  const after = (text: string): string => {
    const root = before.ok ? before.value : emptyCib().root;
    const changed = changeConfiguration(root, readStatements(text).statements, "create");
    if (!changed.ok) throw new Error(JSON.stringify(changed.error.issues));
    const all = printConfiguration(changed.value).text.split("\n");
    return all.filter((line) => /^(?:colocation|order|location|group)/.test(line)).join("\n");
  };

  test("a clone replaces its primitive in constraints", () => {
    expect(after("clone cl_fs fs")).toBe(`colocation c1 inf: cl_fs ms_drbd:Master
order o1 inf: ms_drbd:promote cl_fs:start
order o2 Mandatory: cl_fs vip web
location l1 cl_fs 100: n1`);
  });

  test("a group replaces its members, and self-referencing constraints are dropped", () => {
    expect(after("group g fs vip web")).toBe(`group g fs vip web
colocation c1 inf: g ms_drbd:Master
order o1 inf: ms_drbd:promote g:start
location l1 g 100: n1`);
  });

  test("a constraint on a member is kept if the same text defines the group", () => {
    expect(after("location l2 web 5: n2\ngroup g vip web")).toContain("location l2 web 5: n2");
  });

  test.each([
    ["modgroup g add fs", "group g vip web fs"],
    ["modgroup g add fs before vip", "group g fs vip web"],
    ["modgroup g add fs after vip", "group g vip fs web"],
    ["modgroup g remove vip", "group g web"],
  ])("%s", (text, want) => {
    expect(after(`group g vip web\n${text}`).split("\n")[0]).toBe(want);
  });

  test.each([
    ["modgroup h add fs", "there is no group h"],
    ["modgroup g add vip", "vip is already in g"],
    ["modgroup g remove fs", "fs is not in g"],
    ["modgroup g add fs after nix", "nix is not in g"],
    ["modgroup g remove vip\nmodgroup g remove web", "g would be empty: use delete g instead"],
  ])("%s is rejected", (text, want) => {
    expect(() => after(`group g vip web\n${text}`)).toThrow(want);
  });
});
