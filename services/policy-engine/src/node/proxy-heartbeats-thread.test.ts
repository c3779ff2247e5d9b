/**
 * The membership service runs as a thread in this test, so it signals that it is alive through
 * shared memory.
 */
import {
  LivenessLink,
  createRingSeal,
  createSignalMemory,
  loadConfig,
  signalsInMemory,
  silentLogger,
} from "@quorate/runtime";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { startProxyHeartbeats } from "./proxy-heartbeats.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-signs-"));
afterEach(() => {
  vi.useRealTimers();
  rmSync(dir, { recursive: true, force: true });
});

test("sends proxy heartbeats only while the membership thread hangs", () => {
  const file = join(dir, "quorate.yaml");
  const nodes = [{ name: "n1", address: "127.0.0.1" }];
  const nats = { servers: ["nats://127.0.0.1:1"] };
  writeFileSync(file, JSON.stringify({ cluster: "t", node: "n1", nodes, nats }));
  vi.useFakeTimers();
  const memory = createSignalMemory();
  const signs = signalsInMemory(memory);
  const liveness = new LivenessLink({ service: "policyEngine", run: dir, memory });
  liveness.onOffer(signs.id);
  let sent = 0;
  const proxy = startProxyHeartbeats({
    config: loadConfig({ file, env: {} }),
    bus: { publish: () => void (sent += 1) },
    seal: createRingSeal({ key: "only-for-this-test", former: null }),
    clock: { nowMs: () => Date.now(), wallMs: () => Date.now() },
    log: silentLogger,
    liveness,
  });
  const session = "s";
  proxy.onReport({
    node: "n1",
    bootId: "b",
    session,
    sequence: 1,
    connectedQuorum: true,
    peers: [],
  });
  const pass = (ms: number, isAlive: boolean): number => {
    const before = sent;
    for (let at = 0; at < ms; at += 20) {
      if (isAlive) signs.signal("membership");
      vi.advanceTimersByTime(20);
    }
    return sent - before;
  };
  expect(pass(3_000, true)).toBe(0);
  const made = pass(1_000, false);
  // one proxy heartbeat per 100 ms, starting after a third of the dead time
  expect([8, 9]).toContain(made);
  expect(pass(1_000, true)).toBe(0);
  proxy.stop();
});
