import * as fc from "fast-check";
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { emptyCib, formatVersion, parseCib, serializeCib } from "./cib.ts";
import { digestCib } from "./digest.ts";
import { applyOperation, updateStatus } from "./operation.ts";
import { definesId } from "./schema/schema-configuration.ts";
import type { Cib, CibOperation, CibSection, XmlElement } from "./types.ts";
import { attribute, child, descendants, withAttribute } from "./xml/element.ts";
import { serializeXml } from "./xml/serialize-xml.ts";

const DUMMY = `class="ocf" provider="pacemaker" type="Dummy"`;

const BASE =
  load(`<cib validate-with="pacemaker-3.9" admin_epoch="1" epoch="5" num_updates="7" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="options"><nvpair id="o1" name="stonith-enabled" value="true"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
    <resources>
      <primitive id="x" ${DUMMY}/>
      <group id="g"><primitive id="y" ${DUMMY}><operations><op id="y-m" name="monitor" interval="10s"/></operations></primitive></group>
    </resources>
    <constraints><rsc_location id="l" rsc="x" node="a" score="1"/></constraints>
    <tags><tag id="t"><obj_ref id="x"/></tag></tags>
  </configuration>
  <status>
    <node_state id="1" uname="a"><lrm id="1"><lrm_resources><lrm_resource id="x"/></lrm_resources></lrm></node_state>
    <node_state id="2" uname="b"><lrm id="2"><lrm_resources><lrm_resource id="x"/></lrm_resources></lrm></node_state>
  </status>
</cib>`);

function load(text: string): Cib {
  const result = parseCib(text);
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value.cib;
}

/**
 * Applies the operation. Returns the new version and the element named `show`, or the error code
 * and first message.
 */
function outcome(operation: CibOperation, show: string, cib: Cib = BASE): string {
  const result = applyOperation(cib, operation);
  if (!result.ok)
    return `${result.error.code} ${result.error.issues.find(({ severity }) => severity === "error")?.message ?? ""}`;
  const found = [...descendants(result.value.root)].find(({ name }) => name === show);
  return `${formatVersion(result.value.version)} ${found === undefined ? "-" : serializeXml(found)}`;
}

const modify = (section: CibSection, xml: string, allowCreate = false): CibOperation => ({
  kind: "modify",
  section,
  xml,
  allowCreate,
});
const create = (
  section: CibSection,
  xml: string,
  parentId: string | null = null,
): CibOperation => ({ kind: "create", section, xml, parentId });
const remove = (section: CibSection, xml: string): CibOperation => ({
  kind: "delete",
  section,
  xml,
});
const replace = (section: CibSection, xml: string, force = false): CibOperation => ({
  kind: "replace",
  section,
  xml,
  force,
});

