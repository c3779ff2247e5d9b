import { parseCib } from "@quorate/cib";
import { createReplica } from "@quorate/replica";
import type { FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import { silentLogger } from "@quorate/runtime";
import { expect, test } from "vitest";
import { createProofKeeper } from "./proof-keeper.ts";

const CIB = `<cib admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config/><nodes/>
  <resources><primitive id="pdu" class="stonith" type="fence_x"><instance_attributes id="i">
    <nvpair id="i1" name="pcmk_host_list" value="a b"/></instance_attributes></primitive>
  </resources><constraints/></configuration><status/></cib>`;

const SETTLED_MS = 20_000;

/** A node with the log of a cluster of two; `dc` leads it. */
function keeper(dc: string, intervalMs = 60_000) {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error("the document is valid");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  const members = ["a", "b"].map((node) => ({ node, bootId: `${node}1` }));
  replica.view = { id: 1, dc, members, atMs: 0 };
  const [asked, submitted]: [string[], string[]] = [[], []];
  let nowMs = 0;
  const proofs = createProofKeeper({
    engine: {
      replica,
      report: null,
      connectedQuorum: true,
      raftStatus: { role: dc === "a" ? "leader" : "follower" } as never,
    },
    node: "a",
    intervalMs,
    newId: () => "id",
    log: silentLogger,
    clock: { nowMs: () => nowMs, wallMs: () => 1_000_000 + nowMs },
    async askGateway(
      gateway: string,
      { fenceId, action, target }: FenceRequest,
    ): Promise<FenceReply> {
      asked.push(`${action} of ${target} by ${gateway}`);
      const reply = { fenceId, outcome: "succeeded", powered: true, device: "pdu" } as const;
      return { ...reply, detail: "on", targets: [], elapsedMs: 1 };
    },
    requests: {
      async submit(make) {
        const command = make("q");
        submitted.push(command.kind === "attribute" ? `${command.node} ${command.value}` : "");
        return { index: 1, error: null, events: [] };
      },
    },
  });
  const pass = async (ms: number): Promise<void> => {
    for (const endMs = nowMs + ms; nowMs < endMs; nowMs += 1_000) await proofs.tick();
  };
  return { asked, submitted, pass };
}

test("the DC reads the power of each node by another, and the log keeps the proof", async () => {
  const { asked, submitted, pass } = keeper("a");
  await pass(SETTLED_MS);
  expect(asked).toEqual(["status of a by b", "status of b by a"]);
  expect(submitted).toEqual(["a proven=1010", "b proven=1012"]);
});

test("no other node asks, nor the DC when it is told not to", async () => {
  for (const { asked, pass } of [keeper("b"), keeper("a", 0)]) {
    await pass(SETTLED_MS);
    expect(asked).toEqual([]);
  }
});
