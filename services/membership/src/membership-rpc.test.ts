/** A service's last progress report may arrive before its stream opens, or after it ends. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  createRpcClient,
  createSignalMemory,
  serveRpc,
  signalsInMemory,
  silentLogger as log,
  unaryCall,
} from "@quorate/runtime";
import { MembershipServiceClient, partToProto } from "@quorate/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import { createMembershipRpc } from "./membership-rpc.ts";

const EXECUTOR = partToProto("executor");

async function start() {
  const dir = mkdtempSync(join(tmpdir(), "quorate-membership-"));
  const address = `unix:${dir}/s`;
  const inputs: string[] = [];
  const signals = signalsInMemory(createSignalMemory());
  const rpc = createMembershipRpc({
    signals,
    present: () => null,
    progress: (part) => inputs.push(`progress ${part}`),
    partEnded: (part) => inputs.push(`ended ${part}`),
    log,
  });
  const server = await serveRpc({ addresses: [address], services: [rpc.service], log });
  const client = createRpcClient(MembershipServiceClient, address);
  onTestFinished(async () => {
    client.close();
    await server.close(100);
    rmSync(dir, { recursive: true });
  });
  return {
    inputs,
    rpc,
    signals,
    report: (more = {}) =>
      unaryCall(client, "reportProgress", { part: EXECUTOR, diskWaitMs: 0, ...more }, 60_000),
    watch: async (part: number, more = {}) => {
      const stream = client.watch({ signIntervalMs: 1_000, part, ...more });
      const received: { recordsId?: string }[] = [];
      stream.on("data", (response) => received.push(response));
      stream.on("error", () => {}); // every stream is cancelled or cut
      await once(stream, "data");
      return Object.assign(stream, { received });
    },
  };
}

test("a service's progress counts only while its end would be noticed", async () => {
  const { inputs, report, watch } = await start();
  await watch(partToProto("policyEngine"));
  await report();
  const stream = await watch(EXECUTOR);
  await report();
  stream.cancel();
  await expect.poll(() => inputs).toContain("ended executor");
  await report();
  expect(inputs).toEqual(["progress executor", "ended executor"]);
});

test("the stream of another client does not make an executor's progress count", async () => {
  const { inputs, report, watch } = await start();
  await watch(0);
  await report();
  expect(inputs).toEqual([]);
});

test("a record counts only if it was written during the service's stream", async () => {
  const { rpc, signals, watch } = await start();
  signals.signal("executor");
  expect(rpc.pollSignal("executor")).toBeNull();
  const { received } = await watch(EXECUTOR, { wantsRecords: true });
  expect(received[0]!.recordsId).toBe(signals.id);
  expect(rpc.pollSignal("executor")).toBeNull();
  signals.signal("executor");
  expect(rpc.pollSignal("executor")).not.toBeNull();
});

test("keepalives end only for a service that uses the records, until a write fails", async () => {
  const { rpc, signals, report, watch } = await start();
  const older = await watch(EXECUTOR, { signIntervalMs: 20 });
  const newer = await watch(EXECUTOR, { signIntervalMs: 20, wantsRecords: true });
  const countKeepalives = async () => {
    const [before, olderBefore] = [newer.received.length, older.received.length];
    rpc.signal();
    await expect.poll(() => older.received.length).toBeGreaterThan(olderBefore + 3);
    return newer.received.length - before;
  };
  await report({ usesRecords: false });
  expect(await countKeepalives()).toBeGreaterThan(1);
  await report({ usesRecords: true });
  await countKeepalives(); // some may have been in flight
  expect(await countKeepalives()).toBe(0);
  vi.spyOn(signals, "signal").mockReturnValue(false);
  expect(await countKeepalives()).toBe(1);
  expect(older.received.filter(({ recordsId }) => recordsId)).toEqual([]);
});
