/** Tests the positions and heartbeats of event streams on a real single-node policy-engine. */
import type { EventPosition } from "@quorate/client";
import { ROLE_CIB } from "@quorate/fixtures/access-control-cluster";
import {
  type SingleNodeCluster,
  startSingleNodeCluster,
} from "@quorate/fixtures/single-node-cluster";
import { createLocalRpcClient, serviceAddress } from "@quorate/runtime";
import { EventServiceClient } from "@quorate/wire";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { reportLiveness } from "./stream-liveness.ts";

let node: SingleNodeCluster;
beforeAll(async () => {
  node = await startSingleNodeCluster({ cluster: "c", cib: ROLE_CIB });
  await node.client.raiseAlarm({ type: "test.note", severity: "info", message: "hi", data: {} });
});
afterAll(() => node.stop());

async function readFrom(from: EventPosition): Promise<readonly string[]> {
  const seen: string[] = [];
  await node.client.followEvents({
    live: false,
    from,
    onEvent: ({ type }) => {
      if (type === "test.note") seen.push(type);
    },
    onGap: () => void seen.push("gap"),
    onError: ({ code }) => void seen.push(code),
  }).ended;
  return seen;
}

test.each([
  [{ index: 48_213, founding: "earlier" }, ["gap", "test.note"]],
  [{ index: 1, founding: "earlier" }, ["gap", "test.note"]],
  [{ index: 48_213 }, ["QUORATE_NOT_FOUND"]],
  [{ index: 1 }, ["test.note"]],
])("the position %j gives %j", async (position, want) => {
  expect(await readFrom({ ...position, ordinal: 0 })).toEqual(want);
});

test("a stream has heartbeats only on request", async () => {
  const client = createLocalRpcClient(
    EventServiceClient,
    serviceAddress(node.folder, "policy-engine"),
  );
  const beatsOf = (more: object): unknown[] => {
    const beats: unknown[] = [];
    const stream = client.follow({ fromIndex: 0, fromOrdinal: 0, live: true, ...more });
    stream.on("data", ({ heartbeat }) => heartbeat && beats.push(heartbeat)).on("error", () => {});
    stopping.push(stream);
    return beats;
  };
  const stopping: { cancel(): void }[] = [];
  const [without, asked] = [beatsOf({}), beatsOf({ heartbeatMs: 100 })];
  await expect.poll(() => asked.slice(0, 3)).toEqual(Array(3).fill({ hasQuorum: true }));
  expect(without).toEqual([]);
  for (const stream of stopping) stream.cancel();
  client.close();
});

test("a stream that requires quorum outlasts an election, but not the loss of quorum", () => {
  vi.useFakeTimers();
  const engine = { connectedQuorum: true, raftStatus: { leader: "n1" } };
  const [fail, closers] = [vi.fn(), [] as (() => void)[]];
  const stream = { fail, onClose: (close: () => void) => closers.push(close) };
  reportLiveness({ requireQuorum: true } as never, stream as never, engine as never);
  for (const connectedQuorum of [false, true, false]) {
    engine.connectedQuorum = connectedQuorum;
    vi.advanceTimersByTime(2_000);
  }
  expect(fail).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1_000);
  expect(fail.mock.lastCall).toMatchObject([{ code: "QUORATE_NO_QUORUM" }]);
  for (const close of closers) close();
  vi.useRealTimers();
});
