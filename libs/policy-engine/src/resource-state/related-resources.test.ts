/** The planner's relations differ as they are defined, and "colocated" is the interlock's tie. */
import {
  RESTORED_PREFIX,
  configurationOf,
  follows,
  makeCib,
  parseXml,
  relationsOf,
} from "@quorate/cib";
import { Prng } from "@quorate/core";
import { areTied, withFormerUses } from "@quorate/interlock";
import { expect, test } from "vitest";
import {
  clone,
  colocation,
  group,
  order,
  primitive,
} from "../../../scheduler/conformance/sketch-cib.ts";
import { isColocatedUser } from "./related-resources.ts";

const SEEDS = 400;
const PRIMITIVES = ["a", "b", "c", "d", "e", "f", "g", "h"];
const NAMES = [...PRIMITIVES, "group", "clone", "tag", "template", "missing", "missing"];
const SCORES = ["INFINITY", "INFINITY", "1000000", "100", "0", "-100", "-INFINITY"];
const RESOURCES = [
  '<template id="template" class="ocf" provider="pacemaker" type="Dummy"/>',
  ...["a", "b", "c"].map((id) => primitive(id)),
  ...["d", "e"].map((id) => `<primitive id="${id}" template="template"/>`),
  group("group", [primitive("f"), primitive("g")]),
  clone("clone", primitive("h")),
].join("");

function setOf(id: string): string {
  return `<resource_set id="${id}-set"><resource_ref id="${id}"/></resource_set>`;
}

function configurationWith(constraints: string) {
  const tags = '<tags><tag id="tag"><obj_ref id="c"/><obj_ref id="group"/></tag></tags>';
  const sections = `<resources>${RESOURCES}</resources><constraints>${constraints}</constraints>`;
  const xml = `<cib><configuration>${sections}${tags}</configuration></cib>`;
  return configurationOf(makeCib(parseXml(xml).value).root);
}

function drawConstraint(prng: Prng, number: number): string {
  const oneOf = (all: readonly string[]): string => all[prng.below(all.length)]!;
  const isOrder = prng.below(3) === 0;
  const [type, first, next] = isOrder
    ? ["rsc_order", "first", "then"]
    : ["rsc_colocation", "rsc", "with-rsc"];
  const prefix = oneOf(["c", "c", RESTORED_PREFIX]);
  const head = `${type} id="${prefix}${number}" score="${oneOf(SCORES)}"`;
  if (prng.below(2) === 0) return `<${head} ${first}="${oneOf(NAMES)}" ${next}="${oneOf(NAMES)}"/>`;
  const sets = Array.from({ length: 1 + prng.below(2) }, (_, at) => {
    if (prng.below(4) === 0) return `<resource_set id-ref="set${prng.below(3)}-0"/>`;
    const form = oneOf(["", 'sequential="false"', `score="${oneOf(SCORES)}"`]);
    const members = [oneOf(NAMES), oneOf(NAMES)].map((id) => `<resource_ref id="${id}"/>`);
    return `<resource_set id="set${number}-${at}" ${form}>${members.join("")}</resource_set>`;
  });
  return `<${head}>${sets.join("")}</${type}>`;
}

test("the planner and the interlock agree on which users are colocated", () => {
  const outcomes = new Set<string>();
  for (let seed = 0; seed < SEEDS; seed++) {
    const prng = new Prng(seed);
    const xml = [0, 1, 2].map((number) => drawConstraint(prng, number)).join("\n");
    const [provider, user] = [0, 1].map(() => PRIMITIVES[prng.below(PRIMITIVES.length)]);
    const roles = { role: "started", userRole: "started" };
    const former = {
      provider,
      users: [user],
      ...roles,
      alternatives: [],
      isBinding: seed % 2 === 0,
    };
    const configuration = withFormerUses(configurationWith(xml), [former]);
    const pairsBy = (relation: typeof areTied): string[] =>
      PRIMITIVES.flatMap((a) =>
        PRIMITIVES.filter((b) => relation(configuration, a, b)).map((b) => a + b),
      );
    expect(pairsBy(isColocatedUser), xml).toEqual(pairsBy(areTied));
    outcomes.add(pairsBy(areTied).join());
  }
  expect(outcomes.size).toBeGreaterThan(SEEDS / 2);
});

test.each([
  ["an optional order", order("a", "b").replace("/>", ' kind="Optional"/>'), "linked"],
  ["a finite colocation", colocation("a", "b", 100), "linked tied"],
  ["a mandatory order", order("a", "b"), "linked tied mandatory"],
  [
    "an order between sets that it names by id-ref",
    `<rsc_location id="l" node="n1" score="1">${["a", "b"].map(setOf).join("")}</rsc_location>` +
      '<rsc_order id="o"><resource_set id-ref="a-set"/><resource_set id-ref="b-set"/></rsc_order>',
    "linked tied mandatory",
  ],
  ["an anti-colocation", colocation("a", "b", "-INFINITY"), "linked tied mandatory"],
  ["a mandatory colocation", colocation("a", "b", "INFINITY"), "linked tied mandatory colocated"],
])("relations: %s", (_, constraint, want) => {
  const relations = relationsOf(configurationWith(constraint));
  const names = ["linked", "tied", "mandatory", "colocated"] as const;
  expect(names.filter((name) => relations[name]("a") === relations[name]("b")).join(" ")).toBe(
    want,
  );
});

test("a resource follows only the primaries of its mandatory colocations, and theirs", () => {
  const colocations = [
    { dependent: "a", primary: "f", score: 1_000_000 },
    { dependent: "b", primary: "f", score: 1_000_000 },
    { dependent: "g", primary: "clone", score: 1_000_000 },
    { dependent: "a", primary: "c", score: 100 },
  ];
  const primaries = PRIMITIVES.filter((primary) =>
    follows(configurationWith(""), { dependent: "a", primary }, colocations),
  );
  expect(primaries).toEqual(["a", "f", "g", "h"]);
});
