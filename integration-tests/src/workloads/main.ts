/** `main.ts COMMAND [OPTION…]`: launches a workload of commands.ts through run-tests.ts. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { oneOf, usage } from "../../../scripts/parse-dev-script-options.ts";
import { needsSystemdMachines } from "../test-files.ts";
import { COMMANDS, type Launch } from "./commands.ts";

/** The exit code after an interrupt, as a shell reports it for SIGINT. */
const STOPPED = 130;

const [word = ""] = process.argv.splice(2, 1);
const name = oneOf("the command", word, Object.keys(COMMANDS)) as keyof typeof COMMANDS;
const launch = COMMANDS[name]();
if (launch.flags?.plan) process.stdout.write(launch.plan?.() ?? "");
else {
  const lack = (await launch.lacks?.()) ?? "";
  if (lack === "") process.exitCode = await run(launch);
  else if (launch.flags?.optional) process.stdout.write(`Skipped: it needs ${lack}.\n`);
  else usage(`this test needs ${lack}`);
}

async function run({ test, settings, limitMinutes, flags }: Launch): Promise<number> {
  const env = { ...process.env };
  for (const [key, value] of Object.entries(settings)) env[`QUORATE_${key}`] = String(value);
  env["QUORATE_TEST_LIMIT_MS"] = String(Math.ceil(limitMinutes * 60_000));
  if (flags?.keep) env["QUORATE_TEST_KEEP"] = "1";
  // Systemd machines are large, so only their journals are saved
  if (!test.some(needsSystemdMachines)) env["QUORATE_TEST_KEEP"] ??= "failed";
  const args = [...process.execArgv, join(import.meta.dirname, "..", "run-tests.ts"), ...test];
  // Use a new process session, because a workload may change its session's CPU priority
  const child = spawn(process.execPath, args, { stdio: "inherit", env, detached: true });
  let isStopped = false;
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => {
      isStopped = true;
      process.kill(-child.pid!, "SIGTERM");
    });
  }
  await once(child, "exit");
  if (child.exitCode === 0 && !isStopped) return 0;
  process.stdout.write(`${name}: ${isStopped ? "stopped" : "FAILED"}\n`);
  return isStopped ? STOPPED : 1;
}