describe("modify", () => {
  test.each([
    {
      name: "attributes are merged, found by name and id at any depth",
      operation: modify("resources", `<op id="y-m" timeout="5s" interval="20s"/>`),
      show: "op",
      want: `1.6.0 <op id="y-m" name="monitor" interval="20s" timeout="5s"/>`,
    },
    {
      name: "new children are added",
      operation: modify(
        "crm_config",
        `<cluster_property_set id="options"><nvpair id="o1" value="false"/><nvpair id="o2" name="cluster-name" value="c"/></cluster_property_set>`,
      ),
      show: "crm_config",
      want: `1.6.0 <crm_config><cluster_property_set id="options"><nvpair id="o1" name="stonith-enabled" value="false"/><nvpair id="o2" name="cluster-name" value="c"/></cluster_property_set></crm_config>`,
    },
    {
      name: "the section itself can be given",
      operation: modify("nodes", `<nodes><node id="2" uname="b" type="member"/></nodes>`),
      show: "nodes",
      want: `1.6.0 <nodes><node id="1" uname="a"/><node id="2" uname="b" type="member"/></nodes>`,
    },
    {
      name: "a missing element is an error",
      operation: modify("nodes", `<node id="3" uname="c"/>`),
      show: "nodes",
      want: `QUORATE_NOT_FOUND <node id="3"> does not exist in <nodes>`,
    },
    {
      name: "allowCreate adds a missing element",
      operation: modify("nodes", `<node id="3" uname="c"/>`, true),
      show: "nodes",
      want: `1.6.0 <nodes><node id="1" uname="a"/><node id="2" uname="b"/><node id="3" uname="c"/></nodes>`,
    },
    {
      name: "a missing section is created",
      operation: modify("alerts", `<alert id="mail" path="/x"/>`, true),
      show: "alerts",
      want: `1.6.0 <alerts><alert id="mail" path="/x"/></alerts>`,
    },
    {
      name: "a no-op keeps the version",
      operation: modify("nodes", `<node id="1" uname="a"/>`),
      show: "nodes",
      want: `1.5.7 <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>`,
    },
    {
      name: "a status change increments only num_updates and is not validated",
      operation: modify("status", `<node_state id="1" crmd="online" strange="1"/>`),
      show: "node_state",
      want: `1.5.8 <node_state id="1" uname="a" crmd="online" strange="1"><lrm id="1"><lrm_resources><lrm_resource id="x"/></lrm_resources></lrm></node_state>`,
    },
    {
      name: "an ambiguous id in the status section is rejected",
      operation: modify("status", `<lrm_resource id="x" type="t"/>`),
      show: "status",
      want: `QUORATE_CIB_INVALID <lrm_resource id="x"> matches 2 elements: include its parent element`,
    },
    {
      name: "a root attribute change increments num_updates",
      operation: modify("all", `<cib have-quorum="0"/>`),
      show: "nodes",
      want: `1.5.8 <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>`,
    },
    {
      name: "the version cannot be set",
      operation: modify("all", `<cib epoch="99" num_updates="99" dc-uuid="2"/>`),
      show: "nodes",
      want: `1.5.8 <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>`,
    },
    {
      name: "the admin epoch can be raised",
      operation: modify("all", `<cib admin_epoch="4"/>`),
      show: "tags",
      want: `4.6.0 <tags><tag id="t"><obj_ref id="x"/></tag></tags>`,
    },
    {
      name: "an invalid result is refused",
      operation: modify("nodes", `<node id="1" score="many"/>`),
      show: "nodes",
      want: `QUORATE_CIB_INVALID score="many" in <node>: expected an integer, INFINITY or -INFINITY`,
    },
    {
      name: "ill-formed XML is refused",
      operation: modify("nodes", `<node id="1">`),
      show: "nodes",
      want: `QUORATE_CIB_INVALID expected </node> because <node id="1"> at 1:1 is open, found the end of the document`,
    },
  ])("$name", ({ operation, show, want }) => expect(outcome(operation, show)).toBe(want));
});

describe("create", () => {
  test.each([
    {
      name: "below the section",
      operation: create("constraints", `<rsc_order id="o" first="x" then="y"/>`),
      show: "constraints",
      want: `1.6.0 <constraints><rsc_location id="l" rsc="x" node="a" score="1"/><rsc_order id="o" first="x" then="y"/></constraints>`,
    },
    {
      name: "below a parent",
      operation: create("resources", `<primitive id="z" ${DUMMY}/>`, "g"),
      show: "group",
      want: `1.6.0 <group id="g"><primitive id="y" ${DUMMY}><operations><op id="y-m" name="monitor" interval="10s"/></operations></primitive><primitive id="z" ${DUMMY}/></group>`,
    },
    {
      name: "the children of a given section",
      operation: create("nodes", `<nodes><node id="3" uname="c"/></nodes>`),
      show: "nodes",
      want: `1.6.0 <nodes><node id="1" uname="a"/><node id="2" uname="b"/><node id="3" uname="c"/></nodes>`,
    },
    {
      name: "a parent that does not exist",
      operation: create("resources", `<primitive id="z" ${DUMMY}/>`, "h"),
      show: "group",
      want: "QUORATE_NOT_FOUND no element with id h in <resources>",
    },
    {
      name: "an existing element",
      operation: create("nodes", `<node id="1" uname="a"/>`),
      show: "nodes",
      want: `QUORATE_EXISTS <node id="1"> already exists in <nodes>`,
    },
    {
      name: "an id used elsewhere in the configuration",
      operation: create("constraints", `<rsc_order id="y-m" first="x" then="y"/>`),
      show: "nodes",
      want: `QUORATE_EXISTS <rsc_order id="y-m">: the id is already used by an element <op>`,
    },
    {
      name: "a node may have the name of a resource",
      operation: create("nodes", `<node id="x" uname="x"/>`),
      show: "node",
      want: `1.6.0 <node id="1" uname="a"/>`,
    },
    {
      name: "a duplicate id in a nested element",
      operation: create("resources", `<group id="h"><primitive id="x" ${DUMMY}/></group>`),
      show: "nodes",
      want: expect.stringContaining("QUORATE_CIB_INVALID id x is used twice") as string,
    },
    {
      name: "a second reference to the same resource",
      operation: create("tags", `<tag id="u"><obj_ref id="x"/></tag>`),
      show: "tags",
      want: `1.6.0 <tags><tag id="t"><obj_ref id="x"/></tag><tag id="u"><obj_ref id="x"/></tag></tags>`,
    },
    {
      name: "a new node_state",
      operation: create("status", `<node_state id="3"/>`),
      show: "nodes",
      want: `1.5.8 <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>`,
    },
    {
      name: "an existing node_state",
      operation: create("status", `<node_state id="2"/>`),
      show: "nodes",
      want: `QUORATE_EXISTS <node_state id="2"> already exists in <status>`,
    },
  ])("$name", ({ operation, show, want }) => expect(outcome(operation, show)).toEqual(want));
});

