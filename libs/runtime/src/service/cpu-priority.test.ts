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
