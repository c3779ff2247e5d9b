import { expect, test } from "vitest";
import { parseCib } from "../cib.ts";
import { promotionWarnings } from "./promotion-warnings.ts";

interface Given {
  /** The clone's meta attributes, as `NAME=VALUE ...`. */
  readonly meta?: string;
  readonly operation?: string;
  readonly constraint?: string;
  readonly defaults?: string;
}

function pairs(prefix: string, text: string): string {
  const all = text.split(" ").filter((pair) => pair !== "");
  const made = all.map((pair, at) => {
    const [name, value] = pair.split("=");
    return `<nvpair id="${prefix}${at}" name="${name}" value="${value}"/>`;
  });
  return `<meta_attributes id="${prefix}">${made.join("")}</meta_attributes>`;
}

/** Returns the warnings for a CIB with the clone `store-clone` of `store` on line 3. */
function warningsOf({
  meta = "",
  operation = "",
  constraint = "",
  defaults = "",
}: Given): string[] {
  const parsed =
    parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
    <configuration><crm_config/><nodes/><resources>
    <clone id="store-clone">${pairs("m", meta)}
      <primitive id="store" class="ocf" provider="linbit" type="drbd">
        <operations>${operation}</operations></primitive></clone>
    <primitive id="web" class="ocf" provider="heartbeat" type="apache"/></resources>
    <constraints>${constraint}</constraints>
    <rsc_defaults>${pairs("d", defaults)}</rsc_defaults></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  return promotionWarnings(parsed.value.cib.root).map(
    ({ place, message }) => `${place?.line}: ${message.split(". No instance")[0]}`,
  );
}

const TIED = "requires a promoted instance";

test.each<Given & { readonly name: string; readonly want: string | null }>([
  { name: "a plain clone", want: null },
  {
    name: "colocation with the promoted instance",
    constraint: `<rsc_colocation id="c" rsc="web" with-rsc="store-clone" with-rsc-role="Master"/>`,
    want: `constraint c ${TIED}`,
  },
  {
    name: "colocation with any instance",
    constraint: `<rsc_colocation id="c" rsc="web" with-rsc="store-clone" with-rsc-role="Started"/>`,
    want: null,
  },
  {
    name: "order after promoting the inner primitive",
    constraint: `<rsc_order id="o" first="store" first-action="promote" then="web"/>`,
    want: `constraint o ${TIED}`,
  },
  {
    name: "location of the promoted instance",
    constraint: `<rsc_location id="l" rsc="store-clone"><rule id="r" role="Promoted" score="5">
      <expression id="e" attribute="#uname" operation="eq" value="n1"/></rule></rsc_location>`,
    want: `constraint l ${TIED}`,
  },
  {
    name: "a set that promotes",
    constraint: `<rsc_order id="o"><resource_set id="s1" action="promote">
      <resource_ref id="store-clone"/></resource_set><resource_set id="s2" action="start">
      <resource_ref id="web"/></resource_set></rsc_order>`,
    want: `constraint o ${TIED}`,
  },
  {
    name: "promoted-max is set",
    meta: "promoted-max=1",
    want: "its promoted-max is for promotable clones only",
  },
  {
    name: "a monitor for the promoted role",
    operation: `<op id="m1" name="monitor" interval="10s" role="Master"/>`,
    want: "operation m1 is for its promoted instance",
  },
  { name: "the clone is promotable", meta: "master-max=1 promotable=yes", want: null },
  {
    name: "rsc_defaults makes all clones promotable",
    meta: "master-max=1",
    defaults: "promotable=true",
    want: null,
  },
])("$name", ({ want, ...given }) => {
  const expected = want === null ? [] : [`3: store-clone is not promotable, but ${want}`];
  expect(warningsOf(given)).toEqual(expected);
});
