/** One small case for each rule in which Pacemaker 3 differs from 2.1.5. */
import { parseCib } from "@quorate/cib";
import { describe, expect, test } from "vitest";
import { compareWithPacemaker } from "../conformance/compare-with-pacemaker.ts";
import { oracleIsInstalled } from "../conformance/crm-simulate-oracle.ts";
import { NOW } from "../conformance/generator-state.ts";
import {
  clone,
  colocation,
  group,
  location,
  order,
  primitive,
  sketchCib,
} from "../conformance/sketch-cib.ts";
import type { Sketch } from "../conformance/sketch-cib.ts";
import { schedule } from "./schedule.ts";
import type { Decision } from "./types.ts";

interface Case extends Sketch {
  readonly name: string;
  /** A change to the XML, for what a sketch cannot express. */
  readonly edit?: readonly [from: string | RegExp, to: string];
  /** The summary lines, as `task resource node`. The node of a stop is the one that it leaves. */
  readonly want: string;
}

const STICKY = "resource-stickiness=INFINITY migration-threshold=1";
const [A, B, C, D] = [primitive("a"), primitive("b"), primitive("c"), primitive("d")];
const PROMOTABLE = "promotable=true";
const JOINING = 'in_ccm="true" crmd="online" join="pending" expected="down"';

const STAYS: Case = {
  name: "a better node gets a new instance, and the running one stays",
  resources: [clone("k", A)],
  constraints: [location("k", "n1", 100)],
  nodes: { n1: "", n2: "a" },
  want: "Start a:1 n1",
};

const MAKES_WAY: Case = {
  name: "a primary makes way for an anti-colocated resource that has one node left",
  resources: [primitive("a", "resource-stickiness=100"), B],
  constraints: [colocation("b", "a", "-INFINITY"), location("b", "n2", "-INFINITY")],
  nodes: { n1: "a", n2: "" },
  want: "Move a n2, Start b n1",
};

const UNPROBED: Case = {
  name: "no further instance starts while a node cannot be probed",
  options: "stonith-enabled=true have-watchdog=true",
  resources: [clone("k", A)],
  nodes: { n1: "a", n2: "", n3: "" },
  states: { n3: JOINING },
  edit: [/<lrm id="n3">.*?<\/lrm>/s, ""],
  want: "Start a:1 n2 blocked",
};

const CASES: readonly Case[] = [
  STAYS,
  MAKES_WAY,
  UNPROBED,
  {
    ...STAYS,
    name: "a running instance of a cloned group stays too",
    resources: [clone("k", group("g", [A, B]))],
    nodes: { n1: "", n2: "a b" },
    want: "Start a:1 n1, Start b:1 n1",
  },
  {
    ...STAYS,
    name: "the only instance moves to a better node",
    resources: [clone("k", A, "clone-max=1")],
    want: "Move a:0 n1",
  },
  {
    ...MAKES_WAY,
    name: "a primary with infinite stickiness does not make way",
    resources: [primitive("a", STICKY), B],
    want: "",
  },
  {
    name: "a group that would rather avoid another fails over to its node",
    resources: [group("g", [A, B], STICKY), group("h", [C, D], STICKY)],
    constraints: [colocation("h", "g", -5000)],
    nodes: { n1: "a b", n2: "c d" },
    attributes: { n2: "fail-count-d#monitor_1=1" },
    want: "Move c n1, Move d n1",
  },
  {
    name: "a banned group takes along the primary of its second member",
    resources: [C, group("g", [A, B])],
    constraints: [colocation("b", "c", "INFINITY"), location("g", "n1", "-INFINITY")],
    nodes: { n1: "a b c", n2: "" },
    want: "Move a n2, Move b n2, Move c n2",
  },
  {
    name: "a group follows the primary of its second member",
    resources: [group("g", [A, B]), C],
    constraints: [colocation("b", "c", "INFINITY"), location("c", "n2", "INFINITY")],
    nodes: { n1: "", n2: "" },
    want: "Start a n2, Start b n2, Start c n2",
  },
  {
    name: "a preference passes through a group to its primary",
    resources: [C, group("g", [A, B]), D],
    constraints: [
      colocation("g", "c", "INFINITY"),
      colocation("d", "g", "INFINITY"),
      location("d", "n2", 10),
    ],
    nodes: { n1: "", n2: "" },
    want: "Start a n2, Start b n2, Start c n2, Start d n2",
  },
  {
    name: "weights multiply along a chain of colocations",
    resources: [A, B, C],
    constraints: [
      colocation("b", "a", 1000),
      colocation("c", "b", "INFINITY"),
      location("c", "n2", 100),
      location("a", "n1", 10),
    ],
    nodes: { n1: "", n2: "" },
    want: "Start a n1, Start b n1, Start c n1",
  },
  {
    name: "an anti-colocation with the Promoted role ignores a resource that only runs",
    resources: [A, B],
    constraints: [colocation("b", "a:Promoted", "-INFINITY")],
    nodes: { n1: "a b" },
    want: "",
  },
  {
    name: "an optional colocation moves the promoted role",
    resources: [B, clone("k", A, PROMOTABLE)],
    constraints: [colocation("k:Promoted", "b", 100), location("b", "n2", "INFINITY")],
    nodes: { n1: "a a:promote", n2: "a b" },
    attributes: { n1: "master-a=10", n2: "master-a=5" },
    want: "Demote a:0 n1, Promote a:1 n2",
  },
  {
    name: "a cloned group is promoted where the primary of its role runs",
    resources: [primitive("c", STICKY), clone("k", group("g", [A, B]), PROMOTABLE)],
    constraints: [colocation("k:Promoted", "c", "INFINITY")],
    nodes: { n1: "a b c", n2: "a b" },
    attributes: { n1: "master-a=10", n2: "master-a=50" },
    want: "Promote a:0 n1, Promote b:0 n1",
  },
  {
    name: "a new member does not start while a later one cannot stop",
    resources: [group("g", [A, primitive("b", "is-managed=false")])],
    nodes: { n1: "b" },
    want: "Start a n1 blocked",
  },
  {
    name: "a rule has no effect on a node that lacks its score-attribute",
    resources: [A],
    constraints: [
      `<rsc_location id="l" rsc="a"><rule id="r" score-attribute="weight">
        <expression id="e" attribute="#uname" operation="defined"/></rule></rsc_location>`,
    ],
    nodes: { n1: "a" },
    want: "",
  },
  {
    name: "a rule for the Started role applies",
    resources: [A],
    constraints: [
      `<rsc_location id="l" rsc="a"><rule id="r" role="Started" score="-INFINITY">
        <expression id="e" attribute="#uname" operation="eq" value="n1"/></rule></rsc_location>`,
    ],
    nodes: { n1: "a", n2: "" },
    want: "Move a n2",
  },
  {
    name: "a Serialize ordering does not hide a mandatory one",
    resources: [primitive("a", "target-role=Stopped"), B],
    constraints: ['<rsc_order id="s" kind="Serialize" first="a" then="b"/>', order("a", "b")],
    nodes: { n1: "b" },
    want: "Stop b n1",
  },
  {
    name: "a stop that failed hard is repeated once the failure has expired",
    resources: [primitive("a", "target-role=Stopped failure-timeout=60s")],
    nodes: { n1: "a a:monitor=0 a:stop=4" },
    want: "Stop a n1",
  },
  {
    name: "the pending entry of a monitor that has failed since does not count",
    resources: [primitive("a", "target-role=Stopped")],
    nodes: { n1: "a:monitor=1 a:stop a:notify" },
    edit: [
      /"a_monitor_0" operation="monitor"\s+interval="0"(.*?)operation="notify".*?op-status="0"/s,
      '"a_monitor_9" operation="monitor" interval="9"$1' +
        'operation="monitor" interval="9" call-id="-1" rc-code="193" op-status="-1"',
    ],
    want: "",
  },
  {
    name: "a cancelled monitor does not make a stopped resource active",
    resources: [primitive("a", "target-role=Stopped")],
    nodes: { n1: "a:stop a:cancel" },
    want: "",
  },
  {
    name: "transient utilization adds capacity",
    options: "stonith-enabled=false placement-strategy=utilization",
    resources: [
      primitive("a", "", '<utilization id="u"><nvpair id="v" name="cpu" value="1"/></utilization>'),
    ],
    nodes: { n1: "", n2: "" },
    edit: [
      '<transient_attributes id="n2">',
      '$&<utilization id="t"><nvpair id="w" name="cpu" value="1"/></utilization>',
    ],
    want: "Start a n2",
  },
];

