/** Tests results that reach the log only in a claim. libs/sim has the whole scenarios. */
import { parseCib } from "@quorate/cib";
import { RETRY_LEVEL } from "@quorate/core";
import { LAST_NODE_META, type OperationResult } from "@quorate/executor";
import { expect, test } from "vitest";
import type { Command } from "./command.ts";
import { noteDeadDisks, serversOfDeadDisks } from "./dead-disks.ts";
import { createReplica } from "./replica.ts";

const started = (id: string, callId: number): string =>
  `<lrm_resource id="${id}" class="ocf" provider="quorate" type="T"><lrm_rsc_op id="${id}_last_0"
    operation="start" interval="0" call-id="${callId}" rc-code="0" op-status="0"/></lrm_resource>`;
const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
  <configuration><crm_config/><nodes><node id="n1" uname="n1"/></nodes><resources><group id="g">
    <primitive id="fs" class="ocf" provider="quorate" type="Filesystem"/>
    <primitive id="server" class="ocf" provider="quorate" type="PVFS2"/>
  </group></resources><constraints/></configuration>
  <status><node_state id="n1" uname="n1"><lrm id="n1"><lrm_resources>
    ${started("fs", 1)}${started("server", 2)}
  </lrm_resources></lrm></node_state></status></cib>`;

/** Reads `CALL TASK RESOURCE RC`. A failed start has found no disk on the last node. */
function resultOf(text: string): OperationResult {
  const [callId, task, resource, rc] = text.split(" ");
  const meta = { [LAST_NODE_META]: "true" };
  const operation = { resource, task, intervalMs: task === "monitor" ? 1 : 0, targetRc: 0, meta };
  const outcome = { status: "done", rc: Number(rc), exitReason: "", cause: "disk" };
  return { operation, callId: Number(callId), ...outcome } as unknown as OperationResult;
}

function heldAfter(claims: readonly (readonly string[])[], featureLevel = RETRY_LEVEL): boolean {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const replica = Object.assign(createReplica(["n1"], parsed.value.cib), { featureLevel });
  const all = [
    ...claims.map((texts) => ({ kind: "joined", node: "n1", history: texts.map(resultOf) })),
    { kind: "results", node: "n2", results: [resultOf("1 start fs 1")] },
  ];
  for (const command of all) noteDeadDisks(replica, command as unknown as Command, replica.cib);
  return serversOfDeadDisks(replica).includes("server");
}

test.each<[string, string[][], boolean]>([
  ["a healthy history", [["1 start fs 0", "2 start server 0"]], false],
  ["a failed monitor", [["3 monitor fs 1", "1 start fs 0"]], true],
  [
    "a failed monitor, and a claim with the old start",
    [["3 monitor fs 1"], ["1 start fs 0"]],
    true,
  ],
  ["a failed monitor, and a restart", [["4 start fs 0", "3 monitor fs 1"]], false],
  ["a server that was stopped for a full disk", [["3 monitor server 6"]], false],
])("an unreadable disk after %s", (_, claims, isHeld) => {
  expect(heldAfter(claims)).toBe(isHeld);
});

test("below its feature level, the document stays as 0.8.0 would leave it", () => {
  expect(heldAfter([["3 monitor fs 1"]], RETRY_LEVEL - 1)).toBe(false);
});
