import { emptyCib } from "@quorate/cib";
import { LEDGER_TRIM_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { applyCommand } from "../apply/apply.ts";
import type { Command } from "./command.ts";
import { FENCE_RECORDS_MAX, createReplica } from "./replica.ts";

function ledgerAt(featureLevel: number) {
  const replica = createReplica(["a", "b", "c"], emptyCib());
  replica.featureLevel = featureLevel;
  const apply = (command: object) =>
    applyCommand(replica, replica.applied + 1, { atMs: 1, ...command } as Command);
  const how = { action: "reboot", gateway: "a", devices: ["pdu"], reason: "lost" };
  const start = (fenceId: string, target: string) =>
    apply({
      kind: "fenceStarted",
      fenceId,
      target,
      bootId: replica.nodes.get(target)!.bootId,
      ...how,
    });
  const end = (fenceId: string, outcome: string) =>
    apply({ kind: "fenceEnded", fenceId, outcome, device: "pdu", detail: "" });
  const flood = (target: string): void => {
    for (let retry = 0; retry < FENCE_RECORDS_MAX + 10; retry += 1) {
      start(`retry${retry}`, target);
      end(`retry${retry}`, "failed");
    }
    expect(replica.fences).toHaveLength(FENCE_RECORDS_MAX);
  };
  start("first", "b");
  return { replica, apply, end, flood };
}

test.each(["b", "c"])("a slow fencing of b still counts after many retries for %s", (target) => {
  const { replica, end, flood } = ledgerAt(LEDGER_TRIM_LEVEL);
  flood(target);
  expect(end("first", "succeeded").error).toBeNull();
  expect(replica.nodes.get("b")?.condition).toBe("fenced");
});

test("a node's last reboot outlasts the retries for another node", () => {
  const { replica, end, flood } = ledgerAt(LEDGER_TRIM_LEVEL);
  end("first", "succeeded");
  flood("c");
  expect(replica.fences.slice(0, 2).map(({ fenceId }) => fenceId)).toEqual(["first", "retry11"]);
});

test("the reboot that began a node's boot outlasts the retries for that boot", () => {
  const { replica, apply, end, flood } = ledgerAt(LEDGER_TRIM_LEVEL);
  end("first", "succeeded");
  apply({ kind: "view", dc: "a", members: [{ node: "b", bootId: "b2" }], gone: [] });
  flood("b");
  expect(replica.fences[0]?.fenceId).toBe("first");
});

test("a false report of a device outlasts the retries with other devices", () => {
  const { replica, apply, end, flood } = ledgerAt(LEDGER_TRIM_LEVEL);
  end("first", "succeeded");
  apply({ kind: "view", dc: "a", members: [], gone: [{ node: "b", how: "lost", reason: "up" }] });
  flood("b");
  expect(replica.fences[0]).toMatchObject({ fenceId: "first", contradicted: true });
});

test("below its feature level, the ledger drops the oldest record as earlier releases do", () => {
  const { replica, flood } = ledgerAt(LEDGER_TRIM_LEVEL - 1);
  flood("c");
  expect(replica.fences[0]?.fenceId).toBe("retry10");
});
