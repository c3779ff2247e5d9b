import { expect, test } from "vitest";
import { makeCib, parseCib } from "../cib.ts";
import { applyOperation } from "../operation.ts";
import type { CibOperation, XmlElement } from "../types.ts";
import { parseXml } from "../xml/parse-xml.ts";
import { serializeXml } from "../xml/serialize-xml.ts";
import { upgradeFragment } from "./upgrade-fragment.ts";

function read(xml: string): XmlElement {
  const parsed = parseXml(xml);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value;
}

interface Case {
  readonly name: string;
  readonly kind?: CibOperation["kind"];
  readonly section: CibOperation["section"];
  readonly given: string;
  readonly want: string;
}

test.each<Case>([
  {
    name: "unwraps an option set and renames its options without adding defaults",
    section: "crm_config",
    given: `<cluster_property_set id="s"><attributes><nvpair id="s1" name="stop_orphan_resources" value="no"/></attributes></cluster_property_set>`,
    want: `<cluster_property_set id="s"><nvpair id="s1" name="stop-orphan-resources" value="no"/></cluster_property_set>`,
  },
  {
    name: "a whole section",
    section: "crm_config",
    kind: "replace",
    given: `<crm_config><cluster_property_set id="s"><attributes><nvpair id="s1" name="stonith_enabled" value="true"/></attributes></cluster_property_set></crm_config>`,
    want: `<crm_config><cluster_property_set id="s"><nvpair id="s1" name="stonith-enabled" value="true"/></cluster_property_set></crm_config>`,
  },
  {
    name: "a resource with options among its parameters and an old-style operation",
    section: "resources",
    given: `<primitive id="p" class="ocf" type="Dummy"><instance_attributes id="i"><attributes><nvpair id="i1" name="target_role" value="stopped"/></attributes></instance_attributes>
      <operations><op id="m" name="monitor" interval="9s" on_fail="fence"/></operations></primitive>`,
    want: `<primitive id="p" class="ocf" type="Dummy" provider="heartbeat"><meta_attributes id="p-meta"><nvpair id="i1" name="target-role" value="Stopped"/></meta_attributes><operations><op id="m" name="monitor" interval="9s" on-fail="fence"/></operations></primitive>`,
  },
  {
    name: "a constraint",
    section: "constraints",
    given: `<rsc_order id="o" from="a" to="b" type="before"/>`,
    want: `<rsc_order id="o" first="a" then="b"/>`,
  },
  {
    name: "an operation that is modified keeps its interval",
    kind: "modify",
    section: "resources",
    given: `<op id="m" on_fail="block"/>`,
    want: `<op id="m" on-fail="block"/>`,
  },
  {
    name: "a delete pattern gets the current element name",
    kind: "delete",
    section: "resources",
    given: `<master_slave id="ms"/>`,
    want: `<clone id="ms">`,
  },
])("$name", ({ kind = "create", section, given, want }) => {
  const { xml, issues } = upgradeFragment(read(given), { kind, section });
  const sent = serializeXml(xml);
  expect(kind === "delete" ? sent.slice(0, want.length) : sent.trim()).toBe(want);
  expect(issues[0]).toMatchObject({
    severity: "warning",
    message: "upgraded from Heartbeat 2.0 syntax to the current schema",
  });
  expect(issues.filter(({ severity }) => severity === "error")).toEqual([]);
});

test("reports a renamed option", () => {
  const given = `<cluster_property_set id="s"><attributes>\n<nvpair id="s1" name="startup_fencing" value="no"/></attributes></cluster_property_set>`;
  const { issues } = upgradeFragment(read(given), { kind: "create", section: "crm_config" });
  expect(issues[1]).toMatchObject({
    message: "startup_fencing was renamed to startup-fencing",
    place: { line: 2 },
  });
});

test.each<Omit<Case, "want"> & { readonly want: RegExp }>([
  {
    name: "an option that moved to another section",
    section: "crm_config",
    given: `<cluster_property_set id="s"><attributes><nvpair id="s1" name="default_resource_stickiness" value="5"/></attributes></cluster_property_set>`,
    want: /keeps default_resource_stickiness elsewhere/,
  },
  {
    name: "a merge of a partial order constraint",
    kind: "modify",
    section: "constraints",
    given: `<rsc_order id="o" from="a"/>`,
    want: /cannot be merged into an existing one: pass the whole element and use replace/,
  },
])("rejects and leaves unchanged: $name", ({ kind = "create", section, given, want }) => {
  const fragment = read(given);
  const { xml, issues } = upgradeFragment(fragment, { kind, section });
  expect(xml).toBe(fragment);
  expect(issues.filter(({ severity }) => severity === "error")).toMatchObject([
    { message: expect.stringMatching(want) },
  ]);
});

test.each([
  `<cluster_property_set id="s"><nvpair id="s1" name="batch-limit" value="5"/></cluster_property_set>`,
  `<primitive id="p" class="ocf" provider="x" type="Y"><operations><op id="m" name="monitor" interval="5s"/></operations></primitive>`,
  `<rsc_order id="o" first="a" then="b"/>`,
])("leaves current syntax unchanged: %s", (given) => {
  const fragment = read(given);
  expect(upgradeFragment(fragment, { kind: "create", section: "resources" })).toEqual({
    xml: fragment,
    issues: [],
  });
});

test("a CIB accepts the upgraded fragment and rejects the original", () => {
  const loaded =
    parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9"><configuration>
    <crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`);
  if (!loaded.ok) throw new Error("the fixture is not valid");
  const old = `<group id="g" restart_type="ignore"><primitive id="p" class="ocf" type="Dummy"/></group>`;
  const create = (xml: string): boolean =>
    applyOperation(makeCib(loaded.value.cib.root), {
      kind: "create",
      section: "resources",
      xml,
      parentId: null,
    }).ok;
  expect(create(old)).toBe(false);
  const { xml } = upgradeFragment(read(old), { kind: "create", section: "resources" });
  expect(create(serializeXml(xml))).toBe(true);
});
