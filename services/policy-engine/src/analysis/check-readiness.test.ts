import { parseCib } from "@quorate/cib";
import { changeNodeState, createReplica, withTransientAttributes } from "@quorate/replica";
import { expect, test } from "vitest";
import {
  type ReadinessParts,
  createObserverLimit,
  createReadinessCheck,
} from "./check-readiness.ts";

test("observers who poll every second cause two new checks a minute", () => {
  let nowMs = 0;
  const isTurn = createObserverLimit(() => nowMs);
  const granted: number[] = [];
  for (; nowMs < 60_000; nowMs += 1_000) if (isTurn()) granted.push(nowMs);
  expect(granted).toEqual([0, 30_000]);
});

test("the evaluation gets the failed fencings that the scheduler's input hides", async () => {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const replica = createReplica(["n1", "n2"], parsed.value.cib);
  const note = new Map([["#private:quorate-failed-fencings", "12 1000 n2 pdu access denied"]]);
  const cib = changeNodeState(replica.cib, "n1", (state) => withTransientAttributes(state, note));
  const jobs: unknown[] = [];
  const check = createReadinessCheck({
    findSecretLacks: async () => [],
    config: { node: "n1", membership: {}, policyEngine: {} },
    live: { present: { nodes: [] } },
    engine: {
      replica: { ...replica, cib, view: { id: 0, members: [{ node: "n1" }] } },
      electorate: { voters: ["n1", "n2"], learners: [] },
    },
    preflight: { nodeCheck: () => null },
    analyst: { run: (_name: string, _cib: unknown, job: unknown) => jobs.push(job) },
  } as unknown as ReadinessParts);
  await check({ thorough: false });
  expect(jobs).toMatchObject([{ peerFailures: [{ target: "n2", devices: ["pdu"], count: 12 }] }]);
});
