import { type Cib, parseCib, serializeCib } from "@quorate/cib";
import { lossScopes, placementsOf, schedule, simulateGraph } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { simulateLoss } from "./node-loss.ts";

const NODES = ["n0", "n1", "n2", "n3"];
const NOW_MS = 1_700_000_000_000;
const primitive = (id: string): string =>
  `<primitive id="${id}" class="ocf" provider="test" type="A"/>`;
const location = (id: string, node: string, score: number): string =>
  `<rsc_location id="${id}-${node}" rsc="${id}" node="${node}" score="${score}" resource-discovery="exclusive"/>`;
/** g2 may run only while the clone runs on all four nodes. */
const NEEDS_ALL = {
  resources: `<clone id="all"><meta_attributes id="m"><nvpair id="min" name="clone-min" value="4"/></meta_attributes>${primitive("one")}</clone>`,
  constraints: `<rsc_order id="x" first="all" then="g2" kind="Optional"/>`,
};

function parsed(xml: string): Cib {
  const result = parseCib(xml);
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value.cib;
}

/** Two pairs with a group on each node, a clone, and `mgs`, which has no partner. */
function site({ resources = "", constraints = "", options = "" }): Cib {
  const each = (make: (node: string, at: number) => string): string => NODES.map(make).join("");
  const cib = parsed(`<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o">${options}</cluster_property_set></crm_config>
    <nodes>${each((node) => `<node id="${node}" uname="${node}"/>`)}</nodes>
    <resources>${resources}${primitive("mgs")}<clone id="pings">${primitive("ping")}</clone>
    <primitive id="pdu" class="stonith" type="fence_any"/>
    ${each((_, at) => `<group id="g${at}">${primitive(`pool${at}`)}${primitive(`ost${at}`)}</group>`)}
    </resources><constraints>${constraints}${location("mgs", "n0", 1)}
    ${each((node, at) => location(`g${at}`, node, 100) + location(`g${at}`, NODES[at ^ 1]!, 50))}
    ${each((_, at) => `<rsc_order id="o${at}" first="mgs" then="ost${at}" kind="Optional"/>`)}
    </constraints></configuration><status>
    ${each((node) => `<node_state id="${node}" uname="${node}" in_ccm="true" crmd="online" join="member" expected="member"/>`)}
    </status></cib>`);
  const settle = (one: Cib): Cib => simulateGraph(one, schedule(one, NOW_MS), NOW_MS).after;
  return settle(settle(cib));
}

test.each(NODES)("the loss of %s has the same outcome without the other groups", (node) => {
  const cib = site({});
  const decision = schedule(cib, NOW_MS, "none");
  const scope = lossScopes(cib, NOW_MS, decision)!([node]);
  expect(serializeCib(scope).match(/<group /g)).toHaveLength(1);
  const outcomeIn = (one: Cib): object => {
    const head = `uname="${node}" in_ccm=`;
    const lost = serializeCib(one).replace(
      `${head}"true" crmd="online"`,
      `${head}"false" crmd="offline"`,
    );
    const loss = {
      nodes: [node],
      before: placementsOf(decision),
      exclusions: [],
      canBeFenced: true,
    };
    const { moves, outages } = simulateLoss(parsed(lost), NOW_MS, loss);
    expect(moves).toHaveLength(1);
    return { moves, outages };
  };
  expect(outcomeIn(scope)).toEqual(outcomeIn(cib));
});

test.each([
  { name: "a resource with equal nodes", resources: primitive("free") },
  { name: "a clone with a minimum", ...NEEDS_ALL },
  { name: "a mandatory order", constraints: `<rsc_order id="x" first="mgs" then="g2"/>` },
  {
    name: "a colocation",
    constraints: `<rsc_colocation id="x" rsc="g2" with-rsc="g3" score="-1"/>`,
  },
  { name: "capacity", options: `<nvpair id="x" name="placement-strategy" value="utilization"/>` },
  { name: "a clone that leaves out a node", constraints: location("pings", "n0", 1) },
])("$name keeps the whole cluster in the simulation", (setup) => {
  const cib = site(setup);
  expect(lossScopes(cib, NOW_MS, schedule(cib, NOW_MS, "none"))).toBeNull();
});

test("a resource that an order stops on a healthy node counts as an outage", () => {
  const cib = site({ ...NEEDS_ALL, constraints: `<rsc_order id="x" first="all" then="mgs"/>` });
  const before = placementsOf(schedule(cib, NOW_MS, "none"));
  const loss = { nodes: ["n3"], before, exclusions: [], canBeFenced: false };
  expect(simulateLoss(cib, NOW_MS, loss).outages.map(({ resource }) => resource)).toEqual(["mgs"]);
});
