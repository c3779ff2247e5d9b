/**
 * Runs a cluster of sixteen real nodes, which elects a leader, loses seven nodes at once and keeps
 * working. Three nodes run resources. The other nodes are witnesses (vote-only nodes), because
 * sixteen full nodes would overload a small machine. Run this test with `npm run many-nodes`.
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const NODES = Number(process.env["QUORATE_MANY_NODES"] ?? "0");
/** The maximum number of nodes that can be lost while a majority remains. */
const LOST = Math.floor((NODES - 1) / 2);
const WORKERS = 3;
const START_MS = 10 * 60_000;
/**
 * The dead time is longer than the default, because a longer dead time also lowers the heartbeat
 * rate. At the default rate, sixteen nodes saturate two CPUs.
 */
const DEAD_MS = 3_000;

const names = Array.from({ length: NODES }, (_, index) => `node${index + 1}`);
let cluster: TestCluster;
beforeAll(async () => {
  if (NODES === 0) return;
  const witnesses = names.slice(WORKERS);
  cluster = await startTestCluster({
    nodes: NODES,
    groups: 1,
    witnesses,
    logLevel: "info",
    deadTimeMs: DEAD_MS,
    settledMs: START_MS,
  });
}, START_MS);
afterAll(() => cluster?.close());

async function write(node: string, value: string): Promise<void> {
  const done = await cluster.cli(node, "resource", "set-meta", "server0", "priority", value);
  expect(done).toMatchObject({ code: 0 });
}

test.runIf(NODES > 0)(
  `${LOST} of ${NODES} nodes lose power at once, and the others continue`,
  async () => {
    const last = names.at(-1)!;
    expect((await cluster.status(last)).votes.present).toBe(NODES);
    await write(last, "1");
    const dc = (await cluster.status(last)).dc!;
    const others = names.filter(
      (name) => name !== dc && name !== last && Number(name.slice(4)) > WORKERS,
    );
    const lost = [dc, ...others.slice(0, LOST - 1)];
    const startedMs = performance.now();
    await cluster.crash(...lost);
    const next = await cluster.until(
      "another DC",
      async () => {
        const status = await cluster.status(last);
        return status.haveQuorum && status.dc !== null && !lost.includes(status.dc) && status.dc;
      },
      STEP_TIMEOUT_MS,
    );
    measured(
      `from the loss of ${LOST} of ${NODES} nodes to ${next} as DC`,
      performance.now() - startedMs,
    );
    await write(last, "2");
    await cluster.until(
      "the group to run",
      async () => ![null, dc].includes(await cluster.nodeOf(0)),
      STEP_TIMEOUT_MS,
    );
    measured("... and until the group runs", performance.now() - startedMs);
    // Wait until the old DC's fencing is complete, because a fencing in progress would switch that
    // node off again after it boots
    await cluster.until(
      `${dc} to be fenced`,
      async () =>
        (await cluster.status(last)).fencingHistory.some(
          ({ target, outcome }) => target === dc && outcome === "succeeded",
        ),
      STEP_TIMEOUT_MS,
    );
    await cluster.powerOn(...lost);
    await cluster.until(
      `${NODES} votes`,
      async () => (await cluster.status(last)).votes.present === NODES,
      START_MS,
    );
  },
  START_MS,
);
