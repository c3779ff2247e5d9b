import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { budgetOf } from "./configured-budget.ts";

const SETTINGS = { deadTimeMs: 600, beatIntervalMs: 100, electionMs: 2_000 };

const pairs = (id: string, words: string): string =>
  words
    .split(" ")
    .map((word) => word.split("="))
    .map(([name, value], at) => `<nvpair id="${id}${at}" name="${name}" value="${value}"/>`)
    .join("");

const ping = (words: string): string =>
  `<clone id="pings"><primitive id="ping" class="ocf" provider="pacemaker" type="ping">
    <instance_attributes id="p">${pairs("p", words)}</instance_attributes></primitive></clone>`;

/** `web` needs the attribute `net` to be at least 200. `attributes` are those of the node a. */
function starts(resources: string, attributes?: string): readonly string[] {
  const status =
    attributes === undefined
      ? ""
      : `<node_state id="a" uname="a"><transient_attributes id="a"><instance_attributes id="t">
          ${pairs("t", attributes)}</instance_attributes></transient_attributes></node_state>`;
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o">${pairs("o", "stonith-enabled=false")}
    </cluster_property_set></crm_config>
    <nodes><node id="a" uname="a"/><node id="b" uname="b"/></nodes>
    <resources><primitive id="web" class="ocf" provider="t" type="Dummy"/>${resources}</resources>
    <constraints><rsc_location id="l" rsc="web"><rule id="r" score="-INFINITY" boolean-op="or">
      <expression id="e1" attribute="net" operation="not_defined"/>
      <expression id="e2" attribute="net" operation="lt" value="200" type="number"/>
    </rule></rsc_location></constraints></configuration><status>${status}</status></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return budgetOf(parsed.value.cib, SETTINGS, 0).groups[0]!.starts.map(({ resource }) => resource);
}

const PING = ping("name=net multiplier=100 host_list=gw1&#32;gw2");

test("a rule sees the attributes that agents have set", () => {
  expect(starts("", "net=200")).toEqual(["web"]);
});

test("failures and a node's shutdown do not count", () => {
  expect(starts("", "net=200 shutdown=1 standby=on fail-count-web=INFINITY")).toEqual(["web"]);
});

test("a ping resource that has not run yet is assumed to reach its hosts", () => {
  expect(starts(PING)).toEqual(["web"]);
});

test.each([
  { name: "no node reaches the hosts", resources: PING, attributes: "net=0" },
  { name: "the ping resource sets another attribute", resources: ping("host_list=gw") },
  { name: "the rule needs more hosts", resources: ping("name=net multiplier=100 host_list=gw") },
])("the resource would not start if $name", ({ resources, attributes }) => {
  expect(starts(resources, attributes)).toEqual([]);
});
