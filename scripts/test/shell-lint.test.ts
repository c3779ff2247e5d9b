/** Lints shell scripts with Debian's shellcheck, which is downloaded if the machine lacks it. */
import { spawnSync } from "node:child_process";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { expect, test } from "vitest";
import { projectDir } from "../setup.mjs";

/** Add every new shell script here. */
const SCRIPTS = [
  "deploy/host/check-upgrade",
  "deploy/ocf/helpers/systemd/systemctl",
  "deploy/ocf/lib/redis/client",
  "integration-tests/src/systemd/application/unit-agent.sh",
  "scripts/package/debian/preinst",
];

const shellcheck = await findDebianProgram({ package: "shellcheck", name: "shellcheck" });

// Skipped on a machine that neither has shellcheck nor can download Debian's packages
test.runIf(shellcheck !== null).each(SCRIPTS)("shellcheck accepts %s", (script) => {
  const options = { cwd: projectDir, encoding: "utf8", timeout: 60_000 } as const;
  const { status, stdout, stderr } = spawnSync(shellcheck!, ["--format=gcc", script], options);
  expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: "", stderr: "" });
});
