import { expect, test, vi } from "vitest";
import { ProxyHeartbeats } from "./proxy-heartbeats.ts";

const REPORT = { node: "n1", bootId: "b", session: "s", connectedQuorum: true, peers: [] };

function idleProxy({ natsLink = true, isThread = true }) {
  const state = { nowMs: 0, periodMs: 0, isAlive: isThread };
  const ports = {
    timers: {
      nowMs: () => state.nowMs,
      every(periodMs) {
        state.periodMs = periodMs;
        return () => {};
      },
    },
    send: vi.fn<() => void>(),
    onDownWhileIdle: vi.fn<() => void>(),
    pollLiveness: () => state.isAlive,
  };
  const config = { clusterId: "t", session: "p", beatIntervalMs: 100, deadTimeMs: 600, natsLink };
  const proxy = new ProxyHeartbeats(config, ports);
  proxy.tick();
  proxy.onReport({ ...REPORT, isIdle: true });
  return { proxy, ports, state };
}

test("idle mode slows the checks of a membership thread, but not those of a process", () => {
  expect(idleProxy({ isThread: true }).state.periodMs).toBe(250);
  expect(idleProxy({ isThread: false }).state.periodMs).toBe(100);
});

test("a hang in idle mode wakes the engine and starts proxy heartbeats at the full rate", () => {
  const { proxy, ports, state } = idleProxy({});
  Object.assign(state, { nowMs: 250, isAlive: false });
  proxy.tick();
  expect(ports.onDownWhileIdle).toHaveBeenCalledOnce();
  expect(ports.send).toHaveBeenCalledOnce();
  expect(state.periodMs).toBe(100);
});

test("without a NATS link, an exit in idle mode only wakes the engine", () => {
  const { proxy, ports } = idleProxy({ natsLink: false });
  proxy.onStreamClosed();
  expect(ports.onDownWhileIdle).toHaveBeenCalledOnce();
  expect(ports.send).not.toHaveBeenCalled();
});
