import { emptyCib } from "@quorate/cib";
import { DISK_LEVEL } from "@quorate/core";
import { DISK_META, type OperationResult } from "@quorate/executor";
import { expect, test } from "vitest";
import { heldUuids } from "./held-disks.ts";
import { addHolder, grantFor } from "./holder-ledger.ts";
import { recordClaim, recordLedgerResult } from "./ledger-updates.ts";
import { createReplica } from "./replica.ts";

/** Reads `TASK RC [REPORTED]`. A start was granted the disk `granted`. */
function resultOf(text: string, at: number): OperationResult {
  const [task = "", rc, uuid] = text.split(" ");
  const operation = {
    transitionKey: `0:${at}:0:dc`,
    resource: "fs",
    agent: { class: "ocf", provider: "quorate", type: "Filesystem" },
    task,
    intervalMs: 0,
    timeoutMs: 1_000,
    targetRc: 0,
    parameters: {},
    meta: task === "start" ? { [DISK_META]: "uuid=granted" } : {},
  };
  const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 0, queueMs: 0 };
  const outcome = { status: rc === "203" ? "cancelled" : "done", rc: Number(rc) } as const;
  const disk = uuid === undefined ? {} : { disk: `uuid=${uuid}` };
  return { operation, callId: at + 1, exitReason: "", ...outcome, ...times, ...disk };
}

function replicaAfter(texts: readonly string[], featureLevel = DISK_LEVEL) {
  const replica = Object.assign(createReplica(["n1"], emptyCib()), { featureLevel });
  for (const result of texts.map(resultOf)) recordLedgerResult(replica, "n1", result);
  return replica;
}

test.each([
  ["a start holds what it reports", ["start 0 granted"], ["granted"]],
  ["a start that needed no grant holds nothing", ["start 0"], []],
  ["a failed start may have mounted its disk", ["start 1"], ["granted"]],
  ["a start that asks for another disk holds neither", ["start 203 other"], []],
  ["a failed stop frees nothing", ["monitor 0 a", "stop 1"], ["a"]],
  ["nor does a probe that finds another disk", ["monitor 0 a", "monitor 0 b"], ["a", "b"]],
  ["a stop frees all", ["monitor 0 a", "monitor 0 b", "stop 0"], []],
])("%s", (_, results, want) => {
  expect(heldUuids(replicaAfter(results), "fs")).toEqual(want);
});

test("older releases could not reach a state with disks", () => {
  expect(heldUuids(replicaAfter(["monitor 0 a"], DISK_LEVEL - 1), "fs")).toEqual([]);
});

test("a claim passes the disk of a grant on to a holder that has a later result", () => {
  const history = ["monitor 1", "start 0 granted", "stop 1"].map(resultOf);
  const replica = replicaAfter(["monitor 1"]);
  addHolder(replica.ledger, grantFor("n1", history[1]!.operation));
  recordClaim(replica, "n1", { history, current: history, inProgress: [] });
  expect(heldUuids(replica, "fs")).toEqual(["granted"]);
});
