/** Liveness signals and exit notifications from a service in the same process. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type MembershipInput, NearMissDetector, daemonDownBeat } from "@quorate/membership";
import {
  createRingSeal,
  createRpcClient,
  createSignalMemory,
  serveRpc,
  signalsInMemory,
  silentLogger,
  systemClock,
} from "@quorate/runtime";
import { MembershipServiceClient, partToProto } from "@quorate/wire";
import { expect, test } from "vitest";
import { HeartbeatHandler } from "./heartbeat-handler.ts";
import { readSchedulingCounters } from "./kernel-cpu-delay-counters.ts";
import { sealBeat } from "./packet.ts";
import { openSignals } from "./service.ts";

const TICK_MS = 250;

test("a service's last liveness signal does not revive it after it has exited", async () => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-heartbeat-"));
  const signs = signalsInMemory(createSignalMemory());
  const heard: string[] = [];
  const core = {
    get nextTickMs() {
      return performance.now() + TICK_MS;
    },
    step(input: MembershipInput) {
      if ("part" in input) heard.push(`${input.kind} ${input.part}`);
      return [];
    },
  };
  const handler = new HeartbeatHandler({
    core,
    signals: signs,
    nearMisses: new NearMissDetector(
      { node: "n1", session: "s", beatIntervalMs: TICK_MS },
      { readCounters: readSchedulingCounters, onRecorded: () => {} },
    ),
    keys: { ring: { ring: { key: "k", former: null } } },
    clusterId: "t",
    paths: { data: dir },
    known: { names: ["n1"] },
    log: silentLogger,
    clock: systemClock,
  } as unknown as ConstructorParameters<typeof HeartbeatHandler>[0]);
  const address = `unix:${dir}/s`;
  const rpc = await serveRpc({
    addresses: [address],
    services: [handler.rpc.service],
    log: silentLogger,
  });
  const client = createRpcClient(MembershipServiceClient, address);
  try {
    handler.start();
    const stream = client.watch({
      signIntervalMs: 50,
      wantsRecords: true,
      part: partToProto("policyEngine"),
    });
    stream.on("error", () => {}); // the stream is cancelled below
    await new Promise((resolve) => stream.once("data", resolve));
    signs.signal("policyEngine");
    await expect.poll(() => heard).toEqual(["progress policyEngine"]);
    signs.signal("policyEngine");
    stream.cancel();
    await expect.poll(() => heard).toContain("partEnded policyEngine");
    await sleep(2 * TICK_MS);
    expect(heard.at(-1)).toBe("partEnded policyEngine");
  } finally {
    handler.stop();
    client.close();
    await rpc.close(100);
    rmSync(dir, { recursive: true, force: true });
  }
});

test("in idle mode, a heartbeat that causes no tick still renews the liveness signal", () => {
  const signals = signalsInMemory(createSignalMemory());
  const ring = createRingSeal({ key: "only-for-this-test", former: null });
  const handler = new HeartbeatHandler({
    core: { isIdle: true, step: () => [] },
    signals,
    nearMisses: { onBeat: () => {} },
    keys: { ring, noteCurrentKey: () => {} },
    clusterId: "t",
    paths: { data: "/nonexistent" },
    log: silentLogger,
    clock: systemClock,
  });
  const report = { node: "n2", bootId: "b", session: "s", peers: [] };
  const progress = { policyEngineAgeMs: 0, executorAgeMs: 0 };
  const sender = { report, progress, session: "s", sequence: 1 };
  const beat = daemonDownBeat({ clusterId: "t", link: "nats", ...sender });
  handler.onPacket(sealBeat(beat, ring)[0]!, "nats");
  expect(signals.poll("membership")).not.toBeNull();
});

test("no records are offered if heartbeats are rarer than liveness signals", () => {
  const open = (beatIntervalMs: number) =>
    openSignals({ config: { membership: { beatIntervalMs } }, signs: createSignalMemory() });
  expect(open(500)).not.toBeNull();
  expect(open(2_000)).toBeNull();
});
