import { existsSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { loadCib, parseCib, serializeCib } from "../cib.ts";
import { readNvpairs } from "../nvpair.ts";
import type { LoadedCib, XmlElement } from "../types.ts";
import { attribute, child, children, makeElement } from "../xml/element.ts";
import { parseXml } from "../xml/parse-xml.ts";
import { serializeXml } from "../xml/serialize-xml.ts";
import { SCHEMA_NAME, upgradeCib } from "./upgrade.ts";

function load(text: string): LoadedCib {
  const result = parseCib(text);
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value;
}

/** Returns the upgraded document followed by its issues. */
function report({ cib, issues }: LoadedCib): string {
  const lines = issues.map(
    ({ severity, path, place, message }) =>
      `${severity} ${path} ${place?.line ?? 0}:${place?.column ?? 0}\n  ${message}\n`,
  );
  return `${serializeCib(cib)}\n<!--\n${lines.join("")}-->\n`;
}

describe("golden: whole documents", () => {
  test.each(["heartbeat-2.0", "pacemaker-1.2"])("%s", async (name) => {
    const text = readFileSync(new URL(`../../testdata/${name}.xml`, import.meta.url), "utf8");
    const loaded = load(text);
    await expect(report(loaded)).toMatchFileSnapshot(`../../testdata/${name}.upgraded.xml`);
    // Loading an upgraded document again changes nothing and gives only the usual validation
    // warnings.
    const again = load(serializeCib(loaded.cib));
    expect(serializeCib(again.cib)).toBe(serializeCib(loaded.cib));
    expect(again.issues.filter(({ message }) => !message.includes("has no effect"))).toEqual([]);
  });
});

const VERSION = `admin_epoch="0" epoch="0" num_updates="0"`;

/** Upgrades a constraint from Heartbeat 2 syntax and returns its XML. */
function constraint(old: string): string {
  const text = `<cib ${VERSION} have_quorum="true"><configuration><crm_config/><nodes/><resources/><constraints>${old}</constraints></configuration><status/></cib>`;
  const parsed = parseXml(text);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const configuration = child(upgradeCib(parsed.value).root, "configuration");
  return (child(configuration as XmlElement, "constraints")?.children ?? [])
    .map((element) => serializeXml(element))
    .join("");
}

// `from` comes after `to` unless type is "before". `action` applies to `from`. `to_action` applies
// to `to` and defaults to `action`.
test.each([
  { old: `type="before"`, want: `first="a" then="b"` },
  { old: `type="after"`, want: `first="b" then="a"` },
  { old: ``, want: `first="b" then="a"` },
  { old: `type="before" action="stop"`, want: `first="a" then="b" first-action="stop"` },
  { old: `type="after" action="stop"`, want: `first="b" then="a" first-action="stop"` },
  {
    old: `type="before" action="stop" to_action="start"`,
    want: `first="a" then="b" first-action="stop" then-action="start"`,
  },
  {
    old: `type="after" action="stop" to_action="start"`,
    want: `first="b" then="a" first-action="start" then-action="stop"`,
  },
  {
    old: `type="after" to_action="promote"`,
    want: `first="b" then="a" first-action="promote" then-action="start"`,
  },
  { old: `type="before" to_action="promote"`, want: `first="a" then="b" then-action="promote"` },
  {
    old: `type="before" score="0" symmetrical="false"`,
    want: `score="0" symmetrical="false" first="a" then="b"`,
  },
])("rsc_order $old", ({ old, want }) => {
  expect(constraint(`<rsc_order id="o" from="a" to="b" ${old}/>`)).toBe(
    `<rsc_order id="o" ${want}/>`,
  );
});

test.each([
  {
    old: `<rsc_colocation id="c" from="a" to="b" score="-infinity" from_role="SLAVE" to_role="master" symmetrical="false"/>`,
    want: `<rsc_colocation id="c" rsc="a" with-rsc="b" score="-INFINITY" rsc-role="Unpromoted" with-rsc-role="Promoted"/>`,
  },
  {
    old: `<rsc_location id="l" rsc="a" node="n" score="1.7"/>`,
    want: `<rsc_location id="l" rsc="a" node="n" score="1"/>`,
  },
  {
    old: `<rsc_location id="l" rsc="a"><rule id="l" boolean_op="AND"/></rsc_location>`,
    want: `<rsc_location id="l" rsc="a"><rule id="l-2" boolean-op="and" score="0"><expression id="l-2-expression" attribute="#uname" operation="defined"/></rule></rsc_location>`,
  },
  {
    old: `<rsc_location id="l" rsc="a"><rule id="r" score="5"><date_expression start="2008-01-01"><duration years="1"/></date_expression></rule></rsc_location>`,
    want: `<rsc_location id="l" rsc="a"><rule id="r" score="5"><date_expression id="r-date_expression" start="2008-01-01" operation="in_range"><duration id="r-date_expression-duration" years="1"/></date_expression></rule></rsc_location>`,
  },
  {
    old: `<rsc_location id="l" rsc="a"><rule id="r" score="5"><date_expression id="d" start="2008-01-01" operation="gt"><duration years="1"/></date_expression><date_expression id="e"><date_spec id="f" hours="1"/></date_expression></rule></rsc_location>`,
    want: `<rsc_location id="l" rsc="a"><rule id="r" score="5"><date_expression id="d" start="2008-01-01" operation="gt"/><date_expression id="e" operation="date_spec"><date_spec id="f" hours="1"/></date_expression></rule></rsc_location>`,
  },
])("$old", ({ old, want }) => expect(constraint(old)).toBe(want));

describe("schema version detection", () => {
  const document = (attributes: string): XmlElement => {
    const parsed = parseXml(`<cib ${VERSION} ${attributes}><configuration/></cib>`);
    return parsed.ok ? parsed.value : makeElement("none");
  };
  const option = (root: XmlElement, name: string): string | undefined => {
    const config = child(child(root, "configuration") as XmlElement, "crm_config");
    return config === null
      ? undefined
      : readNvpairs(children(config, "cluster_property_set")[0] ?? config).get(name);
  };

  test.each([
    { attributes: `validate-with="pacemaker-1.0"`, schema: SCHEMA_NAME, reported: [] },
    { attributes: `validate-with="pacemaker-2.10"`, schema: SCHEMA_NAME, reported: [] },
    { attributes: `validate-with="pacemaker-3.0"`, schema: SCHEMA_NAME, reported: [] },
    { attributes: `validate-with="pacemaker-3.10"`, schema: SCHEMA_NAME, reported: [] },
    { attributes: `validate-with="none"`, schema: "none", reported: [] },
    {
      attributes: ``,
      schema: SCHEMA_NAME,
      reported: [`warning validate-with is not set; assuming ${SCHEMA_NAME}`],
    },
    {
      attributes: `validate-with="pacemaker-4.1"`,
      schema: "pacemaker-4.1",
      reported: [
        `error unknown schema validate-with="pacemaker-4.1"; expected a Heartbeat 2 or Pacemaker schema up to pacemaker-4.0`,
      ],
    },
    {
      attributes: `validate-with="pacemaker-2.11"`,
      schema: "pacemaker-2.11",
      reported: [
        `error unknown schema validate-with="pacemaker-2.11"; expected a Heartbeat 2 or Pacemaker schema up to pacemaker-4.0`,
      ],
    },
  ])("$attributes", ({ attributes, schema, reported }) => {
    const { root, issues } = upgradeCib(document(attributes));
    expect(attribute(root, "validate-with")).toBe(schema);
    expect(issues.map(({ severity, message }) => `${severity} ${message}`)).toEqual(reported);
    expect(loadCib(document(attributes)).ok).toBe(
      !reported.some((line) => line.startsWith("error")),
    );
  });

  test.each([
    `have_quorum="true"`,
    `validate-with="transitional-0.6"`,
    `validate-with="pacemaker-0.6"`,
  ])("%s marks a Heartbeat 2 document, whose defaults are made explicit", (attributes) => {
    const old = document(attributes);
    const config = makeElement("crm_config");
    const { root } = upgradeCib({ ...old, children: [makeElement("configuration", {}, [config])] });
    expect(option(root, "stonith-enabled")).toBe("false");
    expect(option(root, "placement-strategy")).toBe("balanced");
  });

  test("explicitly set options are kept", () => {
    const set = makeElement("cluster_property_set", { id: "c" }, [
      makeElement("attributes", {}, [
        makeElement("nvpair", { id: "1", name: "stonith_enabled", value: "true" }),
        makeElement("nvpair", { id: "2", name: "placement-strategy", value: "default" }),
      ]),
    ]);
    const { root } = upgradeCib({
      ...document(`dc_uuid="x"`),
      children: [makeElement("configuration", {}, [makeElement("crm_config", {}, [set])])],
    });
    expect([option(root, "stonith-enabled"), option(root, "placement-strategy")]).toEqual([
      "true",
      "default",
    ]);
  });
});

test.each([
  {
    text: `<cib epoch="1" num_updates="0"><configuration/></cib>`,
    want: "<cib> lacks the attribute admin_epoch",
  },
  {
    text: `<cib admin_epoch="x" epoch="1" num_updates="0"><configuration/></cib>`,
    want: `admin_epoch="x" in <cib>: expected an integer of at least 0`,
  },
  { text: `<configuration/>`, want: "the document element is <configuration>; expected <cib>" },
])("an invalid document is rejected with a reason: $want", ({ text, want }) => {
  const result = parseCib(text);
  expect(
    result.ok
      ? []
      : result.error.issues
          .filter(({ severity }) => severity === "error")
          .map(({ message }) => message),
  ).toEqual([want]);
});

const REFERENCE = new URL("../../../../../shared/reference/cib/", import.meta.url);

// Skipped without reference documents in ../shared, which are not distributed
describe.runIf(existsSync(REFERENCE))("the reference documents", () => {
  const reference = (name: string): string => readFileSync(new URL(name, REFERENCE), "utf8");

  test("reports both stray tags of the malformed document, with line and column", () => {
    const result = parseCib(reference("cib-2008-malformed.xml"));
    expect(
      result.ok
        ? []
        : result.error.issues.map(
            ({ place, message }) => `${place?.line}:${place?.column} ${message}`,
          ),
    ).toEqual([
      `90:10 expected </group> because <group id="server2"> at 89:8 is open, found </primitive>, which has no start tag`,
      `124:10 expected </group> because <group id="server3"> at 123:8 is open, found </primitive>, which has no start tag`,
    ]);
  });

  test("the 2007 document upgrades as in Pacemaker, except that spares are chosen first", () => {
    const ours = meaning(load(reference("cib-2007.xml")).cib.root);
    const theirs = meaning(load(reference("sim-initial.xml")).cib.root);
    expect(ours["crm_config"]).toEqual(
      [...(theirs["crm_config"] ?? []), "placement-strategy=balanced"].toSorted(),
    );
    const withPriority = (line: string): string =>
      line.replace(
        "|clone|do_fencing||||clone-max=5 clone-node-max=1|",
        "|clone|do_fencing||||clone-max=5 clone-node-max=1 priority=-1|",
      );
    expect({ ...ours, crm_config: [] }).toEqual({
      ...theirs,
      crm_config: [],
      resources: theirs["resources"]?.map(withPriority),
    });
    expect(ours["resources"]).toHaveLength(22);
    expect(ours["constraints"]).toHaveLength(20);
  });

  test("the later document loads, with a fence device for each of four nodes", () => {
    const { cib } = load(reference("cib-2008-fixed.xml"));
    expect(meaning(cib.root)["resources"]?.filter((line) => line.includes("stonith"))).toHaveLength(
      4,
    );
  });
});

/**
 * Reduces a configuration to its meaning, ignoring the ids of sets and pairs and any insignificant
 * order.
 */
function meaning(root: XmlElement): Record<string, string[]> {
  const configuration = child(root, "configuration") as XmlElement;
  const section = (name: string): readonly XmlElement[] =>
    child(configuration, name)?.children ?? [];
  const options = (name: string): string[] => section(name).flatMap(pairsOf).toSorted();
  const resources = (elements: readonly XmlElement[], parent: string): string[] =>
    elements
      .filter(({ name }) => ["primitive", "group", "clone"].includes(name))
      .flatMap((element) => {
        const { id = "", class: agentClass, provider, type } = element.attributes;
        const sets = ["meta_attributes", "instance_attributes"].map((name) =>
          children(element, name).flatMap(pairsOf).toSorted().join(" "),
        );
        const operations = children(element, "operations").flatMap(({ children: ops }) =>
          ops.map(({ attributes }) => sorted(attributes)),
        );
        const line = [
          parent,
          element.name,
          id,
          agentClass,
          provider,
          type,
          ...sets,
          ...operations,
        ].join("|");
        return [line, ...resources(element.children, id)];
      });
  const constraints = section("constraints").map(
    ({ name, attributes, children: rules }) =>
      `${name} ${sorted(attributes)} ${rules.map(ruleText).join()}`,
  );
  return {
    crm_config: options("crm_config"),
    rsc_defaults: options("rsc_defaults"),
    op_defaults: options("op_defaults"),
    constraints,
    resources: resources(section("resources"), ""),
  };
}

function pairsOf(set: XmlElement): string[] {
  return [...readNvpairs(set)].map(([name, value]) => `${name}=${value}`);
}

function sorted(attributes: Readonly<Record<string, string>>): string {
  return Object.entries(attributes)
    .map(([name, value]) => `${name}=${value}`)
    .toSorted()
    .join(" ");
}

function ruleText(rule: XmlElement): string {
  const { id: _, ...attributes } = rule.attributes;
  return `${rule.name}(${sorted(attributes)} ${rule.children.map(ruleText).join()})`;
}
