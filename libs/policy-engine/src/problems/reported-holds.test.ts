import { emptyCib } from "@quorate/cib";
import type { Refusal } from "@quorate/interlock";
import { type NodeCondition, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import type { DcProgress } from "@quorate/health";
import { lastingHolds } from "./reported-holds.ts";

const START: Refusal = {
  rule: "copies",
  task: "start",
  resource: "db",
  node: "a",
  holders: [{ resource: "db", node: "b", role: "started", basis: "active" }],
};

interface Given extends Partial<DcProgress> {
  readonly condition?: NodeCondition;
  readonly suspects?: readonly { readonly node: string }[];
}

function holds({ condition = "member", suspects = [], state = "held", paused = null }: Given) {
  const replica = createReplica(["a", "b"], emptyCib());
  replica.nodes.set("b", { ...replica.nodes.get("b")!, condition });
  return lastingHolds({ replica, refusals: [START], suspects }, () => ({ state, paused }), 0);
}

test.each<Given>([{}, { condition: "left" }])("a refused start is critical: %j", (given) => {
  const remedy = expect.stringContaining("quorate resource confirm-stopped db --node b");
  expect(holds(given)).toMatchObject([{ severity: "critical", reason: "copy", remedy }]);
});

test.each<Given>([
  { condition: "lost" },
  { condition: "fencing" },
  { suspects: [{ node: "b" }] },
  { paused: "b" },
  { state: "working" },
])("a start that only waits raises no alarm of its own: %j", (given) => {
  expect(holds(given)).toEqual([]);
});
