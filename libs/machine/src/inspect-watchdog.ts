/** Finds out whether a watchdog is hardware. It never opens the device, which would arm it. */
import { realpath } from "node:fs/promises";
import { basename, join } from "node:path";
import type { Fact } from "@quorate/health";
import { detectPlatform } from "./detect-platform.ts";
import { type Run, fileText } from "./read-only-command-runner.ts";

const SOFTDOG_IDENTITY = "Software Watchdog";

/** Tests set `root` to a fake file system root. */
export async function inspectWatchdog(
  device: string,
  run: Run,
  root = "/",
): Promise<Fact<"watchdog">> {
  const name = basename(await realpath(join(root, device)).catch(() => device));
  // /dev/watchdog is the older name of the first device
  const entry = name === "watchdog" ? "watchdog0" : name;
  const identity = await fileText(root, `sys/class/watchdog/${entry}/identity`);
  if (identity === SOFTDOG_IDENTITY) return "softdog";
  if ((await detectPlatform(run, root)).kind !== "hardware") return "virtual";
  return identity === null ? "unknown" : "hardware";
}
