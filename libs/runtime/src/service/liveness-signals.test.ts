import { expect, test } from "vitest";
import { startWorker } from "../process/worker.ts";
import { LivenessSignals } from "./liveness-signals.ts";

test("a signal is seen once, and only for the service that sent it", () => {
  const signs = new LivenessSignals();
  expect(signs.hasSignalled("executor")).toBe(false);
  signs.signal("executor");
  signs.signal("executor");
  expect(signs.hasSignalled("membership")).toBe(false);
  expect(signs.hasSignalled("executor")).toBe(true);
  expect(signs.hasSignalled("executor")).toBe(false);
});

test("a signal from another thread is seen", async () => {
  const signs = new LivenessSignals();
  const module = JSON.stringify(new URL("./liveness-signals.ts", import.meta.url).href);
  const code = `import { workerData } from "node:worker_threads";
    const { LivenessSignals } = await import(${module});
    new LivenessSignals(workerData).signal("membership");
    setInterval(() => {}, 1000);`;
  const worker = startWorker({
    url: new URL(`data:text/javascript,${encodeURIComponent(code)}`),
    name: "test",
    data: signs.counts,
    onMessage: () => {},
    onExit: () => {},
  });
  await expect.poll(() => signs.hasSignalled("membership"), { timeout: 30_000 }).toBe(true);
  await worker.terminate();
});
