import { describe, expect, test } from "vitest";
import { emptyCib, parseCib, serializeCib } from "../cib.ts";
import { applyLoggedOperation, applyOperation, inStoredSchema } from "../operation.ts";
import { effectiveMeta } from "../options/effective-meta.ts";
import { clusterValue } from "../options/read-option.ts";
import type { Cib, CibOperation } from "../types.ts";

const RULE = `<rule id="r" score="0"><date_expression id="e" operation="gt" start="2030-01-01"/></rule>`;

function pairs(id: string, values: string): string {
  return values
    .split(" ")
    .map((pair) => pair.split("="))
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join("");
}

function meta(id: string, values: string, rule = ""): string {
  return `<meta_attributes id="${id}">${rule}${pairs(id, values)}</meta_attributes>`;
}

function clone(id: string, sets: string): string {
  return `<clone id="${id}">${sets}<primitive id="${id}-p" class="ocf" provider="p" type="T"/></clone>`;
}

function document({ schema = "4.0", options = "", resources = "", defaults = "" }): string {
  return `<cib validate-with="pacemaker-${schema}" admin_epoch="0" epoch="5" num_updates="0">
    <configuration><crm_config>${options}</crm_config><nodes/><resources>${resources}</resources>
    <constraints/><rsc_defaults>${defaults}</rsc_defaults></configuration></cib>`;
}

function load(text: string): Cib {
  const loaded = parseCib(text);
  if (!loaded.ok) throw new Error(loaded.error.issues.map(({ message }) => message).join("; "));
  return loaded.value.cib;
}

describe("defaults of Pacemaker 3", () => {
  test("concurrent-fencing is true only for its schema, and only if it is not set", () => {
    const set = pairs("o", "concurrent-fencing=false");
    const options = `<cluster_property_set id="o">${set}</cluster_property_set>`;
    const values = [{}, { schema: "3.10" }, { options }].map((parts) =>
      clusterValue(load(document(parts)), "concurrent-fencing"),
    );
    expect(values).toEqual([true, false, false]);
  });

  const two = meta("m", "clone-node-max=2");
  test.each([
    { name: "two instances per node", sets: two, want: "true" },
    { name: "an older schema", sets: two, schema: "3.10", want: null },
    { name: "one instance per node", sets: meta("m", "clone-node-max=1"), want: null },
    { name: "a limit in rsc_defaults", sets: "", defaults: two, want: "true" },
    { name: "an overridden limit", sets: meta("n", "clone-node-max=1"), defaults: two, want: null },
    { name: "a set value", sets: two, defaults: meta("d", "globally-unique=0"), want: "0" },
  ])("globally-unique with $name", ({ sets, want, ...parts }) => {
    const cib = load(document({ ...parts, resources: clone("c", sets) }));
    expect(effectiveMeta(cib, "c", "globally-unique")).toBe(want);
  });

  test("a set that two clones share is not changed", () => {
    const other = `<meta_attributes id-ref="m"/>${meta("n", "clone-node-max=1")}`;
    const text = serializeCib(load(document({ resources: clone("c", two) + clone("d", other) })));
    expect(text.match(/id="[^"]*globally-unique"/g)).toEqual([
      'id="c-meta_attributes-globally-unique"',
    ]);
  });

  test("a clone whose uniqueness depends on a rule is refused", () => {
    const resources = clone("c", meta("m", "clone-node-max=2", RULE));
    expect(() => load(document({ resources }))).toThrow("depends on a rule; set globally-unique");
  });

  test("a negative migration-threshold is INFINITY", () => {
    const cib = load(document({ resources: clone("c", meta("m", "migration-threshold=-1")) }));
    expect(effectiveMeta(cib, "c", "migration-threshold")).toBe("INFINITY");
  });
});

test("the log takes a document of Pacemaker 3 only after its conversion", () => {
  const operation: CibOperation = {
    kind: "replace",
    section: "all",
    xml: document({}),
    force: false,
  };
  for (const xml of [operation.xml, operation.xml.replace("4.0", "4&#46;0")])
    expect(applyLoggedOperation(emptyCib(), { ...operation, xml })).toMatchObject({
      error: { code: "QUORATE_CIB_INVALID" },
    });
  const converted = inStoredSchema(operation);
  const logged = converted.ok ? applyLoggedOperation(emptyCib(), converted.value) : converted;
  const direct = applyOperation(emptyCib(), operation);
  if (!logged.ok || !direct.ok) throw new Error("the document was rejected");
  expect(serializeCib(logged.value)).toBe(serializeCib(direct.value));
  expect(serializeCib(logged.value)).toMatch(/pacemaker-3\.9.*concurrent-fencing/s);
});
