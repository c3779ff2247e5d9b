import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { planRun } from "./run-plan.ts";

const NODES = ["n1", "n2", "n3", "n4"];
const pair = (id: string, name: string, value: string | number): string =>
  `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`;
const primitive = (id: string, meta = ""): string =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="${id}-m">${meta}</meta_attributes></primitive>`;
const location = (rsc: string, node: string, score: string): string =>
  `<rsc_location id="${rsc}-${node}" rsc="${rsc}" node="${node}" score="${score}"/>`;
const onlyOnN1 = NODES.slice(1)
  .map((node) => location("a", node, "-INFINITY"))
  .join("");

function planOf({ resources = primitive("a"), constraints = "", stickiness = 0, options = "" }) {
  const nodes = NODES.map((node) => `<node id="${node}" uname="${node}"/>`);
  const states = NODES.map(
    (node) =>
      `<node_state id="${node}" uname="${node}" in_ccm="true" crmd="online" join="member" expected="member"/>`,
  );
  const xml = `<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o">${pair("o", "stonith-enabled", "false")}${options}</cluster_property_set></crm_config>
    <nodes>${nodes.join("")}</nodes><resources>${resources}</resources><constraints>${constraints}</constraints>
    <rsc_defaults><meta_attributes id="defaults">${pair("defaults", "resource-stickiness", stickiness)}</meta_attributes></rsc_defaults>
    </configuration><status>${states.join("")}</status></cib>`;
  return planRun(parseCib(xml).value.cib, 1_700_000_000_000, { nodes: NODES, dc: "n2" });
}

function movesOf(plan: ReturnType<typeof planOf>): readonly string[] {
  const moves = plan.turns.flatMap(({ away, back }) => [...away, ...back]);
  return moves.map(({ resource, from, to }) => `${resource} ${from.join()}>${to.join()}`);
}

test("idle nodes go first and the DC last, so that a sticky service moves once", () => {
  const plan = planOf({ stickiness: 100 });
  expect(plan.turns.map(({ node }) => node)).toEqual(["n3", "n4", "n1", "n2"]);
  expect([movesOf(plan), plan.obstacles]).toEqual([["a n1>n3"], []]);
});

test.each([0, 1, 100])(
  "with stickiness %i, none of 9 services moves more than twice",
  (stickiness) => {
    const ids = "a b c d e f g h i".split(" ");
    const moves = movesOf(
      planOf({ resources: ids.map((id) => primitive(id)).join(""), stickiness }),
    );
    for (const id of ids)
      expect([1, 2]).toContain(moves.filter((one) => one.startsWith(id)).length);
  },
);

test("a preference outranks the wish for few moves", () => {
  const constraints = location("a", "n1", "100") + location("a", "n2", "50");
  expect(movesOf(planOf({ constraints }))).toEqual(["a n1>n2", "a n2>n1"]);
});

test("a service that can run nowhere else is an obstacle, unless it expects no failover", () => {
  expect(planOf({ constraints: onlyOnN1 }).obstacles).toEqual([
    "a would run nowhere without n1: see `quorate readiness`",
  ]);
  const resources = primitive("a", pair("a", "expect-failover", "false"));
  const plan = planOf({ resources, constraints: onlyOnN1 });
  expect([plan.obstacles, plan.turns.flatMap(({ stopped }) => stopped)]).toEqual([[], ["a"]]);
});

test("maintenance-mode is an obstacle", () => {
  const { obstacles } = planOf({ options: pair("o", "maintenance-mode", "true") });
  expect(obstacles).toEqual(["first end the maintenance of n1, n2, n3 and 1 more"]);
});
