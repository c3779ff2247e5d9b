import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { programVersion } from "@quorate/runtime";
import { expect, test } from "vitest";

const LIMIT_MS = 120_000;

// The configuration file does not exist, so the command would fail if it tried to start. The
// other services share this code (`startService`).
test("quorate-node --version prints the version and exits", { timeout: LIMIT_MS }, () => {
  const args = ["--conditions=@quorate/source", join(import.meta.dirname, "main.ts"), "--version"];
  const { status, stdout } = spawnSync(process.execPath, args, {
    env: {
      NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
      QUORATE_CONFIG: join(import.meta.dirname, "missing", "quorate.yaml"),
    },
    encoding: "utf8",
    timeout: LIMIT_MS,
  });
  expect({ status, stdout }).toEqual({ status: 0, stdout: `${programVersion()}\n` });
});
