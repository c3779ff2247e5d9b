/**
 * A fresh machine: a minimal Debian on a tmpfs, which shares the host's network and devices. Create
 * the machine inside a private mount namespace, so that its mounts disappear with the namespace.
 */
import { spawn } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { mustRun } from "../testbed/run-setup-command.ts";
import { shareNetwork } from "./network.ts";

export type User = "root" | "user";

/**
 * Enters the machine with pivot_root instead of chroot. Under chroot, a program that enters a
 * namespace would see the host's root directory.
 */
const PIVOT = 'cd "$0" && pivot_root . mnt && cd / && umount --lazy /mnt && exec "$@"';
const ENTER = ["unshare", "--mount", "--propagation", "private", "--", "sh", "-c", PIVOT];

export interface BareMachine {
  /**
   * Runs a command in a login shell of `user` and shows its output. Resolves with its exit code.
   */
  run(user: User, command: string, limitMs: number): Promise<number>;
}

export function makeBareMachine(archive: string, root: string): BareMachine {
  mkdirSync(root, { recursive: true });
  mustRun("mount", ["-t", "tmpfs", "-o", "mode=0755", "tmpfs", root]);
  mustRun("tar", ["--extract", "--file", archive, "--directory", root]);
  for (const name of ["dev", "sys"]) mustRun("mount", ["--rbind", `/${name}`, join(root, name)]);
  mustRun("mount", ["-t", "proc", "proc", join(root, "proc")]);
  const profile = shareNetwork(root);
  mustRun("chroot", [root, "useradd", "--create-home", "--shell", "/bin/bash", "user"]);
  return {
    run(user, command, limitMs) {
      const login = [
        ...ENTER,
        root,
        "runuser",
        "--login",
        user,
        "--command",
        `. ${profile}\n${command}`,
      ];
      return exitCodeOf(login, limitMs);
    },
  };
}

function exitCodeOf([command = "", ...args]: readonly string[], limitMs: number): Promise<number> {
  return new Promise((resolve) => {
    const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", LANG: "C.UTF-8" };
    const child = spawn(command, args, {
      env,
      stdio: ["ignore", "inherit", "inherit"],
      timeout: limitMs,
    });
    child.once("error", () => resolve(127));
    child.once("exit", (code) => resolve(code ?? 1));
  });
}
