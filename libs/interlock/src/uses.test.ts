import { parseXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { usesOf } from "./uses.ts";

function usesText(primitive, constraints = "") {
  const configuration = parseXml(`<configuration><resources>
    <template id="base"/><primitive id="a" template="base"/><primitive id="b"/><primitive id="c"/>
    <clone id="disks"><primitive id="disk"/></clone>
    <group id="g"><primitive id="g1"/><primitive id="g2"/><primitive id="g3"/></group>
    </resources><constraints>${constraints}</constraints>
    <tags><tag id="both"><obj_ref id="a"/><obj_ref id="b"/></tag></tags></configuration>`).value;
  return usesOf(configuration, primitive).map(({ role, users, userRole, alternatives }) => {
    const unless = alternatives.length > 0 ? ` unless ${alternatives.join()}` : "";
    return `${role}: ${users.join()} ${userRole}${unless}`;
  });
}

test("all later members of a group are users", () => {
  expect(usesText("g1")).toContain("started: g2,g3 started");
});

test.each([
  ["a", 'first="a" then="g"', ["started: g1,g2,g3 started"]],
  ["a", 'first="base" then="b"', ["started: b started"]],
  ["a", 'first="b" first-action="stop" then="a"', ["started: b started"]],
  ["a", 'first="a" first-action="stop" then="b" then-action="start"', []],
  ["a", 'first="a" then="b" kind="Optional"', []],
  ["a", 'first="a" then="b" score="0"', []],
  ["a", 'first="a" then="b" symmetrical="false"', []],
  ["a", 'first="a" then="disks" then-action="promote"', ["started: disk promoted"]],
  ["a", 'first="both" then="c" require-all="false"', ["started: c started"]],
  ["disk", 'first="disks" then="c" require-all="false"', ["started: c started unless disk"]],
])("the uses of %s with the order %s", (primitive, attributes, want) => {
  expect(usesText(primitive, `<rsc_order id="o" ${attributes}/>`)).toEqual(want);
});

test.each([
  ["", ["started: b started", "started: c started"]],
  ['score="0"', ["started: b started", "started: c started"]],
  ['kind="Optional"', ["started: c started"]],
  ['sequential="false" require-all="false"', ["started: c started unless b"]],
])("the uses of the first member of a set with the attributes '%s'", (attributes, want) => {
  const order = `<rsc_order id="o">
    <resource_set id="s1" ${attributes}><resource_ref id="a"/><resource_ref id="b"/></resource_set>
    <resource_set id="s2"><resource_ref id="c"/></resource_set></rsc_order>`;
  expect(usesText("a", order)).toEqual(want);
});
