import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { runProcess } from "@quorate/runtime";
import { expect, onTestFinished, test } from "vitest";
import { systemFacts } from "./inspect-system.ts";
import { createInspector } from "./read-only-command-runner.ts";

const ENFORCE = "sys/fs/selinux/enforce";
const FIPS = "proc/sys/crypto/fips_enabled";

test.each([
  [{}, { selinux: "disabled", isFips: false, hasPerl: false, firewall: null }],
  [
    { [ENFORCE]: "1", [FIPS]: "1\n", "proc/77/attr/current": "system_u:system_r:cluster_t:s0\0" },
    { selinux: "enforcing", isFips: true, executorDomain: "cluster_t" },
  ],
  [
    { [ENFORCE]: "0", [FIPS]: "0\n" },
    { selinux: "permissive", isFips: false },
  ],
  [{ "usr/bin/perl": '#!/bin/sh\nexec perl "$@"\n' }, { hasPerl: true }],
])("reads the system from the files %j", async (files, facts) => {
  const root = mkdtempSync(join(tmpdir(), "quorate-system-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries<string>(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  }
  const run: typeof runProcess = (options) =>
    runProcess(
      options.command === "systemctl"
        ? { ...options, command: "echo", args: ["0\n\n77"] }
        : options,
    );
  expect(await systemFacts(createInspector(run, 60_000), [], root)).toMatchObject(facts);
});
