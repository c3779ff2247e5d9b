import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { inspectPacemaker } from "./inspect-pacemaker.ts";

const BOOTED = "run/systemd/system/mark";
const UNIT = "usr/lib/systemd/system/pacemaker.service";
const LINK = "etc/systemd/system/multi-user.target.wants/pacemaker.service";

test.each([
  { name: "an enabled unit starts at boot", files: [BOOTED, UNIT, LINK], isEnabled: true },
  { name: "a disabled unit does not", files: [BOOTED, UNIT] },
  { name: "a masked unit does not", files: [BOOTED, UNIT, LINK], isMasked: true },
  { name: "the link of a removed package does not", files: [BOOTED, LINK] },
  { name: "a machine without systemd does not", files: [UNIT, LINK] },
])("$name", async ({ files, isMasked = false, isEnabled = false }) => {
  const root = mkdtempSync(join(tmpdir(), "quorate-root-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const file of files) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), "");
  }
  if (isMasked) symlinkSync("/dev/null", join(root, "etc/systemd/system/pacemaker.service"));
  expect(await inspectPacemaker(root)).toEqual({ isRunning: false, isEnabled });
});
