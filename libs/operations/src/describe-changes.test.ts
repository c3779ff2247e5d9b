import { parseXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { changesBetween } from "./describe-changes.ts";

const WEB = `<primitive id="web" class="ocf" provider="heartbeat" type="apache"/>`;

function cib(resources: string, properties = "") {
  return parseXml(`<cib><configuration><crm_config>${properties}</crm_config><nodes/>
    <resources>${resources}</resources><constraints/></configuration><status/></cib>`).value;
}

test("reports a primitive moved into a clone as moved, not removed", () => {
  expect(changesBetween(cib(WEB), cib(`<clone id="c">${WEB}</clone>`))).toEqual([
    "clone c: added",
    "primitive web: now in clone c",
  ]);
});

test("treats an option set by a rule as distinct from the unconditional option", () => {
  const always = `<cluster_property_set id="a">
    <nvpair id="a1" name="stonith-enabled" value="true"/></cluster_property_set>`;
  const byRule = `<cluster_property_set id="b">
    <rule id="r" score="INFINITY"><date_expression id="e" operation="date_spec">
      <date_spec id="s" years="2014"/></date_expression></rule>
    <nvpair id="b1" name="stonith-enabled" value="false"/></cluster_property_set>`;
  expect(changesBetween(cib("", always), cib("", always + byRule))).toEqual([
    `option stonith-enabled (by its rule): not set becomes "false"`,
  ]);
});

test("lists a new group member by id, without its contents", () => {
  const vip = `<primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
    <operations><op id="o" name="start" interval="0" timeout="20s"/></operations></primitive>`;
  const site = (members: string) => cib(`<group id="site">${members}</group>`);
  expect(changesBetween(site(WEB), site(WEB + vip))).toEqual(["group site: vip"]);
});
