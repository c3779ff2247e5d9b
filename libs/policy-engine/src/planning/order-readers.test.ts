/** The four readers of order constraints agree on which resource needs which. */
import { configurationOf, dependenciesOf, makeCib, ordersOf, parseXml } from "@quorate/cib";
import { Prng } from "@quorate/core";
import { usesOf } from "@quorate/interlock";
import { orderLinks } from "@quorate/replica";
import { ORDER, schedule, workingStateOf } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { primitive, sketchCib } from "../../../scheduler/conformance/sketch-cib.ts";

const IDS = ["a", "b", "c", "d", "e"];
const SEEDS = 400;
const RULES = [
  "",
  "",
  'kind="Mandatory"',
  'kind="Optional"',
  'kind="Serialize"',
  'score="0"',
  'score="100"',
  'score="-1"',
  'score="INFINITY"',
];

function drawOrder(prng: Prng, number: number): string {
  const oneOf = (all: readonly string[]): string => all[prng.below(all.length)]!;
  const head = `id="o${number}" ${oneOf(RULES)} ${oneOf(["", "", 'symmetrical="false"'])}`;
  const task = oneOf(["start", "start", "stop"]);
  const ids = IDS.filter(() => prng.below(4) > 0);
  if (ids.length < 2) return "";
  if (prng.below(3) === 0)
    return `<rsc_order ${head} first="${ids[0]}" then="${ids[1]}" first-action="${task}"/>`;
  const cut = 1 + prng.below(ids.length);
  const sets = [ids.slice(0, cut), ids.slice(cut)].filter(({ length }) => length > 0);
  const xml = sets.map((members, at) => {
    const form = oneOf(["", 'sequential="true"', 'sequential="false"']);
    const rule = oneOf(["", "", "", 'kind="Optional"', 'kind="Mandatory"']);
    const references = members.map((id) => `<resource_ref id="${id}"/>`).join("");
    return `<resource_set id="o${number}-${at}" action="${task}" ${form} ${rule}>${references}</resource_set>`;
  });
  return `<rsc_order ${head}>${xml.join("")}</rsc_order>`;
}

/** Returns `provider user` for each direct or indirect pair. */
function closure(pairs: readonly (readonly [readonly string[], readonly string[]])[]): string[] {
  const users = (id: string): string[] =>
    pairs.flatMap(([from, to]) => (from.includes(id) ? to : []));
  return IDS.flatMap((provider) => {
    const found = new Set(users(provider));
    for (const id of found) for (const next of users(id)) found.add(next);
    return [...found].toSorted().map((user) => `${provider} ${user}`);
  });
}

function readings(seed: number) {
  const prng = new Prng(seed);
  const constraints = [drawOrder(prng, 1), drawOrder(prng, 2)];
  const sketch = { resources: IDS.map((id) => primitive(id)), constraints, nodes: { n1: "" } };
  const cib = makeCib(parseXml(sketchCib(sketch)).value);
  const configuration = configurationOf(cib.root);
  const { stored } = workingStateOf(schedule(cib, 0, "none"));
  const binding = ORDER.impliesThen | ORDER.impliesFirst;
  const ofScheduler = stored
    .filter(({ firstResource, nextResource }) => firstResource !== nextResource)
    .filter((one) => one.firstTask === "start" && one.nextTask === "start" && one.flags & binding)
    .map(({ firstResource, nextResource }) => [[firstResource.id], [nextResource.id]]);
  const ofModel = dependenciesOf(ordersOf(configuration))
    .filter(({ ordersStarts, ordersStops }) => ordersStarts && ordersStops)
    .map(({ providers, users }) => [providers.names, users.names]);
  const ofReplica = orderLinks(cib)
    .filter(({ kind }) => kind === "mandatory")
    .map(({ providers, users }) => [providers.ids, users.ids]);
  const ofInterlock = IDS.flatMap((id) =>
    usesOf(configuration, id).map(({ users }) => [[id], users]),
  );
  return {
    xml: constraints.join("\n"),
    scheduler: closure(ofScheduler),
    model: closure(ofModel),
    interlock: closure(ofInterlock),
    replica: closure(ofReplica),
  };
}

const ALL = Array.from({ length: SEEDS }, (_, seed) => readings(seed));

test("the typed model reads every order as the scheduler does", () => {
  expect(ALL.filter(({ scheduler }) => scheduler.length > 0).length).toBeGreaterThan(SEEDS / 3);
  for (const { xml, scheduler, model } of ALL) expect(model, xml).toEqual(scheduler);
});

// A set whose kind differs from that of its order is the only case in which they see more
test.each(["interlock", "replica"])("the reader of the %s misses no use", (reader) => {
  for (const { xml, scheduler, [reader]: found } of ALL) {
    expect(found, xml).toEqual(expect.arrayContaining(scheduler));
    if (!/<resource_set[^>]* kind=/.test(xml)) expect(found, xml).toEqual(scheduler);
  }
});
