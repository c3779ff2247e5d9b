import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";

const CAP_IPC_LOCK = 14n;
const capabilities = /^CapEff:\s+(\w+)/m.exec(readFileSync("/proc/self/status", "utf8"))?.[1];
const mayLock = ((BigInt(`0x${capabilities}`) >> CAP_IPC_LOCK) & 1n) === 1n;

/**
 * A test program that locks its memory twice, lets V8 free a heap and a thread, and prints its
 * mappings and warnings.
 */
const program = `
  import { once } from "node:events";
  import { readFileSync } from "node:fs";
  import { Worker } from "node:worker_threads";
  import { createMemoryLock } from ${JSON.stringify(new URL("memory-lock.ts", import.meta.url).href)};
  const warnings = [];
  const lock = createMemoryLock({ warn: (fields, text) => warnings.push(text) });
  lock();
  const worker = new Worker("setInterval(() => {}, 1000)", { eval: true, execArgv: [] });
  await once(worker, "online");
  lock();
  const smaps = readFileSync("/proc/self/smaps", "utf8");
  await worker.terminate();
  Array.from({ length: 500_000 }, (_, index) => ({ index }));
  gc({ type: "major", execution: "sync", flavor: "last-resort" });
  console.log(JSON.stringify({ warnings, smaps }));`;

function runService(prefix: readonly string[]): { warnings: string[]; mappings: string[] } {
  const node = [process.execPath, "--expose-gc", "--input-type=module", "-e", program];
  const output = execFileSync("env", [...prefix, ...node], { encoding: "utf8" });
  const { warnings, smaps } = JSON.parse(output) as { warnings: string[]; smaps: string };
  return { warnings, mappings: smaps.split(/^(?=[\da-f]+-)/m) };
}

// Skipped without the right to lock memory
test.runIf(mayLock)("code is locked on first use, and V8 can still free its heap", () => {
  const { warnings, mappings } = runService([]);
  const code = mappings.filter((mapping) => /^\S+ r-xp .* \//.test(mapping));
  expect(warnings).toEqual([]);
  expect(code.length).toBeGreaterThan(1);
  expect(code.filter((mapping) => !/^VmFlags:.* lo lf /m.test(mapping))).toEqual([]);
});

test.each([0, 65_536])("with a limit of %i bytes the service runs, and warns once", (bytes) => {
  const unprivileged = mayLock ? ["setpriv", "--bounding-set=-ipc_lock"] : [];
  const { warnings } = runService(["prlimit", `--memlock=${bytes}`, ...unprivileged]);
  expect(warnings).toEqual([expect.stringContaining("LimitMEMLOCK=infinity")]);
});
