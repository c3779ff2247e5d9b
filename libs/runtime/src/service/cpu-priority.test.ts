import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { expect, test } from "vitest";

const program = `
  import { readFileSync } from "node:fs";
  import { honourNice } from ${JSON.stringify(new URL("cpu-priority.ts", import.meta.url).href)};
  honourNice({ debug: ({ error }) => console.log(error.message) });
  console.log(readFileSync("/proc/self/autogroup", "utf8"));`;

const service = [process.execPath, "--input-type=module", "-e", program];

// Skipped without the kernel's autogroups
test.runIf(existsSync("/proc/self/autogroup")).each([
  { name: "a service at niceness 0 changes nothing", nice: 0, command: service, want: 0 },
  {
    name: "a service at niceness 7 applies it to its autogroup",
    nice: 7,
    command: service,
    want: 7,
  },
  {
    name: "a service that is started from a shell leaves the rest of its session alone",
    nice: 7,
    command: ["sh", "-c", '"$@"; true', "sh", ...service],
    want: 0,
  },
])("$name", ({ nice, command, want }) => {
  const told = execFileSync("setsid", ["--wait", "nice", "-n", String(nice), ...command], {
    encoding: "utf8",
  });
  expect(told).toMatch(new RegExp(`^/autogroup-\\d+ nice ${want}\n`));
});

// Skipped without root
test.runIf(process.getuid() === 0).each([
  { nice: -10, want: "-17 -10\n" },
  { nice: 0, want: "0 0\n" },
])("at niceness $nice, the main thread and a worker have $want", ({ nice, want }) => {
  const module = JSON.stringify(new URL("cpu-priority.ts", import.meta.url).href);
  const worker = `(await import(${module})).yieldToMainThread();
    const { getPriority } = await import("node:os");
    console.log(getPriority(process.pid), getPriority());`;
  const main = `(await import("node:os")).setPriority(${nice});
    (await import(${module})).preferMainThread({ debug() {} });
    new (await import("node:worker_threads")).Worker(${JSON.stringify(worker)}, { eval: true });`;
  const env = { ...process.env, NO_COLOR: "1" };
  const words = ["--input-type=module", "-e", main];
  expect(execFileSync(process.execPath, words, { encoding: "utf8", env })).toBe(want);
});
