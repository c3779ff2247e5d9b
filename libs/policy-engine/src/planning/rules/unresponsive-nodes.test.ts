/** The planner decides for three nodes, of which n3 does not respond. */
import { parseCib } from "@quorate/cib";
import type { OperationResult } from "@quorate/executor";
import { allHolders, applyCommand, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { withFacts } from "../../snapshot/facts.ts";
import { ledgerFacts } from "../../snapshot/ledger-facts.ts";
import { planTransition } from "../plan-transition.ts";

const NODES = ["n1", "n2", "n3"];
const primitive = (id: string): string =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`;
const prefers = (rsc: string, node: string, score: number | string): string =>
  `<rsc_location id="${rsc}-${node}" rsc="${rsc}" node="${node}" score="${score}"/>`;

interface Case {
  readonly constraints?: string;
  readonly resources?: string;
  /** Where each resource runs. */
  readonly running: Readonly<Record<string, string>>;
  readonly isClaimed: boolean;
  /** A resource whose history on n3 was erased. */
  readonly cleanedUp?: string;
  /** The resources whose starts the previous DC has granted on n3. Null if it knows no grants. */
  readonly granted?: readonly string[] | null;
}

function result(resource: string, isRunning: boolean): OperationResult {
  const agent = { class: "ocf", provider: "heartbeat", type: "Dummy" };
  const targetRc = isRunning ? 0 : 7;
  const task = isRunning ? "start" : "monitor";
  const fixed = { intervalMs: 0, timeoutMs: 20_000, parameters: {}, meta: {} };
  const operation = {
    transitionKey: `1:1:${targetRc}:x`,
    resource,
    agent,
    task,
    targetRc,
    ...fixed,
  };
  const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 5, queueMs: 0 };
  return { operation, callId: 1, status: "done", rc: targetRc, exitReason: "", ...times };
}

function plan(given: Case): string {
  const { constraints = "", resources, running, isClaimed, cleanedUp, granted = [] } = given;
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config><cluster_property_set id="o"><nvpair id="s" name="stonith-enabled" value="false"/><nvpair id="ps" name="placement-strategy" value="balanced"/></cluster_property_set></crm_config><nodes/><resources>${resources ?? primitive("a") + primitive("b")}</resources><constraints>${constraints}</constraints><rsc_defaults><meta_attributes id="d"><nvpair id="k" name="resource-stickiness" value="10"/></meta_attributes></rsc_defaults></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the document is invalid");
  const replica = createReplica(NODES, parsed.value.cib);
  const members = NODES.map((node) => ({ node, bootId: node }));
  applyCommand(replica, 1, { kind: "view", atMs: 1, dc: "n1", members, gone: [] });
  for (const node of NODES) {
    const history = ["a", "b"].map((id) => result(id, running[id] === node));
    const joined = { kind: "joined", atMs: 1, node, bootId: node, session: node, history } as const;
    const open = node === "n3" && !isClaimed ? granted : [];
    const inProgress = open?.map((resource) => ({ resource, node, role: "started", grant: "9:9" }));
    applyCommand(replica, replica.applied + 1, { ...joined, inProgress });
  }
  if (cleanedUp !== undefined) {
    const cleanup = { requestId: "c", resource: cleanedUp, node: "n3", by: "root" };
    applyCommand(replica, replica.applied + 1, { kind: "cleanup", atMs: 1, ...cleanup });
  }
  const dc = { holders: allHolders(replica.ledger), unresponsive: ["n3"], unclaimed: [] };
  const { graph } = planTransition(withFacts(replica.cib, ledgerFacts(replica, dc)), 1);
  const operations = graph.actions.filter(({ kind }) => kind === "rsc");
  return operations
    .map(({ task, resource, node }) => `${task} ${resource} ${node}`)
    .toSorted()
    .join(", ");
}

test.each([
  {
    name: "a resource on the node stays, although it should move",
    given: { constraints: prefers("a", "n1", 100), running: { a: "n3", b: "n2" } },
    claimed: "",
    unclaimed: "",
  },
  {
    name: "a running resource moves between the other nodes",
    given: { constraints: prefers("b", "n1", 100), running: { a: "n3", b: "n2" } },
    claimed: "start b n1, stop b n2",
    unclaimed: "start b n1, stop b n2",
  },
  {
    name: "a node that the ledger does not cover may hold anything",
    given: {
      constraints: prefers("b", "n1", 100),
      running: { a: "n3", b: "n2" },
      granted: null,
    },
    claimed: "start b n1, stop b n2",
    unclaimed: "",
  },
  {
    name: "a running resource is not moved to the node",
    given: { constraints: prefers("b", "n3", 100), running: { a: "n3", b: "n2" } },
    claimed: "",
    unclaimed: "",
  },
  {
    name: "a stopped resource starts elsewhere, unless the previous DC may have sent it to the node",
    given: {
      constraints: prefers("b", "n3", 100) + prefers("b", "n1", 50),
      running: { a: "n3" },
      granted: ["b"],
    },
    claimed: "start b n1",
    unclaimed: "",
  },
  {
    name: "a resource is not stopped under a dependent on the node",
    given: {
      constraints: `${prefers("b", "n1", 100)}<rsc_order id="o1" first="b" then="a"/>`,
      running: { a: "n3", b: "n2" },
    },
    claimed: "",
    unclaimed: "",
  },
  {
    name: "an optional order after a held resource holds nothing",
    given: {
      constraints: `${prefers("a", "n1", 100)}${prefers("b", "n1", 100)}<rsc_order id="o1" first="a" then="b" kind="Optional"/>`,
      running: { a: "n3", b: "n2" },
    },
    claimed: "start b n1, stop b n2",
    unclaimed: "start b n1, stop b n2",
  },
  {
    name: "a clone gets no further instance while the node has a grant",
    given: {
      granted: ["b"],
      resources: `${primitive("a")}<clone id="c"><meta_attributes id="m"><nvpair id="x" name="clone-max" value="2"/></meta_attributes>${primitive("b")}</clone>`,
      running: { a: "n3", b: "n2" },
    },
    claimed: "start b n1",
    unclaimed: "",
  },
])("$name", ({ given, claimed, unclaimed }) => {
  expect(plan({ ...given, isClaimed: true })).toBe(claimed);
  expect(plan({ ...given, isClaimed: false })).toBe(unclaimed);
});

test("no instance is promoted after a cleanup erased the role of the one on the node", () => {
  const clone = `<clone id="c"><meta_attributes id="m"><nvpair id="x" name="promotable" value="true"/></meta_attributes>${primitive("b")}</clone>`;
  const promotion = `<rsc_location id="p" rsc="c"><rule id="r" role="Promoted" score="100"><expression id="e" attribute="#uname" operation="eq" value="n2"/></rule></rsc_location>`;
  const given = {
    resources: primitive("a") + clone,
    constraints: promotion + prefers("c", "n1", "-INFINITY") + prefers("c", "n3", "-INFINITY"),
    running: { a: "n1", b: "n2" },
    isClaimed: true,
  };
  expect(plan(given)).toBe("promote b n2");
  expect(plan({ ...given, cleanedUp: "c" })).toBe("");
});

test("a resource is not stopped for a start that needs the capacity of a held one", () => {
  const sized = (id: string): string =>
    primitive(id).replace(
      "/>",
      `><utilization id="u-${id}"><nvpair id="cpu-${id}" name="cpu" value="0"/></utilization></primitive>`,
    );
  const given = {
    resources: sized("a") + sized("b"),
    constraints: prefers("a", "n2", 100) + prefers("b", "n1", 100),
    running: { a: "n1", b: "n2" },
  };
  expect(plan({ ...given, isClaimed: true, cleanedUp: "a" })).toBe("");
});

test("a resource is not stopped for a start that must wait for a probe on the node", () => {
  const given = { constraints: prefers("b", "n1", 100), running: { a: "n1", b: "n2" } };
  expect(plan({ ...given, isClaimed: true, cleanedUp: "b" })).toBe("");
});
