import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runProcess } from "@quorate/runtime";
import { expect, onTestFinished, test } from "vitest";
import { deviceFacts } from "./inspect-block-devices.ts";
import { createInspector } from "./read-only-command-runner.ts";

test("a label without udev's link is looked up with blkid", async ({ skip }) => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-label-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const path = join(dir, "disk");
  try {
    // A number that is reserved for local use. Nothing opens the device
    execFileSync("mknod", [path, "b", "60", "0"], { stdio: "ignore" });
  } catch {
    skip("this user cannot make a device file");
  }
  const blkid = `case "$*" in *"-t LABEL=quorate-test") echo ${path};; -p*) ;; *) exit 2;; esac`;
  const inspector = createInspector(
    (call) =>
      runProcess({
        ...call,
        command: "/bin/sh",
        args: ["-c", blkid, "blkid", ...(call.args ?? [])],
      }),
    60_000,
  );
  const found = await deviceFacts(inspector, ["LABEL=quorate-test", "LABEL=quorate-absent"]);
  expect(found).toMatchObject([{ path }, { path: null }]);
});
