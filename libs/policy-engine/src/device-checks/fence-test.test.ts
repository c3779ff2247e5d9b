import { parseCib } from "@quorate/cib";
import type { FenceReply } from "@quorate/fencing-gateway";
import { expect, test } from "vitest";
import { judgeFenceTest, planFenceTest } from "./fence-test.ts";
import { statusRequest } from "./status-request.ts";
import { type Replica, createReplica } from "@quorate/replica";

const device = (id: string, hosts: string): string =>
  `<primitive id="${id}" class="stonith" type="fence_x"><instance_attributes id="${id}-i">
    <nvpair id="${id}-h" name="pcmk_host_list" value="${hosts}"/></instance_attributes></primitive>`;

function cluster(resources: string, members = ["a", "b"]): Replica {
  const parsed =
    parseCib(`<cib admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config/><nodes/>
    <resources>${resources}</resources><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  const view = members.map((node) => ({ node, bootId: `${node}1` }));
  replica.view = { id: 1, dc: "a", members: view, atMs: 0 };
  return replica;
}

const words = (replica: Replica, only: string | null = null): string[] => {
  const { steps, gaps } = planFenceTest(replica, only);
  return [
    ...steps.map(({ target, device: { id }, gateway }) => `${target} ${id} by ${gateway}`),
    ...gaps.map(({ node, detail }) => `${node}: ${detail}`),
  ];
};

test("every device of every node is tested through another node", () => {
  const both = cluster(device("one", "a b") + device("two", "b"));
  expect(words(both)).toEqual(["a one by b", "b one by a", "b two by a"]);
  expect(words(both, "two")).toEqual(["b two by a"]);
});

test("reports a node without a device, and a node without a gateway", () => {
  expect(words(cluster(device("one", "b")))).toEqual([
    "b one by a",
    expect.stringMatching(/^a: no fence device can fence a\. Add it to pcmk_host_map/),
  ]);
  expect(words(cluster(device("one", "a b"), ["a"]))).toEqual([
    "b one by a",
    "a: no other node is available to fence it",
  ]);
});

test.each([
  { outcome: "succeeded", powered: true, isAlive: true, want: "proven: power on" },
  { outcome: "succeeded", powered: false, isAlive: false, want: "proven: power off" },
  {
    outcome: "succeeded",
    powered: false,
    isAlive: true,
    want: "open: power off, but b is running: the device controls a different machine",
  },
  { outcome: "succeeded", powered: null, isAlive: true, want: "open: said" },
  { outcome: "unknown", powered: null, isAlive: true, want: "open: said" },
] as const)(
  "$outcome, power $powered, alive $isAlive: $want",
  ({ outcome, powered, isAlive, want }) => {
    const [step] = planFenceTest(cluster(device("one", "b")), null).steps;
    const reply: FenceReply = {
      fenceId: "f",
      outcome,
      powered,
      device: "one",
      detail: "said",
      maySwitch: true,
      targets: [],
      elapsedMs: 1,
    };
    const { isProven, detail } = judgeFenceTest(step!, reply, isAlive);
    expect(`${isProven ? "proven" : "open"}: ${detail}`).toBe(want);
  },
);

test.each([
  { given: { maySwitch: true }, want: { isProven: true, detail: "power on" } },
  {
    given: { maySwitch: false },
    want: { isProven: false, detail: "the login may not switch: said" },
  },
  {
    given: {},
    want: {
      isProven: true,
      detail: "power on; the permission to switch is not checked",
      isStatusOnly: true,
    },
  },
])("a check tests the permission to switch: $want.detail", ({ given, want }) => {
  const [step] = planFenceTest(cluster(device("one", "b")), null).steps;
  expect(statusRequest(step!, "f").checksPermission).toBe(true);
  const reply = { outcome: "succeeded", powered: true, detail: "said", ...given } as FenceReply;
  const about = { node: "b", device: "one", gateway: "a" };
  expect(judgeFenceTest(step!, reply, true)).toEqual({ ...about, ...want });
});

test.each([
  { isIsolated: true, want: /^proven: access off, because b is fenced$/ },
  { isIsolated: false, want: /^open: access off, but b is running/ },
])("the closed port of a running node, isolated $isIsolated", ({ isIsolated, want }) => {
  const replica = cluster(device("switch", "b").replace("fence_x", "fence_ifmib"));
  const record = replica.nodes.get("b")!;
  if (isIsolated) replica.nodes.set("b", { ...record, condition: "fenced", isIsolated });
  const [step] = planFenceTest(replica, null).steps;
  const reply = { outcome: "succeeded", powered: false, detail: "" } as FenceReply;
  const { isProven, detail } = judgeFenceTest(step!, reply, true);
  expect(`${isProven ? "proven" : "open"}: ${detail}`).toMatch(want);
});

test("a node that has never joined is tested if a device names it", () => {
  const listing = device("one", "dynamic-list").replace("host_list", "host_check");
  const plans = [device("one", "a b"), device("one", "a"), listing].map((xml) => {
    const replica = cluster(xml, ["a"]);
    replica.nodes.set("b", { ...replica.nodes.get("b")!, condition: "left", bootId: null });
    return words(replica).filter((line) => line.startsWith("b"));
  });
  expect(plans).toEqual([["b one by a"], [], []]);
});
