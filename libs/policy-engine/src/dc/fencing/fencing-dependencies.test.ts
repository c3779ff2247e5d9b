/** A resource start waits only for the fencing of nodes on which the resource may be active. */
import { parseCib } from "@quorate/cib";
import type { OperationResult } from "@quorate/executor";
import { schedule } from "@quorate/scheduler";
import { expect, test } from "vitest";
import {
  type Command,
  type Replica,
  allHolders,
  applyCommand,
  createReplica,
} from "@quorate/replica";
import { LedgerAbsence } from "../../resource-state/ledger-absence.ts";
import { withoutNeedlessFencing } from "./fencing-dependencies.ts";

const NODES = ["n1", "n2", "n3", "n4", "n5"];
const AGENT = { class: "ocf", provider: "test", type: "Dummy" };

function resultOf(resource: string, task: string, callId: number): OperationResult {
  const operation = { transitionKey: `${callId}:1:0:s`, resource, agent: AGENT, task };
  const rest = { intervalMs: 0, timeoutMs: 1_000, targetRc: 0, parameters: {}, meta: {} };
  const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 1, queueMs: 0 };
  return {
    operation: { ...operation, ...rest },
    callId,
    status: "done",
    rc: 0,
    exitReason: "",
    ...times,
  };
}

/** r2 ran on n2 and r3 on n3; both nodes are lost, n2 first. `free` was never started. */
function lostTwo({ option = "", meta = "", entries = [] } = {}): Replica {
  const primitive = (id: string): string =>
    `<primitive id="${id}" class="ocf" provider="test" type="Dummy">${meta}</primitive>`.replaceAll(
      "ID",
      id,
    );
  const device = `<primitive id="pdu" class="stonith" type="fence_x"><instance_attributes id="i"><nvpair id="h" name="pcmk_host_list" value="${NODES.join(" ")}"/></instance_attributes></primitive>`;
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config><cluster_property_set id="p">` +
      `<nvpair id="e" name="stonith-enabled" value="true"/>${option}</cluster_property_set></crm_config><nodes/>` +
      `<resources>${["r2", "r3", "free"].map(primitive).join("")}${device}</resources><constraints/></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  const replica = createReplica(NODES, parsed.value.cib);
  const member = (node: string): { node: string; bootId: string } => ({
    node,
    bootId: `boot-${node}`,
  });
  const view = (members: readonly string[], gone: readonly string[]): Command => ({
    kind: "view",
    atMs: 0,
    dc: "n1",
    members: members.map(member),
    gone: gone.map((node) => ({ node, reason: "silent", how: "lost" })),
  });
  const joined = (node: string): Command => {
    const runs = { n2: "r2", n3: "r3" }[node];
    const history = runs === undefined ? [] : [resultOf(runs, "start", 1)];
    return {
      kind: "joined",
      atMs: 0,
      node,
      bootId: `boot-${node}`,
      session: "x",
      history,
      inProgress: [],
    };
  };
  const log = [
    view(NODES, []),
    ...NODES.map(joined),
    ...entries,
    view(["n1", "n3", "n4", "n5"], ["n2"]),
    view(["n1", "n4", "n5"], ["n3"]),
  ];
  log.forEach((command, at) => applyCommand(replica, at + 1, command));
  return replica;
}

/** `r2<n2` means: the start of r2 waits for the fencing of n2. */
function waits(replica: Replica): string {
  const absence = new LedgerAbsence(replica, allHolders(replica.ledger));
  const { actions } = withoutNeedlessFencing(schedule(replica.cib, 0).graph, replica, absence);
  const fenced = (ids: readonly number[]): string =>
    ids.flatMap((id) => (actions[id]!.kind === "fence" ? [actions[id]!.node] : [])).join();
  return actions
    .filter(({ kind, task }) => kind === "fence" || task === "start")
    .filter(({ resource }) => resource !== "pdu")
    .map(({ resource, node, after }) => `${resource ?? node}<${fenced(after)}`)
    .sort()
    .join(" ");
}

test("a resource from one lost node does not wait for the fencing of another", () => {
  expect(waits(lostTwo())).toBe("free<n2,n3 n2< n3< r2<n2 r3<n3");
});

test("a start waits for a lost node that has a grant for the resource", () => {
  const grants = [{ resource: "r2", node: "n3", role: "started", grant: "1:2:0:s" }];
  const entries = [{ kind: "transitionStarted", atMs: 0, transition: 2, reasons: [], grants }];
  expect(waits(lostTwo({ entries }))).toBe("free<n2,n3 n2< n3< r2<n2,n3 r3<n3");
});

test.each([
  ["a DC without grants has claimed", {}],
  ["holds a deleted resource", { inProgress: [], history: [resultOf("old", "start", 2)] }],
])("every start waits for a lost node that %s", (_, more) => {
  const joined = { kind: "joined", atMs: 0, node: "n3", bootId: "boot-n3", session: "x" };
  expect(waits(lostTwo({ entries: [{ ...joined, history: [], ...more }] }))).toContain("r2<n2,n3");
});

test("fencings wait for each other when concurrent-fencing is off", () => {
  const option = `<nvpair id="c" name="concurrent-fencing" value="false"/>`;
  expect(waits(lostTwo({ option }))).toBe("free<n2,n3 n2< n3<n2 r2<n2 r3<n3");
});

test("a resource that can migrate waits for both fencings", () => {
  const meta = `<meta_attributes id="ID-m"><nvpair id="ID-n" name="allow-migrate" value="true"/></meta_attributes>`;
  expect(waits(lostTwo({ meta }))).toBe("free<n2,n3 n2< n3< r2<n2,n3 r3<n2,n3");
});

test("after a committed stop, the resource may have been started on the lost node", () => {
  const replica = lostTwo();
  expect(replica.nodes.get("n2")?.absent).toEqual(["r3"]);
  const stopped = createReplica(NODES, replica.cib);
  const member = (node: string): { node: string; bootId: string } => ({
    node,
    bootId: `boot-${node}`,
  });
  const entries: Command[] = [
    { kind: "view", atMs: 0, dc: "n1", members: NODES.map(member), gone: [] },
    {
      kind: "joined",
      atMs: 0,
      node: "n3",
      bootId: "boot-n3",
      session: "x",
      history: [resultOf("r3", "start", 1)],
    },
    {
      kind: "results",
      atMs: 0,
      node: "n3",
      session: "x",
      reportSequence: 1,
      results: [resultOf("r3", "stop", 2)],
    },
    {
      kind: "view",
      atMs: 0,
      dc: "n1",
      members: ["n1", "n3"].map(member),
      gone: [{ node: "n2", reason: "silent", how: "lost" }],
    },
  ];
  entries.forEach((command, at) => applyCommand(stopped, at + 1, command));
  expect(stopped.nodes.get("n2")?.absent).toEqual([]);
});
