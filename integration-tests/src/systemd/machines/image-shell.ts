/** Runs commands while building a machine image. */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { shareNetwork } from "../../bare-machine/network.ts";
import { mustRun } from "../../testbed/run-setup-command.ts";

/** Runs a shell script in a chroot at `root`, and prevents packages from starting services. */
export function typeInto(root: string, script: string): void {
  for (const name of ["dev", "proc"]) run("mount", ["--rbind", `/${name}`, join(root, name)]);
  const profile = shareNetwork(root);
  const refusal = join(root, "usr/sbin/policy-rc.d");
  writeFileSync(refusal, "#!/bin/sh\nexit 101\n", { mode: 0o755 });
  run("chroot", [root, "sh", "-ec", `. ${profile}\n${script}`]);
  rmSync(refusal);
  for (const name of ["dev", "proc"]) run("umount", ["--recursive", "--lazy", join(root, name)]);
}

/** Removes the variables that `npm run` sets, because they would affect a nested npm. */
export function withoutNpm(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(environment).filter(([name]) => !/^npm_/i.test(name)));
}

/** Runs a command in the environment that package installation needs. Throws when it fails. */
export function run(command: string, args: readonly string[]): void {
  const env = {
    ...withoutNpm(process.env),
    HOME: "/root",
    TMPDIR: "/tmp",
    DEBIAN_FRONTEND: "noninteractive",
    LANG: "C.UTF-8",
  };
  mustRun(command, args, env);
}