describe("delete", () => {
  test.each([
    {
      name: "by name and id, other attributes do not matter",
      operation: remove("constraints", `<rsc_location id="l" rsc="other"/>`),
      show: "constraints",
      want: "1.6.0 <constraints/>",
    },
    {
      name: "without id by the attributes given",
      operation: remove("resources", `<op name="monitor"/>`),
      show: "operations",
      want: "1.6.0 <operations/>",
    },
    {
      name: "all matches",
      operation: remove("status", `<lrm_resource id="x"/>`),
      show: "status",
      want: `1.5.8 <status><node_state id="1" uname="a"><lrm id="1"><lrm_resources/></lrm></node_state><node_state id="2" uname="b"><lrm id="2"><lrm_resources/></lrm></node_state></status>`,
    },
    {
      name: "several elements wrapped in their section",
      operation: remove("nodes", `<nodes><node id="1"/><node id="2"/></nodes>`),
      show: "nodes",
      want: "1.6.0 <nodes/>",
    },
    {
      name: "a missing element",
      operation: remove("nodes", `<node id="9"/>`),
      show: "nodes",
      want: `QUORATE_NOT_FOUND <node id="9"> does not exist in <nodes>`,
    },
    {
      name: "a pattern without attributes",
      operation: remove("nodes", `<node/>`),
      show: "nodes",
      want: "QUORATE_CIB_INVALID <node> without id or attributes would match everything",
    },
    {
      name: "a whole section",
      operation: remove("nodes", `<nodes/>`),
      show: "nodes",
      want: "QUORATE_CIB_INVALID <nodes> itself cannot be deleted: specify the elements to delete",
    },
    {
      name: "the last member of a group leaves an invalid document",
      operation: remove("resources", `<primitive id="y"/>`),
      show: "group",
      want: "QUORATE_CIB_INVALID <group> lacks <primitive>",
    },
  ])("$name", ({ operation, show, want }) => expect(outcome(operation, show)).toBe(want));
});

