/** Swaps the tools in /usr/sbin, where some agents, DRBD's handlers and monitoring call them. */
import { join } from "node:path";
import { installationDirectory, runProgram } from "./run-program.ts";

/** Pacemaker must have stopped. */
export async function installTools(): Promise<void> {
  // Exit code 1 means that a foreign file was left alone, which preflight reports if it matters
  const script = 'sh "$0" --divert || [ $? = 1 ]';
  await runProgram("sh", ["-c", script, installer()]);
}

export async function restoreTools(): Promise<void> {
  await runProgram("sh", [installer(), "--remove"]);
}

function installer(): string {
  return join(installationDirectory(), "deploy/crm-tools/install.sh");
}