function xmlOf({ edit = ["", ""], ...sketch }: Omit<Case, "name" | "want">): string {
  return sketchCib(sketch).replace(edit[0], edit[1]);
}

function decide(sketch: Omit<Case, "name" | "want">): Decision {
  const loaded = parseCib(xmlOf(sketch));
  if (!loaded.ok) throw new Error(loaded.error.issues.map(({ message }) => message).join("\n"));
  return schedule(loaded.value.cib, NOW * 1000);
}

test.each(CASES)("$name", (one) => {
  const lines = decide(one).actions.map(
    ({ task, resource, from, to, blocked }) =>
      `${task} ${resource} ${to ?? from ?? ""}${blocked ? " blocked" : ""}`,
  );
  expect(lines.toSorted().join(", ")).toBe(one.want);
});

test("instances of an ordered clone stop in order, even if one between them stays", () => {
  const { graph } = decide({
    resources: [clone("k", group("g", [A]), "ordered=true")],
    nodes: { n1: "a", n2: "a", n3: "a" },
    attributes: { n1: "standby=on", n3: "standby=on" },
  });
  const waits = graph.actions.find(({ key }) => key === "g:0_stop_0")?.after ?? [];
  expect(waits.map((id) => graph.actions[id]?.key)).toContain("g:2_stopped_0");
});

test("a resource on a node in maintenance gets no monitor for the Stopped role elsewhere", () => {
  const op = '<operations><op id="m" name="monitor" interval="9s" role="Stopped"/></operations>';
  const { graph } = decide({
    resources: [primitive("a", "", op)],
    nodes: { n1: "a", n2: "" },
    attributes: { n1: "maintenance=true" },
  });
  expect(graph.actions).toEqual([]);
});

test.each([
  { ...STAYS, says: "n1: the node is left to another instance" },
  { ...MAKES_WAY, says: "makes way for b, which avoids it" },
])("the assignment is explained: $says", ({ says, ...one }) => {
  expect(JSON.stringify(decide(one).assignments)).toContain(says);
});

test("a start that waits for a probe names the joining node", () => {
  expect(decide(UNPROBED).actions[0]?.causes.join("; ")).toContain("n3");
});

// Skipped without an installed crm_simulate of Pacemaker 3
describe.runIf(oracleIsInstalled())("Pacemaker gives the same result", () => {
  test.each(CASES)("$name", async (one) =>
    expect((await compareWithPacemaker(xmlOf(one)))?.lines).toEqual([]),
  );
});