describe("replace", () => {
  const document = (version: string, inside = ""): string => {
    const [admin, epoch, updates] = version.split(".");
    return `<cib validate-with="pacemaker-3.9" admin_epoch="${admin}" epoch="${epoch}" num_updates="${updates}" have-quorum="0"><configuration><crm_config/><nodes/><resources>${inside}</resources><constraints/></configuration><status><node_state id="9"/></status></cib>`;
  };
  test.each([
    {
      name: "a section",
      operation: replace("constraints", "<constraints/>"),
      show: "constraints",
      want: "1.6.0 <constraints/>",
    },
    {
      name: "an element, found by name and id",
      operation: replace("resources", `<primitive id="y" class="lsb" type="s"/>`),
      show: "group",
      want: `1.6.0 <group id="g"><primitive id="y" class="lsb" type="s"/></group>`,
    },
    {
      name: "a missing element",
      operation: replace("resources", `<primitive id="z" class="lsb" type="s"/>`),
      show: "group",
      want: `QUORATE_NOT_FOUND <primitive id="z"> does not exist in <resources>`,
    },
    {
      name: "status",
      operation: replace("status", `<status><node_state id="1"/></status>`),
      show: "status",
      want: `1.5.8 <status><node_state id="1"/></status>`,
    },
    {
      name: "an equal section changes nothing",
      operation: replace(
        "nodes",
        `<nodes>\n<node uname="a" id="1"/><node id="2" uname="b"/></nodes>`,
      ),
      show: "nodes",
      want: `1.5.7 <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>`,
    },
    {
      name: "a newer document keeps its version",
      operation: replace("all", document("1.6.0")),
      show: "nodes",
      want: "1.6.0 <nodes/>",
    },
    {
      name: "a document of the same version gets the next epoch",
      operation: replace("all", document("1.5.7")),
      show: "nodes",
      want: "1.6.0 <nodes/>",
    },
    {
      name: "an older document is rejected",
      operation: replace("all", document("1.5.6")),
      show: "nodes",
      want: "QUORATE_CIB_STALE the document has version 1.5.6, older than the current 1.5.7",
    },
    {
      name: "an older document with force gets the next epoch",
      operation: replace("all", document("0.1.0"), true),
      show: "nodes",
      want: "1.6.0 <nodes/>",
    },
    {
      name: "an invalid document, force or not",
      operation: replace("all", document("9.0.0", "<x/>"), true),
      show: "nodes",
      want: expect.stringContaining(
        "QUORATE_CIB_INVALID <x> is not allowed in <resources>",
      ) as string,
    },
    {
      name: "a wrong root element",
      operation: replace("all", "<configuration/>"),
      show: "nodes",
      want: "QUORATE_CIB_INVALID the document element is <configuration>; expected <cib>",
    },
    {
      name: "the status section survives a new document",
      operation: replace("all", document("2.0.0")),
      show: "node_state",
      want: `2.0.0 <node_state id="1" uname="a"><lrm id="1"><lrm_resources><lrm_resource id="x"/></lrm_resources></lrm></node_state>`,
    },
  ])("$name", ({ operation, show, want }) => expect(outcome(operation, show)).toEqual(want));

  test("keeps the root attributes that the cluster maintains", () => {
    const result = applyOperation(BASE, replace("all", document("2.0.0")));
    expect(
      result.ok && [
        attribute(result.value.root, "have-quorum"),
        attribute(result.value.root, "dc-uuid"),
      ],
    ).toEqual(["1", "1"]);
  });

  test("upgrades a Heartbeat 2.0 document", () => {
    const text = readFileSync(new URL("../testdata/heartbeat-2.0.xml", import.meta.url), "utf8");
    expect(outcome(replace("all", text), "rsc_colocation", emptyCib())).toBe(
      `0.7.2 <rsc_colocation id="together" rsc="files" with-rsc="mirror" with-rsc-role="Promoted" score="INFINITY"/>`,
    );
  });
});

test("a rejected operation leaves the document unchanged", () => {
  const before = digestCib(BASE);
  for (const operation of [
    modify("nodes", `<node id="1" score="x"/>`),
    remove("resources", `<primitive id="y"/>`),
    replace("all", "<x/>"),
  ]) {
    expect(applyOperation(BASE, operation).ok).toBe(false);
  }
  expect(digestCib(BASE)).toBe(before);
});

test("a change shares untouched subtrees", () => {
  const result = applyOperation(BASE, modify("status", `<node_state id="1" crmd="online"/>`));
  const [before, after] = [BASE, result.ok ? result.value : emptyCib()].map(({ root }) => root) as [
    XmlElement,
    XmlElement,
  ];
  expect(child(after, "configuration")).toBe(child(before, "configuration"));
  expect(child(after, "status")?.children[1]).toBe(child(before, "status")?.children[1]);
});

test("updateStatus increments num_updates only if something changed", () => {
  const after = updateStatus(BASE, (status) => withAttribute(status, "mark", "1"));
  expect([
    formatVersion(after.version),
    attribute(after.root, "num_updates"),
    attribute(child(after.root, "status") as XmlElement, "mark"),
  ]).toEqual(["1.5.8", "8", "1"]);
  expect(updateStatus(BASE, (status) => status)).toBe(BASE);
});

