import {
  type CibOperation,
  emptyCib,
  leasedConstraint,
  moveConstraint,
  movesInForce,
  putConstraint,
} from "@quorate/cib";
import { applyCommand, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { MoveLeaseWatch } from "./move-lease-watch.ts";
import { SharedNodeWatch } from "./shared-node-watch.ts";

function bench(agent: string) {
  const replica = createReplica(["n1", "n2"], emptyCib());
  const members = [{ node: "n1", bootId: "b" }];
  applyCommand(replica, 1, { kind: "view", atMs: 1, dc: "n1", members, gone: [] });
  replica.lastChange = { ...replica.lastChange, atMs: 1 };
  const clock = { nowMs: 0 };
  const context = fakeTaskContext({ node: "n1", replica, clock });
  const change = (operation: CibOperation): void =>
    context.submit({ kind: "cib", atMs: 1, by: "test", operation }, (error) =>
      expect(error).toBeNull(),
    );
  const xml = `<primitive id="a" class="ocf" provider="quorate" type="${agent}"/>`;
  change({ kind: "create", section: "resources", xml, parentId: null });
  const run = (watch: { tick(): void }, seconds: number): void => {
    for (let left = seconds; left > 0; left -= 1) {
      clock.nowMs += 1_000;
      watch.tick();
    }
  };
  return { replica, context, change, run };
}

test("the DC deletes a leased move when it expires, and keeps other expired moves", () => {
  const { replica, context, change, run } = bench("Dummy");
  const move = { resource: "a", node: "n1", kind: "prefer", role: "Started" } as const;
  const endMs = context.timers.wallMs() + 60_000;
  change(putConstraint(replica.cib.root, leasedConstraint(move, endMs)));
  change(putConstraint(replica.cib.root, moveConstraint({ ...move, kind: "ban", endMs })));
  const watch = new MoveLeaseWatch(context);
  run(watch, 59);
  expect(movesInForce(replica.cib.root)).toHaveLength(2);
  run(watch, 60);
  expect(movesInForce(replica.cib.root)).toMatchObject([{ kind: "ban" }]);
});

test.each([
  ["PVFS2", 1],
  ["Dummy", 0],
])("in an idle hour with %s, shared nodes are looked for %i times", (agent, want) => {
  const { context, run } = bench(agent);
  let count = 0;
  const watch = new SharedNodeWatch(context, (_, onDone) => {
    count += 1;
    onDone([]);
  });
  run(watch, 3_600);
  expect([count, watch.findings]).toEqual([want, []]);
});
