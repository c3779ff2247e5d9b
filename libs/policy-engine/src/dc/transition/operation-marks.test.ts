import { emptyCib } from "@quorate/cib";
import { HOLDER_META } from "@quorate/executor";
import { applyCommand, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { Grants } from "./grants.ts";
import { withOperationMarks } from "./operation-marks.ts";

const GRANT = { resource: "db", node: "n1", role: "started", grant: "1:1:0:dc" } as const;
const AGENT = { class: "ocf", provider: "heartbeat", type: "Dummy" };

// An executor that lacks the resource's secret fails a marked probe, and blocks a marked start
test.each(["monitor", "start"])("only a grant that was sent marks the next %s", (task) => {
  const replica = createReplica(["n1"], emptyCib());
  const apply = (command) => applyCommand(replica, replica.applied + 1, { atMs: 1, ...command });
  apply({ kind: "view", dc: "n1", gone: [], members: [{ node: "n1", bootId: "a" }] });
  const grants = new Grants(replica);
  grants.open([GRANT]);
  apply({ kind: "transitionStarted", transition: 1, trigger: "", reasons: [], grants: [GRANT] });
  const place = { resource: "db", node: "n1", agent: AGENT, parameters: {}, meta: {} };
  const action = { id: 0, kind: "rsc", task, intervalMs: 0, after: [], ...place };
  const isMarked = (): boolean =>
    HOLDER_META in withOperationMarks({ actions: [action] }, replica, grants).actions[0]!.meta;
  expect(isMarked()).toBe(false);
  grants.forget([GRANT.grant]);
  expect(isMarked()).toBe(true);
});
