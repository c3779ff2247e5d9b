/** Runs what makes an image of a machine, in a folder. */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { shareNetwork } from "../../bare-machine/network.ts";
import { mustRun } from "../../testbed/must-run.ts";

/** Types a script into a shell there. No service is started. */
export function typeInto(root: string, script: string): void {
  for (const name of ["dev", "proc"]) run("mount", ["--rbind", `/${name}`, join(root, name)]);
  const profile = shareNetwork(root);
  const refusal = join(root, "usr/sbin/policy-rc.d");
  writeFileSync(refusal, "#!/bin/sh\nexit 101\n", { mode: 0o755 });
  run("chroot", [root, "sh", "-ec", `. ${profile}\n${script}`]);
  rmSync(refusal);
  for (const name of ["dev", "proc"]) run("umount", ["--recursive", "--lazy", join(root, name)]);
}

/** `npm run` leaves its settings for programs. They would bend another npm. */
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
