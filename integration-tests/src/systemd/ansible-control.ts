/** A control machine with Debian's ansible-core and a copy of deploy/ansible. */
import { execFile, execFileSync } from "node:child_process";
import { appendFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { CONTROL } from "./machines/ansible-images.ts";
import type { Images } from "./machines/images.ts";
import type { SystemdMachine } from "./machines/machine.ts";
import { LAYER, mountReadOnlyRoot, unmountRoot } from "./machines/overlay.ts";

const HOME = "/tmp/home";
const PLAYBOOKS = `${HOME}/ansible`;
const LIMIT_MS = 10 * 60_000;
const ENVIRONMENT = {
  PATH: "/usr/sbin:/usr/bin:/sbin:/bin",
  HOME,
  LANG: "C.UTF-8",
  ANSIBLE_PRIVATE_KEY_FILE: `${HOME}/key`,
  ANSIBLE_SSH_COMMON_ARGS: `-o UserKnownHostsFile=${HOME}/known_hosts`,
};

export interface PlaybookRun {
  readonly isOk: boolean;
  readonly output: string;
  /** The number of tasks that reported a change, summed over all hosts. */
  readonly changed: number;
}

export interface AnsibleControl {
  /** The path on the host of the copy of deploy/ansible. */
  readonly dir: string;
  /** Lets Ansible log in to a running machine. */
  authorize(machine: SystemdMachine): Promise<void>;
  /** Runs the example playbook. */
  play(...options: readonly string[]): Promise<PlaybookRun>;
  remove(): void;
}

/** `dir` is the working directory of the test machines. */
export function makeAnsibleControl({ ansible, bare }: Images, dir: string): AnsibleControl {
  const root = join(dir, "control");
  mountReadOnlyRoot([join(ansible, CONTROL, LAYER), bare], root);
  mkdirSync(join(root, HOME));
  cpSync(join(installation.root, "deploy", "ansible"), join(root, PLAYBOOKS), { recursive: true });
  const keygen = ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", `${HOME}/key`];
  execFileSync("chroot", [root, ...keygen], { env: ENVIRONMENT });
  const key = readFileSync(join(root, HOME, "key.pub"), "utf8");
  return {
    dir: join(root, PLAYBOOKS),
    async authorize(machine) {
      mkdirSync(join(machine.root, "home/admin/.ssh"));
      writeFileSync(join(machine.root, "home/admin/.ssh/authorized_keys"), key);
      const hostKey = await machine.must("cat /etc/ssh/ssh_host_ed25519_key.pub");
      appendFileSync(join(root, HOME, "known_hosts"), `${machine.address} ${hostKey}`);
      await machine.must("systemctl start networking ssh");
    },
    play(...options) {
      const command = [root, "env", "-C", PLAYBOOKS, "ansible-playbook", "site.yml", ...options];
      const limits = { env: ENVIRONMENT, timeout: LIMIT_MS, maxBuffer: 64 * 1024 * 1024 };
      return new Promise((resolve) => {
        execFile("chroot", command, limits, (error, stdout, stderr) => {
          const counts = [...stdout.matchAll(/^\S+ +: ok=\d+ +changed=(\d+)/gm)];
          const changed = counts.reduce((sum, [, count]) => sum + Number(count), 0);
          resolve({ isOk: error === null, output: `${stdout}${stderr}`, changed });
        });
      });
    },
    remove: () => unmountRoot(root),
  };
}
