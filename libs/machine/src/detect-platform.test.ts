import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { runProcess } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { detectPlatform } from "./detect-platform.ts";

let root = "";
beforeEach(() => void (root = mkdtempSync(join(tmpdir(), "quorate-platform-"))));
afterEach(() => rmSync(root, { recursive: true, force: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text, { mode: 0o755 });
}

/** Runs the programs in `root` instead of the installed ones, with scaled timeouts. */
function detect(timeoutFactor = 20): ReturnType<typeof detectPlatform> {
  return detectPlatform(
    (one) =>
      runProcess({
        ...one,
        command: join(root, one.command),
        timeoutMs: one.timeoutMs * timeoutFactor,
      }),
    root,
  );
}

test("`none` is an answer although its exit code is 1", async () => {
  write("systemd-detect-virt", "#!/bin/sh\necho none; exit 1\n");
  write("proc/cpuinfo", "flags\t\t: fpu hypervisor lahf_lm\n");
  expect(await detect()).toEqual({ kind: "hardware", name: "" });
});

test("without systemd-detect-virt the files decide", async () => {
  write("proc/cpuinfo", "flags\t\t: fpu hypervisor lahf_lm\n");
  expect(await detect()).toEqual({ kind: "vm", name: "" });
  write(".dockerenv", "");
  expect(await detect()).toEqual({ kind: "container", name: "docker" });
  write("sys/class/dmi/id/sys_vendor", "Amazon EC2\n");
  expect(await detect()).toEqual({ kind: "cloud", name: "AWS" });
});

test("falls back to the files if systemd-detect-virt hangs", async () => {
  write("systemd-detect-virt", "#!/bin/sh\nexec sleep 600\n");
  write("sys/class/dmi/id/sys_vendor", "VMware, Inc.\n");
  expect(await detect(0.05)).toEqual({ kind: "vm", name: "vmware" });
});
