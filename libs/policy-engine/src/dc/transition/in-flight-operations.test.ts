import { parseCib } from "@quorate/cib";
import { schedule } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { applyCommand, createReplica } from "@quorate/replica";
import { type OpenOperation, withPending } from "./in-flight-operations.ts";

const AGENT = { class: "ocf", provider: "test", type: "Dummy" };
const NOW_MS = 1_700_000_000_000;

test("a resource that is being started counts as active there, however long its start takes", () => {
  const primitive = (id: string): string =>
    `<primitive id="${id}" class="ocf" provider="test" type="Dummy"/>`;
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config><cluster_property_set id="p">` +
      `<nvpair id="e" name="stonith-enabled" value="false"/></cluster_property_set></crm_config><nodes/>` +
      `<resources>${primitive("slow")}${primitive("other")}</resources><constraints>` +
      `<rsc_colocation id="apart" rsc="other" with-rsc="slow" score="-INFINITY"/></constraints><rsc_defaults>` +
      `<meta_attributes id="m"><nvpair id="t" name="failure-timeout" value="10s"/></meta_attributes></rsc_defaults>` +
      `</configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["n1", "n2"], parsed.value.cib);
  const members = ["n1", "n2"].map((node) => ({ node, bootId: node }));
  applyCommand(replica, 1, { kind: "view", atMs: 0, dc: "n1", members, gone: [] });
  for (const { node } of members) {
    applyCommand(replica, 2, {
      kind: "joined",
      atMs: 0,
      node,
      bootId: node,
      session: node,
      history: [],
    });
  }
  const open: OpenOperation = {
    node: "n2",
    operation: {
      transitionKey: "1:1:0:s",
      resource: "slow",
      agent: AGENT,
      task: "start",
      intervalMs: 0,
      timeoutMs: 1,
      targetRc: 0,
      parameters: {},
      meta: {},
    },
    tag: null,
  };
  const { graph } = schedule(withPending(replica.cib, [open], NOW_MS), NOW_MS);
  const steps = graph.actions
    .filter(({ kind }) => kind === "rsc")
    .map(({ task, resource, node }) => `${task} ${resource} ${node}`);
  expect(steps).toEqual(expect.arrayContaining(["start slow n2", "start other n1"]));
  expect(
    steps.filter((step) => /(monitor|stop) slow n2/.test(step)),
    "it is neither probed nor stopped",
  ).toEqual([]);
});