test("a status update shares unchanged subtrees, so its cost does not grow with the cluster", () => {
  const changed = applyOperation(
    BASE,
    modify(
      "status",
      `<node_state id="1"><lrm id="1"><lrm_resources><lrm_resource id="x" type="Dummy"/></lrm_resources></lrm></node_state>`,
    ),
  );
  if (!changed.ok) throw changed.error;
  const [configuration, status] = [child(BASE.root, "configuration"), child(BASE.root, "status")],
    after = child(changed.value.root, "status");
  expect(child(changed.value.root, "configuration")).toBe(configuration);
  expect(after?.children[0]).not.toBe(status?.children[0]);
  expect(after?.children[1]).toBe(status?.children[1]);
});

const anId = fc.constantFrom("x", "y", "g", "l", "t", "o1", "new-1", "new-2", "1", "2", "y-m");
const aSection = fc.constantFrom<CibSection>(
  "all",
  "configuration",
  "crm_config",
  "nodes",
  "resources",
  "constraints",
  "tags",
  "status",
);
/**
 * Generates an XML fragment and a CIB section, which is usually the section that the fragment
 * belongs in.
 */
const content: fc.Arbitrary<readonly [CibSection, string]> = fc.oneof(
  anId.map((id) => ["resources", `<primitive id="${id}" ${DUMMY}/>`] as const),
  fc
    .tuple(anId, anId)
    .map(
      ([id, inner]) =>
        ["resources", `<group id="${id}"><primitive id="${inner}" ${DUMMY}/></group>`] as const,
    ),
  fc
    .tuple(anId, anId, anId)
    .map(
      ([id, first, then]) =>
        ["constraints", `<rsc_order id="${id}" first="${first}" then="${then}"/>`] as const,
    ),
  anId.map((id) => ["nodes", `<node id="${id}" uname="${id}"/>`] as const),
  anId.map(
    (id) => ["crm_config", `<nvpair id="${id}" name="cluster-name" value="${id}"/>`] as const,
  ),
  anId.map((id) => ["status", `<node_state id="${id}" crmd="online"/>`] as const),
  fc.tuple(
    aSection,
    fc.constantFrom(
      "<resources/>",
      "<nodes/>",
      "<status/>",
      "<broken",
      "<op/>",
      `<cib have-quorum="0"/>`,
      `<tags><tag id="new-3"><obj_ref id="x"/></tag></tags>`,
    ),
  ),
);
const anOperation: fc.Arbitrary<CibOperation> = fc
  .record({
    content,
    other: fc.option(aSection, { freq: 5 }),
    kind: fc.constantFrom("replace", "modify", "create", "delete"),
    yes: fc.boolean(),
    parentId: fc.option(anId, { freq: 2 }),
  })
  .map(({ content: [own, xml], other, kind, yes, parentId }): CibOperation => {
    const section = other ?? own;
    if (kind === "replace") return replace(section, xml, yes);
    if (kind === "modify") return modify(section, xml, yes);
    return kind === "create" ? create(section, xml, parentId) : remove(section, xml);
  });

test("property: after any operations, ids stay unique, versions grow, and the digest survives a round trip", async () => {
  let applied = 0;
  await fc.assert(
    fc.property(fc.array(anOperation, { minLength: 8, maxLength: 16 }), (operations) => {
      let cib = BASE;
      for (const operation of operations) {
        const result = applyOperation(cib, operation);
        if (!result.ok) continue;
        const next = result.value;
        if (next === cib) continue;
        applied += 1;
        const [a, b] = [cib.version, next.version];
        const grew =
          b.adminEpoch === a.adminEpoch &&
          (b.epoch > a.epoch || (b.epoch === a.epoch && b.numUpdates === a.numUpdates + 1));
        const ids = [...descendants(child(next.root, "configuration") as XmlElement)].flatMap(
          (element) => (definesId(element.name) ? [attribute(element, "id")] : []),
        );
        if (!grew || new Set(ids).size !== ids.length) return false;
        cib = next;
      }
      return digestCib(load(serializeCib(cib))) === digestCib(cib);
    }),
    { numRuns: 250 },
  );
  expect(applied).toBeGreaterThan(100);
});
