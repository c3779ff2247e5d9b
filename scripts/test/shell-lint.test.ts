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

/** The files of an agent share their variables, and source each other by computed paths. */
const AGENT_PARTS = [
  "bin/quorate-database",
  "deploy/ocf/helpers/postgresql-rejoin-job",
  ...["archive", "promote", "readable", "rejoin-calls", "room", "start"].map(
    (name) => `deploy/ocf/lib/postgresql/${name}.sh`,
  ),
  ...["election.sh", "guard", "position.sh"].map((name) => `deploy/ocf/lib/redis/${name}`),
];
const AS_PART = ["--shell=bash", "--severity=warning", "--exclude=SC1090,SC2034,SC2154"];

const shellcheck = await findDebianProgram({ package: "shellcheck", name: "shellcheck" });

// Skipped on a machine that neither has shellcheck nor can download Debian's packages
test.runIf(shellcheck !== null).each([...SCRIPTS, ...AGENT_PARTS])(
  "shellcheck accepts %s",
  (script) => {
    const args = ["--format=gcc", ...(AGENT_PARTS.includes(script) ? AS_PART : []), script];
    const options = { cwd: projectDir, encoding: "utf8", timeout: 60_000 } as const;
    const { status, stdout, stderr } = spawnSync(shellcheck!, args, options);
    expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: "", stderr: "" });
  },
);
