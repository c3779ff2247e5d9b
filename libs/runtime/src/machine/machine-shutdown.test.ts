import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { isMachineStopping } from "./machine-shutdown.ts";

test.each([
  { name: "stopping", script: "echo stopping; exit 1", want: true },
  { name: "running", script: "echo running", want: false },
  { name: "no systemd at all", script: null, want: false },
  { name: "no answer", script: "exec sleep 600", want: false, hangs: true },
])("$name: $want", async ({ script, want, hangs }) => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-systemctl-"));
  if (script !== null) {
    writeFileSync(join(dir, "systemctl"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  const path = script === null ? dir : `${dir}:/usr/bin:/bin`;
  expect(await isMachineStopping(path, hangs ? undefined : 60_000)).toBe(want);
  rmSync(dir, { recursive: true });
});
