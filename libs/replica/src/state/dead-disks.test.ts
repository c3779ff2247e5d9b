/** Tests results that reach the log in a claim, or after one. libs/sim has the whole scenarios. */
import { parseCib } from "@quorate/cib";
import { RETRY_LEVEL } from "@quorate/core";
import { LAST_NODE_META, type OperationResult } from "@quorate/executor";
import { expect, test } from "vitest";
import { applyCommand } from "../apply/apply.ts";
import type { Command } from "./command.ts";
import { serversOfDeadDisks } from "./dead-disks.ts";
import { createReplica, newNodeRecord } from "./replica.ts";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
  <configuration><crm_config/><nodes><node id="n1" uname="n1"/></nodes><resources><group id="g">
    <primitive id="fs" class="ocf" provider="quorate" type="Filesystem"/>
    <primitive id="server" class="ocf" provider="quorate" type="PVFS2"/>
  </group></resources><constraints/></configuration><status/></cib>`;

/** Reads `CALL TASK RESOURCE RC`. Every start is on the last node. */
function resultOf(text: string): OperationResult {
  const [callId = "", task = "", resource = "", rc] = text.split(" ");
  const operation = {
    transitionKey: `${callId}:1:0:dc`,
    resource,
    agent: { class: "ocf", provider: "quorate", type: "T" },
    task,
    intervalMs: task === "monitor" ? 10_000 : 0,
    timeoutMs: 20_000,
    targetRc: 0,
    parameters: {},
    meta: { [LAST_NODE_META]: "true" },
  };
  const outcome = { status: "done", rc: Number(rc), exitReason: "" } as const;
  const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 0, queueMs: 0 };
  return { operation, callId: Number(callId), ...outcome, ...times };
}

/** Applies each `claim: RESULT, ...` or `report: RESULT, ...` to a cluster whose server runs. */
function isHeldAfter(entries: readonly string[], featureLevel = RETRY_LEVEL): boolean {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const replica = Object.assign(createReplica(["n1"], parsed.value.cib), { featureLevel });
  replica.nodes.set("n1", { ...newNodeRecord(), condition: "member", bootId: "b" });
  for (const entry of ["claim: 1 start fs 0, 2 start server 0", ...entries]) {
    const [kind, texts = ""] = entry.split(": ");
    const results = texts.split(", ").map(resultOf);
    const from = { atMs: 1, node: "n1", session: "s" };
    const reportSequence = replica.nodes.get("n1")!.reportSequence + results.length;
    const command: Command =
      kind === "claim"
        ? { kind: "joined", ...from, bootId: "b", history: results }
        : { kind: "results", ...from, reportSequence, results };
    expect(applyCommand(replica, replica.applied + 1, command).error).toBeNull();
  }
  return serversOfDeadDisks(replica).includes("server");
}

const RUNNING = "1 start fs 0, 2 start server 0";
const FAILED = `claim: 3 monitor fs 1, ${RUNNING}`;
const STOPPED = "7 stop server 0, 8 stop fs 0";
const UNREADABLE = "report: 20 stop server 0, 21 stop fs 0, 22 start fs 1";

test.each<[string, string[], boolean]>([
  ["a healthy history", [], false],
  ["a failed monitor", [FAILED], true],
  ["a failed monitor, and a claim with the old starts", [FAILED, `claim: ${RUNNING}`], true],
  ["a failed monitor, and a restart", ["claim: 4 start fs 0, 3 monitor fs 1"], false],
  ["a server that was stopped for a full disk", ["report: 3 monitor server 6"], false],
  ["a failure that only a report has", [`claim: ${STOPPED}`, "report: 3 monitor fs 1"], true],
  ["a failure that has followed the stop", ["report: 7 stop server 0, 8 monitor fs 1"], false],
])("an unreadable disk after %s", (_, entries, isHeld) => {
  expect(isHeldAfter([...entries, UNREADABLE])).toBe(isHeld);
});

test("a late report does not hold a server that has been started since", () => {
  const late = "report: 3 monitor fs 1, 5 stop fs 0, 6 start fs 1, 8 start fs 0, 9 start server 0";
  expect(isHeldAfter(["claim: 8 start fs 0, 9 start server 0", late])).toBe(false);
});

test("below its feature level, the document stays as 0.8.0 would leave it", () => {
  expect(isHeldAfter([FAILED, UNREADABLE], RETRY_LEVEL - 1)).toBe(false);
});
