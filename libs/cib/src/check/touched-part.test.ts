import { expect, test } from "vitest";
import { parseCib } from "../cib.ts";
import { applyOperation } from "../operation.ts";
import { descendants } from "../xml/element.ts";
import { touchedPart } from "./touched-part.ts";

const primitive = (id: string, inner = ""): string =>
  `<primitive id="${id}" class="lsb" type="target">${inner}</primitive>`;
const order = (first: string, then: string): string =>
  `<rsc_order id="${first}-${then}" first="${first}" then="${then}"/>`;
const META = '<meta_attributes id="meta"/>';
const ALL = "mgs a b c lone pool d pdu";

const { cib } =
  parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0">
  <configuration><crm_config/><nodes/><resources>
    ${["mgs", "a", "b", "c", "lone"].map((id) => primitive(id)).join("")}
    <group id="g">${primitive("pool")}${primitive("d")}</group>
    <primitive id="pdu" class="stonith" type="fence_apc"/>
  </resources><constraints>
    ${["a", "b", "c", "g"].map((id) => order("mgs", id)).join("")}
    <rsc_colocation id="together" rsc="b" with-rsc="c" score="INFINITY"/>
  </constraints></configuration><status/></cib>`).value;

test.each([
  ["a resource", "resources", primitive("a", META), "mgs a pdu"],
  ["a colocated resource", "resources", primitive("b", META), "mgs b c pdu"],
  ["a group member", "resources", primitive("d", META), "mgs pool d pdu"],
  ["a new resource", "resources", primitive("new"), "mgs pdu new"],
  ["a new order", "constraints", order("a", "b"), "mgs a b c pool d pdu"],
  ["a fence device", "resources", `<primitive id="pdu">${META}</primitive>`, ALL],
  ["a reference", "resources", primitive("a", '<meta_attributes id-ref="x"/>'), ALL],
  ["a constraint on an unknown name", "constraints", order("a", "typo"), ALL],
  ["a default", "rsc_defaults", META, ALL],
])("the resources that are checked with %s", (_name, section, xml, want) => {
  const changed = applyOperation(cib, { kind: "modify", section, xml, allowCreate: true });
  const { after } = touchedPart({ before: cib.root, after: changed.value.root });
  const kept = [...descendants(after)].filter(({ name }) => name === "primitive");
  expect(kept.map(({ attributes }) => attributes.id).join(" ")).toBe(want);
});
