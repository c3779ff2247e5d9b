/**
 * An executor still holds the failures that a cleanup removed from the CIB, and sends those
 * failures to each new DC.
 */
import { parseCib } from "@quorate/cib";
import { FEATURE_LEVEL } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import { readState } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { applyCommand } from "../apply/apply.ts";
import type { Command } from "./command.ts";
import { createReplica } from "./replica.ts";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
  <resources><primitive id="db" class="ocf" provider="x" type="y"/>
  <primitive id="web" class="ocf" provider="x" type="y"/></resources>
  <constraints/></configuration><status/></cib>`;

/**
 * Parses a result from `words`: call id, resource, task and exit code. By default, call N ends at
 * second N.
 */
function result(words: string, second?: number): OperationResult {
  const [callId = "", resource = "", task = "", rc = ""] = words.split(" ");
  const targetRc = task === "monitor" ? 7 : 0;
  const atMs = (second ?? Number(callId)) * 1_000 + 500;
  return {
    operation: {
      transitionKey: `1:${callId}:${targetRc}:k`,
      resource,
      agent: { class: "ocf", provider: "x", type: "y" },
      task,
      intervalMs: 0,
      timeoutMs: 20_000,
      targetRc,
      parameters: {},
      meta: {},
    },
    callId: Number(callId),
    status: "done",
    rc: Number(rc),
    exitReason: "",
    startedAtMs: atMs,
    rcChangedAtMs: atMs,
    execMs: 1,
    queueMs: 0,
  };
}

const FAILED = ["1 db start 1", "2 web start 1", "3 db stop 0", "4 web stop 0"].map((words) =>
  result(words),
);

/** Node a, on which db and web have failed and db was cleaned up. */
function cleanedUp(featureLevel = FEATURE_LEVEL) {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error("the CIB has errors");
  const replica = createReplica(["a"], parsed.value.cib);
  replica.featureLevel = featureLevel;
  const apply = (command: Command): void =>
    expect(applyCommand(replica, replica.applied + 1, command).error).toBeNull();
  /**
   * Simulates a new DC reading the executor's history. Returns the failures that the status then
   * shows.
   */
  const claim = (history: readonly OperationResult[], bootId = "a1"): string[] => {
    apply({ kind: "view", atMs: 1, dc: "a", members: [{ node: "a", bootId }], gone: [] });
    apply({ kind: "joined", atMs: 1, node: "a", bootId, session: "s", history });
    const { failedOperations } = readState(replica.cib, 100_000);
    return failedOperations.map(({ resource, task }) => `${resource} ${task}`).toSorted();
  };
  expect(claim(FAILED)).toEqual(["db start", "web start"]);
  apply({ kind: "cleanup", atMs: 5, requestId: "r", resource: "db", node: null, by: "root" });
  return { replica, claim };
}

test("failures that were cleaned up stay removed, however often the DC changes", () => {
  const { claim } = cleanedUp();
  const history = [...FAILED, result("5 db monitor 7")];
  expect([claim(history), claim(history)]).toEqual([["web start"], ["web start"]]);
});

test("they stay removed if the DC changes before the resource is probed again", () => {
  expect(cleanedUp().claim(FAILED)).toEqual(["web start"]);
});

test("a failure after the cleanup that no DC has recorded is shown", () => {
  expect(cleanedUp().claim([...FAILED, result("6 db stop 1")])).toEqual(["db stop", "web start"]);
});

test("a later failure is shown even if the executor reuses a call id", () => {
  expect(cleanedUp().claim([result("1 db start 1", 60)])).toEqual(["db start"]);
});

test("a cleanup does not affect the node's next boot", () => {
  expect(cleanedUp().claim(FAILED, "a2")).toEqual(["db start", "web start"]);
});

test("below feature level 5 the replica behaves like an older version", () => {
  const { replica, claim } = cleanedUp(4);
  expect(replica.nodes.get("a")).not.toHaveProperty("cleaned");
  expect(claim(FAILED)).toEqual(["db start", "web start"]);
});

test("a monitor does not bring back a deleted resource that was cleaned up", () => {
  const { replica, claim } = cleanedUp();
  const apply = (command) => applyCommand(replica, replica.applied + 1, { atMs: 9, ...command });
  const monitor = result("6 disk monitor 0");
  Object.assign(monitor.operation, { intervalMs: 10_000, targetRc: 0 });
  const history = [result("5 disk start 0"), monitor];
  claim(history);
  expect(replica.ledger.holders.has("disk")).toBe(true);
  apply({ kind: "cleanup", requestId: "forget", resource: "disk", node: null, by: "root" });
  claim(history);
  const results = [{ ...monitor, rc: 1 }];
  apply({ kind: "results", node: "a", session: "s", reportSequence: 1, results });
  expect(replica.ledger.holders.has("disk")).toBe(false);
  expect(readState(replica.cib, 100_000).resources.map(({ id }) => id)).toEqual(["db", "web"]);
});
