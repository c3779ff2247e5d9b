import { expect, test } from "vitest";
import { parseXml } from "../xml/parse-xml.ts";
import { orderCycle } from "./order-cycle.ts";

const order = (first: string, next: string, more = ""): string =>
  `<rsc_order id="${first}-${next}" first="${first}" then="${next}" ${more}/>`;
const set = (more: string): string =>
  `<rsc_order id="set"><resource_set ${more}><resource_ref id="b"/><resource_ref id="a"/></resource_set></rsc_order>`;

test.each([
  ["against a group", order("b", "a") + order("g", "c") + order("d", "g"), "b-a"],
  ["along a group", order("a", "b"), null],
  ["between the members of a group", order("a", "c") + order("c", "b"), null],
  ["through a group", order("g", "c") + order("c", "b"), "g-c c-b"],
  ["through a tag", order("t", "d") + order("d", "c"), "t-d d-c"],
  ["against an unordered group", order("y", "x"), null],
  [
    "between a start and a promotion",
    order("c", "d") + order("d", "c", 'then-action="promote"'),
    null,
  ],
  ["of the stops, as the group has them", order("b", "a", 'first-action="stop"'), null],
  ["of the stops, against the group", order("a", "b", 'first-action="stop"'), "a-b"],
  ["in a set", set(""), "set"],
  ["in a parallel set", set('sequential="false"'), null],
])("an order %s", (_, constraints, want) => {
  const parsed = parseXml(`<cib><configuration><resources>
    <group id="g"><primitive id="a"/><primitive id="b"/></group><clone id="c"/><primitive id="d"/>
    <group id="u"><meta_attributes><nvpair name="ordered" value="false"/></meta_attributes>
      <primitive id="x"/><primitive id="y"/></group></resources>
    <constraints>${constraints}</constraints><tags><tag id="t"><obj_ref id="c"/></tag></tags>
    </configuration></cib>`);
  if (!parsed.ok) throw new Error("the document is well-formed");
  const ids = orderCycle(parsed.value)?.constraints.map(({ attributes }) => attributes["id"]);
  expect(ids?.join(" ") ?? null).toBe(want);
});
