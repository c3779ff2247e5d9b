/** Tests which change is suggested for each obstacle, and the CIB edits behind the suggestions. */
import { type Cib, parseCib, serializeCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { withoutFailures } from "./cib-edits.ts";
import { type ResourceExplanation, explainResource } from "./explain-resource.ts";
import { relationsOf } from "./related-resources.ts";

const NOW_MS = Date.UTC(2026, 0, 1);
const primitive = (id: string, meta = ""): string =>
  `<primitive id="${id}" class="ocf" provider="test" type="Dummy">${metaSet(id, meta)}</primitive>`;
const metaSet = (id: string, text: string): string =>
  text === "" ? "" : `<meta_attributes id="${id}-m">${pair(`${id}-m`, text)}</meta_attributes>`;
const pair = (prefix: string, text: string): string =>
  text
    .split(" ")
    .filter((item) => item !== "")
    .map(
      (item, at) =>
        `<nvpair id="${prefix}${at}" name="${item.split("=")[0]}" value="${item.split("=")[1]}"/>`,
    )
    .join("");
const UP = 'in_ccm="true" crmd="online" join="member" expected="member"';
const DOWN = 'in_ccm="false" crmd="offline" join="down" expected="down"';

/** Builds the state of a node on which the resource was started. */
function running(node: string, resource: string): string {
  const entry = `<lrm_rsc_op id="${resource}_last_0" operation="start" operation_key="${resource}_start_0" interval="0" call-id="2" rc-code="0" op-status="0" transition-key="1:1:0:x"/>`;
  return `<node_state id="${node}" uname="${node}" ${UP}><lrm id="${node}"><lrm_resources><lrm_resource id="${resource}" class="ocf" provider="test" type="Dummy">${entry}</lrm_resource></lrm_resources></lrm></node_state>`;
}

interface Parts {
  readonly resources: string;
  readonly options?: string;
  readonly constraints?: string;
  readonly n1?: string;
  readonly n2?: string;
  readonly states?: string;
  readonly defaults?: string;
  readonly tags?: string;
}

/**
 * Builds a CIB with nodes n1 and n2. By default both are online and idle; `states` overrides that.
 */
function document({
  resources,
  options = "stonith-enabled=false",
  constraints = "",
  n1 = "",
  n2 = "",
  states,
  defaults = "",
  tags = "",
}: Parts): Cib {
  const state = (node: string): string => `<node_state id="${node}" uname="${node}" ${UP}/>`;
  const loaded =
    parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options">${pair("o", options)}</cluster_property_set></crm_config>
    <nodes><node id="n1" uname="n1">${n1}</node><node id="n2" uname="n2">${n2}</node></nodes><resources>${resources}</resources><constraints>${constraints}</constraints>
    <rsc_defaults>${metaSet("rsc", defaults)}</rsc_defaults><tags>${tags}</tags></configuration><status>${states ?? state("n1") + state("n2")}</status></cib>`);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error.issues));
  return loaded.value.cib;
}

function ask(parts: Parts, resource: string, node: string | null): ResourceExplanation {
  const explained = explainResource(document(parts), NOW_MS, { resource, node });
  if (!explained.ok) throw new Error(explained.error);
  return explained.value;
}

const attributes = (node: string, text: string): string =>
  `<instance_attributes id="${node}-a">${pair(`${node}-a`, text)}</instance_attributes>`;

test.each<{
  readonly name: string;
  readonly given: Parts;
  readonly node?: string;
  readonly resource?: string;
  readonly want: string;
}>([
  {
    name: "disabled",
    given: { resources: primitive("a", "target-role=Stopped") },
    want: "Enable a (its target-role is Stopped)",
  },
  {
    name: "its group is disabled",
    given: {
      resources: `<group id="g">${metaSet("g", "target-role=Stopped")}${primitive("a")}</group>`,
    },
    want: "Enable g (its target-role is Stopped)",
  },
  {
    name: "disabled for all",
    given: { resources: primitive("a"), defaults: "target-role=Stopped" },
    want: "Enable a (rsc_defaults set target-role to Stopped)",
  },
  {
    name: "not managed",
    given: { resources: primitive("a", "is-managed=false") },
    want: "Make a managed again (its is-managed is false)",
  },
  {
    name: "in maintenance",
    given: { resources: primitive("a", "maintenance=true") },
    want: "Take a out of maintenance",
  },
  {
    name: "cluster in maintenance",
    given: { resources: primitive("a"), options: "stonith-enabled=false maintenance-mode=true" },
    want: "Take the cluster out of maintenance (option maintenance-mode)",
  },
  {
    name: "everything stopped",
    given: { resources: primitive("a"), options: "stonith-enabled=false stop-all-resources=true" },
    want: "Allow resources to run again (option stop-all-resources)",
  },
  {
    name: "no fence device",
    given: { resources: primitive("a"), options: "stonith-enabled=true" },
    want: "Configure a fence device: while fencing is enabled, no resource starts without one",
  },
  {
    name: "it avoids a tag of the node",
    given: {
      resources: primitive("a", "quorate-prefer-tag=hdd:-INFINITY"),
      tags: `<tag id="hdd"><obj_ref id="n1"/></tag>`,
    },
    node: "n1",
    want: "Remove the tag preference of a (its quorate-prefer-tag is hdd:-INFINITY)",
  },
  {
    name: "its node is in standby",
    given: { resources: primitive("a"), n1: attributes("n1", "standby=on") },
    node: "n1",
    want: "Take n1 out of standby",
  },
  {
    name: "its node is in maintenance",
    given: { resources: primitive("a"), n1: attributes("n1", "maintenance=true") },
    node: "n1",
    want: "Take n1 out of maintenance",
  },
  {
    name: "its node is off",
    given: {
      resources: primitive("a"),
      states: `<node_state id="n1" uname="n1" ${DOWN}/><node_state id="n2" uname="n2" ${UP}/>`,
    },
    node: "n1",
    want: "Start the cluster services on n1",
  },
  {
    name: "its node is unhealthy",
    given: {
      resources: primitive("a"),
      options: "stonith-enabled=false node-health-strategy=only-green",
      n1: attributes("n1", "#health_disk=red"),
    },
    node: "n1",
    want: "Fix the problem that makes the health of n1 red",
  },
  {
    name: "a location keeps it away",
    given: {
      resources: primitive("a"),
      constraints: '<rsc_location id="l" rsc="a" node="n1" score="-INFINITY"/>',
    },
    node: "n1",
    want: "Remove location constraint l (a on n1, score -INFINITY)",
  },
  {
    name: "its colocation primary is banned",
    given: {
      resources: primitive("a") + primitive("b"),
      constraints:
        '<rsc_colocation id="c" rsc="a" with-rsc="b" score="INFINITY"/><rsc_location id="l" rsc="b" node="n1" score="-INFINITY"/>',
    },
    node: "n1",
    want: "Remove location constraint l (b on n1, score -INFINITY)",
  },
  {
    name: "the resource it is ordered after is disabled",
    given: {
      resources: primitive("a") + primitive("b", "target-role=Stopped"),
      constraints: '<rsc_order id="o" first="b" then="a"/>',
    },
    want: "Enable b (its target-role is Stopped)",
  },
  {
    name: "opt-in",
    given: { resources: primitive("a"), options: "stonith-enabled=false symmetric-cluster=false" },
    node: "n1",
    want: "Pin a to n1 (adds an INFINITY location constraint that stays until cleared)",
  },
  {
    name: "a weak preference",
    given: {
      resources: primitive("a"),
      constraints:
        '<rsc_location id="l" rsc="a" node="n1" score="5"/><rsc_location id="m" rsc="a" node="n2" score="9"/>',
    },
    node: "n1",
    want: "Raise the score of location constraint l from 5 to 10",
  },
  {
    name: "infinite stickiness",
    node: "n1",
    want: "Set the resource-stickiness of a to 0 (it is INFINITY)",
    given: {
      resources: primitive("a", "resource-stickiness=INFINITY"),
      constraints: '<rsc_location id="l" rsc="a" node="n1" score="9"/>',
      states: `<node_state id="n1" uname="n1" ${UP}/>${running("n2", "a")}`,
    },
  },
  {
    name: "it was moved away, and would stay there",
    node: "n1",
    want: "Pin a to n1 (adds an INFINITY location constraint that stays until cleared)",
    given: {
      resources: primitive("a", "resource-stickiness=5"),
      constraints: '<rsc_location id="cli-prefer-a" rsc="a" node="n2" score="INFINITY"/>',
      states: `<node_state id="n1" uname="n1" ${UP}/>${running("n2", "a")}`,
    },
  },
  {
    name: "disabled by its template",
    want: "Enable a (its template or a rule sets target-role to Stopped)",
    given: {
      resources: `<template id="t" class="ocf" provider="test" type="Dummy">${metaSet("t", "target-role=Stopped")}</template><primitive id="a" template="t"/>`,
    },
  },
  {
    name: "a clone with clone-max=0",
    resource: "k",
    given: { resources: `<clone id="k">${metaSet("k", "clone-max=0")}${primitive("a")}</clone>` },
    want: "Allow k one more instance (its clone-max is 0)",
  },
  {
    name: "a template needs a ticket",
    given: {
      resources:
        '<template id="t" class="ocf" provider="test" type="Dummy"/><primitive id="a" template="t"/>',
      constraints: '<rsc_ticket id="c" rsc="t" ticket="paris"/>',
    },
    want: "Grant ticket paris to this site",
  },
  {
    name: "its ticket is in standby",
    want: "Take ticket paris out of standby",
    given: {
      resources: primitive("a"),
      constraints: '<rsc_ticket id="c" rsc="a" ticket="paris"/>',
      states: `<node_state id="n1" uname="n1" ${UP}/><tickets><ticket_state id="paris" granted="true" standby="true"/></tickets>`,
    },
  },
  {
    name: "a clone has no instance there",
    given: {
      resources: `<clone id="k">${primitive("a")}</clone>`,
      constraints: '<rsc_location id="l" rsc="k" node="n2" score="-INFINITY"/>',
    },
    node: "n2",
    resource: "k",
    want: "Remove location constraint l (k on n2, score -INFINITY)",
  },
])("$name", ({ given, node = null, resource = "a", want }) => {
  const { answer, change } = ask(given, resource, node);
  expect(answer).toBe("no");
  expect(change?.found[0]?.text).toBe(want);
});

const promotion =
  '<rsc_colocation id="c" rsc="a" with-rsc="k" with-rsc-role="Promoted" score="INFINITY"/><rsc_order id="o" first="k" first-action="promote" then="a" then-action="start"/>';

test("reports a clone that lacks promotable=true, and does not suggest removing a constraint", () => {
  const { obstacles, change } = ask(
    {
      resources: `<clone id="k">${primitive("data")}</clone>${primitive("a")}`,
      constraints: promotion,
      states: running("n1", "data") + running("n2", "data"),
    },
    "a",
    null,
  );
  expect(obstacles).toStrictEqual([
    "a needs a promoted instance of k, and there is none: k does not have the meta attribute promotable=true",
  ]);
  expect(change?.found.map(({ command }) => command)).toStrictEqual([
    "quorate resource set-meta k promotable true",
  ]);
});

test("never suggests removing a constraint that ties a resource to its data", () => {
  const constraints =
    '<rsc_colocation id="c" rsc="a" with-rsc="b" score="INFINITY"/><rsc_order id="o" first="b" then="a"/><rsc_location id="l" rsc="b" node="n1" score="-INFINITY"/>';
  const { change } = ask({ resources: primitive("a") + primitive("b"), constraints }, "a", "n1");
  expect(change?.found.map(({ text }) => text)).toStrictEqual([
    "Remove location constraint l (b on n1, score -INFINITY)",
  ]);
});

test("never suggests promoting a replica that DRBD has marked as out of date", () => {
  const fence =
    '<rsc_location id="drbd-fence-by-handler-r0-k" rsc="k"><rule id="r" role="Promoted" score="-INFINITY"><expression id="e" attribute="#uname" operation="ne" value="n2"/></rule></rsc_location>';
  const scored = `<node_state id="n1" uname="n1" ${UP}><transient_attributes id="n1">${attributes("t", "master-data=10000")}</transient_attributes></node_state><node_state id="n2" uname="n2" ${DOWN}/>`;
  const resources = `<clone id="k">${metaSet("k", "promotable=true")}${primitive("data")}</clone>${primitive("a")}`;
  const { answer, change } = ask(
    { resources, constraints: promotion + fence, states: scored },
    "a",
    "n1",
  );
  expect(answer).toBe("no");
  expect(change?.found).toMatchObject([
    {
      text: "Let DRBD resynchronise the outdated replica; DRBD then removes drbd-fence-by-handler-r0-k itself",
      command: null,
    },
  ]);
});

test("reports a CIB without nodes as such, not as an opt-in cluster", () => {
  const cib = parseCib(
    '<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources><primitive id="a" class="ocf" provider="test" type="Dummy"/></resources><constraints/></configuration><status/></cib>',
  );
  const explained = cib.ok && explainResource(cib.value.cib, NOW_MS, { resource: "a", node: null });
  expect(explained && explained.ok && explained.value.obstacles.at(-1)).toMatch(
    /^There is no node for a: the CIB has none yet/,
  );
});

test("lists the other resources that a change would move", () => {
  const { change } = ask(
    {
      resources: primitive("a") + primitive("b"),
      constraints:
        '<rsc_colocation id="c" rsc="b" with-rsc="a" score="INFINITY"/><rsc_location id="l" rsc="a" node="n2" score="-5"/>',
    },
    "a",
    "n2",
  );
  expect(change?.found[0]).toMatchObject({
    text: "Raise the score of location constraint l from -5 to 1",
    alsoMoves: [{ resource: "b", from: "n1", to: "n2" }],
  });
});

test("suggests a minimal combination of changes if no single change helps", () => {
  const { change } = ask(
    { resources: primitive("a", "target-role=Stopped is-managed=false") },
    "a",
    null,
  );
  expect(change?.found).toStrictEqual([]);
  expect(change?.together.map(({ command }) => command)).toStrictEqual([
    "quorate resource enable a",
    "quorate resource set-meta a is-managed true",
  ]);
});

test("suggests removing infinite stickiness together with a move", () => {
  const { change } = ask(
    {
      resources: primitive("a", "resource-stickiness=INFINITY"),
      states: `<node_state id="n1" uname="n1" ${UP}/>${running("n2", "a")}`,
    },
    "a",
    "n1",
  );
  expect(change?.together.map(({ command }) => command)).toStrictEqual([
    "quorate resource set-meta a resource-stickiness 0",
    "quorate resource move a n1 --keep",
  ]);
});

test("names the term that excludes a node with a negative score", () => {
  const { obstacles } = ask(
    {
      resources: primitive("b") + primitive("a"),
      constraints:
        '<rsc_colocation id="c" rsc="a" with-rsc="b" score="-50"/><rsc_location id="l" rsc="b" node="n1" score="1"/>',
    },
    "a",
    "n1",
  );
  expect(obstacles).toStrictEqual([
    "a cannot use n1: its score is -50 (must not run with b, which is assigned to n1)",
  ]);
});

test("the search is bounded and can be disabled", () => {
  const given = document({
    resources: primitive("a"),
    constraints: Array.from(
      { length: 9 },
      (_, at) => `<rsc_location id="l${at}" rsc="a" node="n1" score="-INFINITY"/>`,
    ).join(""),
  });
  const tried = (trialsMax: number): unknown => {
    const explained = explainResource(given, NOW_MS, { resource: "a", node: "n1", trialsMax });
    return explained.ok && explained.value.change;
  };
  expect(tried(4)).toStrictEqual({ found: [], together: [], tried: 4, more: true });
  expect(tried(0)).toBeNull();
});

test("the same question gives a byte-identical answer", () => {
  const given: Parts = {
    resources: primitive("a") + primitive("b"),
    constraints: '<rsc_colocation id="c" rsc="a" with-rsc="b" score="-INFINITY"/>',
  };
  expect(JSON.stringify(ask(given, "a", "n1"))).toBe(JSON.stringify(ask(given, "a", "n1")));
});

test.each([
  ["nope", null, "the CIB has no resource nope"],
  ["a", "n9", "the CIB has no node n9; did you mean n1 or n2?"],
])("%s on %s", (resource, node, want) =>
  expect(
    explainResource(document({ resources: primitive("a") }), NOW_MS, { resource, node }),
  ).toStrictEqual({ ok: false, error: want }),
);

test("finds a resource's parents, linked resources and their distances", () => {
  const cib = document({
    resources: `<group id="g">${primitive("a")}${primitive("b")}</group>${primitive("c")}${primitive("d")}${primitive("e")}`,
    constraints:
      '<rsc_order id="o2" first="d" then="c"/><rsc_colocation id="o1" rsc="c" with-rsc="g" score="1"/><rsc_location id="l" rsc="e" node="n1" score="1"/>',
  });
  const relations = relationsOf(cib, "a:0");
  expect(relations).toMatchObject({
    id: "a",
    kind: "primitive",
    chain: ["a", "g"],
    primitives: ["a"],
    tied: [
      { id: "c", distance: 1 },
      { id: "d", distance: 2 },
    ],
  });
  expect(relations?.constraints.map(({ id, distance }) => [id, distance])).toStrictEqual([
    ["o1", 0],
    ["o2", 1],
  ]);
});

test("a cleanup removes failures and keeps the rest of the history", () => {
  const history = (id: string): string =>
    `<lrm_resource id="${id}" class="ocf" provider="test" type="Dummy"><lrm_rsc_op id="${id}_last_0" operation="start" operation_key="${id}_start_0" interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:x"/><lrm_rsc_op id="${id}_last_failure_0" operation="monitor" operation_key="${id}_monitor_9" interval="9" call-id="2" rc-code="7" op-status="0" transition-key="1:1:0:x"/></lrm_resource>`;
  const cib = document({
    resources: primitive("a") + primitive("ab"),
    states: `<node_state id="n1" uname="n1" ${UP}><transient_attributes id="n1"><instance_attributes id="t"><nvpair id="t1" name="fail-count-a#monitor_9" value="1"/><nvpair id="t2" name="fail-count-ab#monitor_9" value="1"/></instance_attributes></transient_attributes><lrm id="n1"><lrm_resources>${history("a")}${history("ab")}</lrm_resources></lrm></node_state>`,
  });
  const xml = serializeCib(withoutFailures("a", "n1")(cib));
  expect([
    xml.includes("a_last_0"),
    xml.includes(`"a_last_failure_0`),
    xml.includes("fail-count-a#"),
    xml.includes("ab_last_failure_0"),
    xml.includes("fail-count-ab#"),
  ]).toStrictEqual([true, false, false, true, true]);
});
