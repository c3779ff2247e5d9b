import { expect, test } from "vitest";
import { startWorker } from "../process/worker.ts";
import { LifeSigns } from "./life-signs.ts";

test("a signal is seen once, and only for the service that sent it", () => {
  const signs = new LifeSigns();
  expect(signs.heard("executor")).toBe(false);
  signs.give("executor");
  signs.give("executor");
  expect(signs.heard("membership")).toBe(false);
  expect(signs.heard("executor")).toBe(true);
  expect(signs.heard("executor")).toBe(false);
});

test("a signal from another thread is seen", async () => {
  const signs = new LifeSigns();
  const module = JSON.stringify(new URL("./life-signs.ts", import.meta.url).href);
  const code = `import { workerData } from "node:worker_threads";
    const { LifeSigns } = await import(${module});
    new LifeSigns(workerData).give("membership");
    setInterval(() => {}, 1000);`;
  const worker = startWorker({
    url: new URL(`data:text/javascript,${encodeURIComponent(code)}`),
    name: "test",
    data: signs.counts,
    onMessage: () => {},
    onExit: () => {},
  });
  await expect.poll(() => signs.heard("membership"), { timeout: 30_000 }).toBe(true);
  await worker.terminate();
});
