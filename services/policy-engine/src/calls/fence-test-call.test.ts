/** Tests that the results of `quorate fence rehearse` are recorded for the status. */
import { parseCib } from "@quorate/cib";
import { type Command, applyCommand, createReplica } from "@quorate/replica";
import { lastDeviceCheck } from "@quorate/policy-engine";
import type { FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import { silentLogger } from "@quorate/runtime";
import { expect, test } from "vitest";
import { fenceTestCall } from "./fence-test-call.ts";

const NODES = ["a", "b"];

function cluster(devices: readonly string[]) {
  const resources = devices.map(
    (id) => `<primitive id="${id}" class="stonith" type="fence_x"><instance_attributes id="${id}-i">
      <nvpair id="${id}-h" name="pcmk_host_list" value="a b"/></instance_attributes></primitive>`,
  );
  const parsed = parseCib(`<cib admin_epoch="0" epoch="0" num_updates="0"><configuration>
    <crm_config/><nodes/><resources>${resources.join("")}</resources><constraints/>
    </configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the document is valid");
  const replica = createReplica(NODES, parsed.value.cib);
  const events: string[] = [];
  const apply = (command: Command) => applyCommand(replica, replica.applied + 1, command);
  const members = NODES.map((node) => ({ node, bootId: node }));
  apply({ kind: "view", atMs: 1, dc: "a", members, gone: [] });
  for (const node of NODES) {
    const proof = { node, name: "fencing-proof", value: "proven=1" };
    apply({ kind: "attribute", atMs: 1, requestId: node, ...proof });
  }
  const state = { broken: [] as readonly string[], canCommit: true, isFencing: false };
  const call = fenceTestCall({
    engine: { replica, report: null },
    newId: () => "id",
    log: silentLogger,
    clock: { nowMs: () => 0, wallMs: () => 9_000 },
    async askGateway(
      _: string,
      { fenceId, devices: [device], isAdvisory }: FenceRequest,
    ): Promise<FenceReply> {
      const reply = { fenceId, device: device!.id, targets: [], elapsedMs: 1 };
      const detail = "the power check was aborted for a fencing";
      if (state.isFencing && isAdvisory)
        return { ...reply, outcome: "refused", powered: null, detail };
      return state.broken.includes(device!.id)
        ? { ...reply, outcome: "failed", powered: null, detail: "no answer" }
        : { ...reply, outcome: "succeeded", powered: true, detail: "on" };
    },
    requests: {
      async submit(make) {
        if (!state.canCommit) throw new Error("no quorum");
        const outcome = apply(make(`r${replica.applied}`));
        events.push(...outcome.events.map(({ type }) => type).filter((t) => t.startsWith("fenc")));
        return { index: replica.applied, error: null, events: [] };
      },
    },
  });
  const recorded = (): string[] =>
    NODES.map((node) => {
      const proof = lastDeviceCheck(replica, node);
      if (proof === null) return "unknown";
      return proof.failedSinceMs === null ? `proven at ${proof.provenAtMs}` : "failed";
    });
  return { call, state, events, recorded };
}

test("a failed fence test replaces the last device check, and a successful one restores it", async () => {
  const { call, state, events, recorded } = cluster(["pdu"]);
  state.broken = ["pdu"];
  await call({});
  await call({});
  expect(recorded()).toEqual(["failed", "failed"]);
  state.broken = [];
  await call({});
  expect(recorded()).toEqual(["proven at 9000", "proven at 9000"]);
  expect(events).toEqual(["unproven", "unproven", "proven", "proven"].map((t) => `fencing.${t}`));
});

test("the failure of one device says nothing about a node that has another", async () => {
  const { call, state, recorded } = cluster(["pdu", "ipmi"]);
  state.broken = ["pdu"];
  await call({ device: "pdu" });
  expect(recorded()).toEqual(["proven at 1000", "proven at 1000"]);
  await call({});
  expect(recorded()).toEqual(["proven at 9000", "proven at 9000"]);
});

test("clears the device check of a node that no device covers any more", async () => {
  const { call, recorded } = cluster([]);
  await call({});
  expect(recorded()).toEqual(["unknown", "unknown"]);
});

test("the results are returned even if they cannot be recorded", async () => {
  const { call, state } = cluster(["pdu"]);
  state.canCommit = false;
  expect((await call({})).proofs.map(({ isProven }) => isProven)).toEqual([true, true]);
});

test("a test gives way to a fencing, and then neither passes nor records anything", async () => {
  const { call, state, events, recorded } = cluster(["pdu"]);
  state.isFencing = true;
  const untested = { isProven: false, detail: expect.stringMatching(/^not tested/) };
  expect((await call({})).proofs).toMatchObject([untested, untested]);
  expect([events, recorded()]).toEqual([[], ["proven at 1000", "proven at 1000"]]);
});
