import { parseXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { constraintRows } from "./constraint-rows.ts";

test("the constraints of a member include those of its group, and no others", () => {
  const parsed = parseXml(`<cib><configuration><resources>
    <group id="g"><primitive id="web"/></group><primitive id="db"/></resources><constraints>
    <rsc_location id="a" rsc="g" node="n1" score="-5"/>
    <rsc_location id="b" rsc="web"><rule id="r" score="1"/></rsc_location>
    <rsc_location id="cli-prefer-g" rsc="g"><rule id="m" score="INFINITY" boolean-op="and">
      <expression id="x" attribute="#uname" operation="eq" value="n2"/>
      <date_expression id="y" operation="lt" end="2027-01-04"/></rule></rsc_location>
    <rsc_location id="other" rsc="db" node="n1" score="5"/>
    <rsc_colocation id="c" rsc="web" with-rsc="db" with-rsc-role="Promoted" score="INFINITY"/>
    <rsc_order id="d" first="db" first-action="promote" then="g" then-action="start"/>
    <rsc_order id="e" score="0"><resource_set id="s"><resource_ref id="db"/><resource_ref id="g"/></resource_set></rsc_order>
    <rsc_ticket id="f" rsc="g" ticket="east"/>
  </constraints></configuration></cib>`);
  if (!parsed.ok) throw new Error("invalid XML");
  expect(constraintRows(parsed.value, "web").map(({ text, settings }) => [text, settings])).toEqual(
    [
      ["g avoids n1", { score: "-5" }],
      ["web is placed by a rule", {}],
      ["g prefers n2 (INFINITY) until 2027-01-04", {}],
      ["web with db (Promoted)", { score: "INFINITY" }],
      ["promote db, then start g", { kind: "", symmetrical: "" }],
      ["sets (db, g)", { score: "0", symmetrical: "" }],
      ["g needs the ticket east", {}],
    ],
  );
});
