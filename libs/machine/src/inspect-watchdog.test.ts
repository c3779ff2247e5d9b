import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { inspectWatchdog } from "./inspect-watchdog.ts";
import type { Run } from "./read-only-command-runner.ts";

test.each([
  ["/dev/watchdog", "iTCO_wdt", "none", "hardware"],
  ["/dev/watchdog0", "Software Watchdog", "none", "softdog"],
  ["/dev/watchdog", "i6300ESB timer", "kvm", "virtual"],
  ["/dev/watchdog1", "iTCO_wdt", "none", "unknown"],
])(
  "%s, with %s as the first device and hypervisor %s, is %s",
  async (device, name, stdout, want) => {
    const root = mkdtempSync(join(tmpdir(), "watchdog-"));
    onTestFinished(() => rmSync(root, { recursive: true }));
    const folder = join(root, "sys/class/watchdog/watchdog0");
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "identity"), `${name}\n`);
    const run: Run = () => ({ result: Promise.resolve({ stdout }) }) as ReturnType<Run>;
    expect(await inspectWatchdog(device, run, root)).toBe(want);
  },
);
