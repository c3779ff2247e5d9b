import { expect, test } from "vitest";
import { configurationOf, parseCib } from "../cib.ts";
import { pingCycles } from "./ping-cycles.ts";
import { pingWarnings } from "./ping-warnings.ts";

test.each([
  { cloneMax: 2, score: "-50", found: ["connected"] },
  { cloneMax: 2, score: "0", found: [] },
  { cloneMax: 3, score: "-50", found: [] },
  { cloneMax: 3, score: "INFINITY", found: ["connected"] },
])("$cloneMax ping instances on 3 nodes, colocated with $score", ({ cloneMax, score, found }) => {
  const { cib } = parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1"
    num_updates="0"><configuration><crm_config/>
    <nodes>${[1, 2, 3].map((n) => `<node id="n${n}" uname="n${n}"/>`).join("")}</nodes>
    <resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/>
      <clone id="pings"><meta_attributes id="m"><nvpair id="max" name="clone-max"
        value="${cloneMax}"/></meta_attributes>
        <primitive id="ping" class="ocf" provider="pacemaker" type="ping"/></clone></resources>
    <constraints><rsc_colocation id="near" rsc="pings" with-rsc="web" score="${score}"/>
      <rsc_location id="connected" rsc="web"><rule id="r" score="-INFINITY">
        <expression id="e" attribute="pingd" operation="not_defined"/></rule></rsc_location>
    </constraints></configuration><status/></cib>`).value;
  expect(pingCycles(configurationOf(cib.root)).map(({ location }) => location)).toEqual(found);
});

test("a ping resource that is not cloned is part of a cycle too", () => {
  const { cib } = parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1"
    num_updates="0"><configuration><crm_config/><nodes/>
    <resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/>
      <primitive id="ping" class="ocf" provider="pacemaker" type="ping"/></resources>
    <constraints><rsc_colocation id="apart" rsc="ping" with-rsc="web" score="-INFINITY"/>
      <rsc_location id="connected" rsc="web"><rule id="r" score="-INFINITY">
        <expression id="e" attribute="pingd" operation="not_defined"/></rule></rsc_location>
    </constraints></configuration><status/></cib>`).value;
  expect(pingCycles(configurationOf(cib.root))).toMatchObject([{ constraint: "apart" }]);
});

test.each([
  { later: "before", found: ["connected"] },
  { later: "ping", found: ["connected"] },
  { later: "g", found: ["connected"] },
  { later: "after", found: [] },
])("a group with a ping resource, whose $later is ordered after db", ({ later, found }) => {
  const dummy = (id) => `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`;
  const { cib } = parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1"
    num_updates="0"><configuration><crm_config/><nodes/>
    <resources>${dummy("db")}<group id="g">${dummy("before")}
      <primitive id="ping" class="ocf" provider="pacemaker" type="ping"/>
      ${dummy("after")}</group></resources>
    <constraints><rsc_order id="o" first="db" then="${later}"/>
      <rsc_location id="connected" rsc="db"><rule id="r" score="-INFINITY">
        <expression id="e" attribute="pingd" operation="not_defined"/></rule></rsc_location>
    </constraints></configuration><status/></cib>`).value;
  expect(pingCycles(configurationOf(cib.root)).map(({ location }) => location)).toEqual(found);
  expect(pingWarnings(cib)).toHaveLength(found.length);
});

test.each([
  { target: 'rsc="pings"', score: 'score="-INFINITY"', order: false, found: [null] },
  { target: 'rsc-pattern=".*"', score: 'score="-50"', order: false, found: [null] },
  { target: 'rsc-pattern=".*"', score: 'score-attribute="pingd"', order: false, found: [] },
  { target: 'rsc-pattern="!^pings$"', score: 'score="-INFINITY"', order: false, found: [] },
  { target: 'rsc-pattern="^w"', score: 'score="-INFINITY"', order: true, found: ["o"] },
])("a rule with $target and $score", ({ target, score, order, found }) => {
  const { cib } = parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1"
    num_updates="0"><configuration><crm_config/><nodes/>
    <resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/>
      <clone id="pings"><primitive id="ping" class="ocf" provider="pacemaker" type="ping"/></clone>
    </resources>
    <constraints>${order ? '<rsc_order id="o" first="web" then="pings"/>' : ""}
      <rsc_location id="connected" ${target}><rule id="r" ${score}>
        <expression id="e" attribute="pingd" operation="defined"/></rule></rsc_location>
    </constraints></configuration><status/></cib>`).value;
  expect(pingCycles(configurationOf(cib.root)).map(({ constraint }) => constraint)).toEqual(found);
});
