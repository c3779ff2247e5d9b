import { expect, onTestFinished, test, vi } from "vitest";
import { startWorker } from "../process/worker.ts";
import { RECORD_BYTES, createSignalMemory, signalsInMemory } from "./liveness-signals.ts";

test("the latest signal is seen once, with its age, and only for the service that sent it", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const signs = signalsInMemory(createSignalMemory());
  expect(signs.poll("executor")).toBeNull();
  vi.advanceTimersByTime(2 ** 31 - 30); // the 32-bit clock wraps below
  signs.signal("executor");
  signs.signal("executor", { diskWaitMs: 7, isIdle: true });
  vi.advanceTimersByTime(80);
  expect(signs.poll("membership")).toBeNull();
  expect(signs.poll("executor")).toEqual({ diskWaitMs: 7, isIdle: true, ageMs: 80 });
  expect(signs.poll("executor")).toBeNull();
});

test("a record with any wrong bit is no signal", () => {
  const memory = createSignalMemory();
  const signs = signalsInMemory(memory);
  for (let bit = 0; bit < 8 * RECORD_BYTES; bit++) {
    signs.signal("membership");
    memory[bit >> 5] ^= 1 << (bit % 32);
    expect(signs.poll("membership")).toBeNull();
  }
});

test("a signal from another thread is seen", async () => {
  const memory = createSignalMemory();
  const signs = signalsInMemory(memory);
  const module = JSON.stringify(new URL("./liveness-signals.ts", import.meta.url).href);
  const code = `import { workerData } from "node:worker_threads";
    const { signalsInMemory } = await import(${module});
    signalsInMemory(workerData).signal("membership");
    setInterval(() => {}, 1000);`;
  const worker = startWorker({
    url: new URL(`data:text/javascript,${encodeURIComponent(code)}`),
    name: "test",
    data: memory,
    onMessage: () => {},
    onExit: () => {},
  });
  await expect.poll(() => signs.poll("membership"), { timeout: 30_000 }).not.toBeNull();
  await worker.terminate();
});
