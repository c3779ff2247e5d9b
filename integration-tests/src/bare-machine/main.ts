/**
 * The suite `bare-machine`: checks that the README's commands work on a fresh Debian 12. Only this
 * suite detects a dependency that developers' machines happen to have. Needs root.
 *
 * `node --conditions=@quorate/source integration-tests/src/bare-machine/main.ts [--commit REVISION]
 * [--all]`
 */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readToolOptions } from "../../../scripts/parse-dev-script-options.ts";
import { mustRun } from "../testbed/run-setup-command.ts";
import { unshareArgs } from "../testbed/private-namespaces.ts";
import { CASES, REPOSITORY } from "./cases.ts";
import { debianRoot } from "./debian-root.ts";
import { makeBareMachine } from "./machine.ts";

/** The environment variable that marks the process inside the namespaces. */
const INSIDE = "QUORATE_BARE_MACHINE";
const CASE_LIMIT_MS = 15 * 60_000;

const projectDir = join(import.meta.dirname, "..", "..", "..");
const options = readToolOptions({
  commit: { type: "string", default: "HEAD" },
  all: { type: "boolean", default: false },
});
const cases = CASES.filter(({ long }) => options.all || long !== true);
const inside = process.env[INSIDE];
process.exit(await (inside === undefined ? enter() : tryEverything(inside)));

/**
 * Re-runs this program in new mount and PID namespaces, so that no mount or process of the bare
 * machine outlives the program.
 */
async function enter(): Promise<number> {
  if (process.getuid?.() !== 0) {
    process.stdout.write("A bare machine needs root: skipped.\n");
    return 0;
  }
  const archive = await debianRoot();
  const dir = mkdtempSync(join(tmpdir(), "quorate-bare-"));
  try {
    const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
    const env = { ...process.env, [INSIDE]: JSON.stringify({ archive, dir }) };
    const child = spawn("unshare", [...unshareArgs(), ...again], { stdio: "inherit", env });
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
      process.on(signal, () => child.kill("SIGKILL"));
    return await new Promise((resolve, reject) => {
      child.once("error", reject);
      child.once("exit", (code) => resolve(code ?? 1));
    });
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

async function tryEverything(place: string): Promise<number> {
  const { archive, dir } = JSON.parse(place) as { archive: string; dir: string };
  const root = join(dir, "root");
  const machine = makeBareMachine(archive, root);
  copyRepository(join(root, REPOSITORY));
  // The repository belongs to root, so by default git does not let other users clone it
  await machine.run("root", "git config --system --add safe.directory '*'", CASE_LIMIT_MS);
  let failed = 0;
  for (const { name, user, command } of cases) {
    process.stdout.write(`-- ${name}\n`);
    const startedMs = performance.now();
    const code = await machine.run(user, command, CASE_LIMIT_MS);
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
    const result = code === 0 ? "ok" : `FAILED with exit code ${code}`;
    process.stdout.write(`-- ${name}: ${result} after ${seconds} s\n`);
    if (code !== 0) failed += 1;
  }
  process.stdout.write(`bare machine: ${cases.length - failed} passed, ${failed} failed\n`);
  return failed === 0 ? 0 : 1;
}

/** Copies only the selected commit into a bare repository, as its default branch. */
function copyRepository(target: string): void {
  git("init", "--quiet", "--bare", "--initial-branch=main", target);
  git(
    "-C",
    target,
    "fetch",
    "--quiet",
    "--depth=1",
    `file://${projectDir}`,
    `${revision()}:refs/heads/main`,
  );
}

function revision(): string {
  return git("-C", projectDir, "rev-parse", `${options.commit}^{commit}`).trim();
}

function git(...args: readonly string[]): string {
  return mustRun("git", args);
}
