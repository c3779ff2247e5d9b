import { expect, onTestFinished, test, vi } from "vitest";
import { ProxyHeartbeats } from "./proxy-heartbeats.ts";

const REPORT = { node: "n1", bootId: "b", session: "s", connectedQuorum: true, peers: [] };

function idleProxy({ natsLink = true, isPolled = true }) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const nowMs = () => vi.getMockedSystemTime()!.getTime();
  const timer = (start) => (ms, act) => {
    const id = start(act, ms);
    return () => clearTimeout(id);
  };
  let writtenAtMs: number | null = null;
  const ports = {
    timers: { nowMs, after: timer(setTimeout), every: timer(setInterval) },
    send: vi.fn<() => void>(),
    onDownWhileIdle: vi.fn<() => void>(),
    pollLiveness: vi.fn<() => number | null>(() => {
      const ageMs = writtenAtMs === null ? null : nowMs() - writtenAtMs;
      writtenAtMs = null;
      return ageMs;
    }),
  };
  const config = { clusterId: "t", session: "p", beatIntervalMs: 100, deadTimeMs: 600, natsLink };
  const proxy = new ProxyHeartbeats(config, ports);
  proxy.onReport({ ...REPORT, isIdle: true });
  const signal = (times: number, gapMs = 100) => {
    for (let count = 0; count < times; count++) {
      vi.advanceTimersByTime(gapMs);
      if (isPolled) writtenAtMs = nowMs();
      else proxy.onLivenessSignal();
    }
  };
  signal(3);
  ports.pollLiveness.mockClear();
  return { proxy, ports, signal };
}

test("idle mode halves the checks of membership", () => {
  const { proxy, ports, signal } = idleProxy({});
  signal(100);
  expect(ports.pollLiveness).toHaveBeenCalledTimes(50);
  proxy.onReport(REPORT);
  signal(100);
  expect(ports.pollLiveness).toHaveBeenCalledTimes(150);
  proxy.stop();
  proxy.onReport(REPORT);
  expect(vi.getTimerCount()).toBe(0);
});

test.each([true, false].flatMap((isPolled) => [1, 2, 3].map((count) => ({ isPolled, count }))))(
  "a hang in idle mode is noticed 250 ms after the last signal: %o",
  ({ isPolled, count }) => {
    const { ports, signal } = idleProxy({ isPolled });
    signal(count);
    vi.advanceTimersByTime(251);
    expect(ports.onDownWhileIdle).toHaveBeenCalledOnce();
    expect(ports.send).toHaveBeenCalledOnce();
    vi.advanceTimersByTime(300);
    expect(ports.send).toHaveBeenCalledTimes(4);
  },
);

test("a membership service that waits for a failed predecessor does not count as hung", () => {
  const { ports, signal } = idleProxy({});
  signal(20, 210);
  expect(ports.send).not.toHaveBeenCalled();
});

test("without a NATS link, an exit in idle mode only wakes the engine", () => {
  const { proxy, ports } = idleProxy({ natsLink: false });
  proxy.onStreamClosed();
  vi.advanceTimersByTime(1_000);
  expect(ports.onDownWhileIdle).toHaveBeenCalledOnce();
  expect(ports.send).not.toHaveBeenCalled();
});
