import { emptyCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { applyCommand } from "../apply/apply.ts";
import { createReplica } from "./replica.ts";
import { comparableState, stateOf } from "./snapshot-state.ts";

function stateAfter(change: object) {
  const replica = createReplica(["n1"], emptyCib());
  const about = { node: null, resource: null, data: {}, message: "one wording" };
  const alarm = { kind: "alarm", atMs: 1, requestId: "r", type: "test.note", severity: "info" };
  applyCommand(replica, 1, { ...alarm, ...about, ...change });
  replica.requests.set("rejected", { code: "QUORATE_UNSAFE", ...about, ...change });
  return comparableState(stateOf(replica));
}

test("replicas that differ only in the wording of messages compare equal", () => {
  expect(stateAfter({ message: "another wording" })).toEqual(stateAfter({}));
  expect(stateAfter({ severity: "error" })).not.toEqual(stateAfter({}));
});
