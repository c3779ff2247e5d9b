/**
 * Cleans up after a test run, even if the run is killed with SIGKILL. A helper shell starts with
 * the run and waits until its pipe from the run closes. The shell then runs `clean-up.ts
 * DIRECTORY`.
 */
import { spawn } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { basename } from "node:path";
import { removeGroups } from "./containers/container-cgroups.ts";
import { groupOfRun, killGroup, removeGroup } from "./systemd/machines/control-group.ts";
import { thawDataDisks } from "./systemd/machines/data-disk.ts";
import { detachLoopDevices } from "./testbed/loop-devices.ts";
import { killAllOf } from "./testbed/processes.ts";

/** Triggers the cleanup, and resolves when it is done. */
export type CleanUp = (options?: { readonly keepsFiles: boolean }) => Promise<void>;

/** Schedules the cleanup of `dir`. Call this function before creating anything in the directory. */
export function cleanUpAfter(dir: string): CleanUp {
  const program = [process.execPath, ...process.execArgv, import.meta.filename, dir];
  // wait in a shell, which needs far less memory than Node
  const script = '[ -z "$(cat)" ] || export QUORATE_TEST_KEEP=1; exec "$@"';
  const waiting = spawn("sh", ["-c", script, "sh", ...program], {
    stdio: ["pipe", "inherit", "inherit"],
    detached: true, // so that Ctrl-C does not kill the waiting shell
  });
  const done = new Promise<void>((resolve) => waiting.once("close", () => resolve()));
  return (options) => {
    waiting.stdin.end(options?.keepsFiles ? "keep" : undefined);
    return done;
  };
}

async function cleanUp(dir: string): Promise<void> {
  killAllOf(`${dir}/`);
  if (process.getuid?.() === 0) {
    thawDataDisks(dir);
    detachLoopDevices(dir);
  }
  const group = groupOfRun(basename(dir));
  if (group !== null && existsSync(group)) {
    await killGroup(group); // machines need a moment to exit
    removeGroup(group);
  }
  removeGroups(basename(dir));
  if (process.env["QUORATE_TEST_KEEP"] === "1") process.stdout.write(`Files are kept in ${dir}\n`);
  else rmSync(dir, { recursive: true, force: true });
}

if (import.meta.main) await cleanUp(process.argv[2] ?? "");
