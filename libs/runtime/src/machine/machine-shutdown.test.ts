import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { isMachineStopping } from "./machine-shutdown.ts";

test.each([
  { name: "stopping", script: "echo stopping; exit 1", want: true },
  { name: "running", script: "echo running", want: false },
  { name: "no systemd at all", script: null, want: false },
  { name: "no answer", script: "exec sleep 60", want: false },
])("$name: $want", async ({ script, want }) => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-systemctl-"));
  if (script !== null) {
    writeFileSync(join(dir, "systemctl"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  const path = script === null ? dir : `${dir}:/usr/bin:/bin`;
  expect(await isMachineStopping(path)).toBe(want);
  rmSync(dir, { recursive: true });
});
