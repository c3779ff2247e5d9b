/** Runs OpenSSH's sshd on 127.0.0.1. It accepts one key and always runs the same command. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { userInfo } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const READY_MS = 20_000;
const RUN = "/run/sshd";
const USERS = "/etc/passwd";
const LOGIN_NAME = "quorate-test";
const NO_LOGIN = /\/(?:nologin|false|true)$/;

export interface Sshd {
  readonly user: string;
  /** The path of the private key that the server accepts. */
  readonly keyFile: string;
  /** The fingerprint of the host key: `SHA256:…`. */
  readonly hostKey: string;
  close(): Promise<void>;
}

export async function startSshd(options: {
  /** Path of `sshd`. */
  readonly program: string;
  readonly dir: string;
  readonly port: number;
  readonly command: string;
  /**
   * If true, sshd gets a private /etc/passwd with a user `sshd`. Default: true if the machine has
   * no such user.
   */
  readonly ownUsers?: boolean;
}): Promise<Sshd> {
  const { program, dir, port, command, ownUsers = !hasUser() } = options;
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  const ownKeygen = join(dirname(program), "ssh-keygen");
  const keygen = existsSync(ownKeygen) ? ownKeygen : "ssh-keygen";
  const [hostKey, userKey] = ["host", "user"].map((name) => {
    const file = join(dir, name);
    execFileSync(keygen, ["-q", "-t", "ed25519", "-N", "", "-f", file]);
    return file;
  }) as [string, string];
  const config = join(dir, "sshd_config");
  const lines = [
    `Port ${port}`,
    "ListenAddress 127.0.0.1",
    `HostKey ${hostKey}`,
    `AuthorizedKeysFile ${userKey}.pub`,
    "StrictModes no",
    "UsePAM no",
    "PasswordAuthentication no",
    "PermitRootLogin prohibit-password",
    "PidFile none",
    "PrintMotd no",
    "PrintLastLog no",
    "SetEnv SHLVL=2", // stops bash from sourcing the user's startup files
    `ForceCommand ${command}`,
    ...helpersOf(program),
  ];
  writeFileSync(config, `${lines.join("\n")}\n`);
  const server = [program, "-D", "-e", "-f", config];
  const isRoot = process.getuid?.() === 0;
  if (isRoot && !ownUsers) mkdirSync(RUN, { recursive: true });
  const asRoot = (): readonly string[] => (ownUsers ? withOwnUsers(dir, server) : server);
  const [first = "", ...args] = isRoot ? asRoot() : withLoginAccount(dir, server);
  const child = spawn(first, args, { stdio: ["ignore", "ignore", "pipe"] });
  await isReady(child, port);
  const printed = execFileSync(keygen, ["-l", "-f", `${hostKey}.pub`], { encoding: "utf8" });
  readFileSync(userKey);
  return {
    user: isServiceAccount() ? LOGIN_NAME : userInfo().username,
    keyFile: userKey,
    hostKey: printed.split(" ")[1] ?? "",
    async close() {
      const exited = new Promise((resolve) => child.once("exit", resolve));
      child.kill("SIGTERM");
      await exited;
    },
  };
}

/**
 * Returns the options that point an unpacked sshd to its helper binaries. OpenSSH 9.8 and later
 * needs these helpers, and by default looks for them at their installed paths.
 */
function helpersOf(program: string): readonly string[] {
  const unpacked = join(dirname(program), "..", "usr", "lib", "openssh");
  const helpers = [
    { option: "SshdSessionPath", file: join(unpacked, "sshd-session") },
    { option: "SshdAuthPath", file: join(unpacked, "sshd-auth") },
  ];
  return helpers
    .filter(({ file }) => existsSync(file))
    .map(({ option, file }) => `${option} ${file}`);
}

function hasUser(): boolean {
  return /^sshd:/m.test(readFileSync(USERS, "utf8"));
}

/**
 * Wraps the server command in a mount namespace that provides a user `sshd` with a home directory,
 * which sshd needs when run as root. The machine's own files stay unchanged.
 */
function withOwnUsers(dir: string, server: readonly string[]): readonly string[] {
  const users = join(dir, "passwd");
  const others = readFileSync(USERS, "utf8").replaceAll(/^sshd:.*\n/gm, "");
  writeFileSync(users, `${others}sshd:x:65533:65534::${RUN}:/usr/sbin/nologin\n`);
  const script = [
    `mount --bind ${users} ${USERS}`,
    "mount -t tmpfs -o mode=755 tmpfs /run",
    `mkdir ${RUN}`,
    'exec "$@"',
  ];
  return ["unshare", "--mount", "sh", "-c", script.join(" && "), "sh", ...server];
}

/** True if an ordinary user runs the tests who cannot log in, such as `nobody`. */
function isServiceAccount(): boolean {
  const { uid, shell } = userInfo();
  return uid !== 0 && NO_LOGIN.test(shell ?? "");
}

/**
 * Wraps the server command so that an ordinary user can log in. Where the machine lacks one of two
 * things, user namespaces provide it:
 * - An account that is not locked and has a shell. A service account gets `LOGIN_NAME` as a second
 *   name, in a private /etc/passwd.
 * - Terminals of the group `tty`. Most systems mount `/dev/pts` so that they have that group
 *   already. On other systems, the user's own group is made to appear as `tty`.
 */
function withLoginAccount(dir: string, server: readonly string[]): readonly string[] {
  const { uid, gid } = userInfo();
  const mounts = readFileSync("/proc/self/mounts", "utf8").match(/^\S+ \/dev\/pts .*$/gm);
  const hasTtyGroup = mounts?.at(-1)?.includes("gid=") !== false;
  const group = hasTtyGroup ? gid : "tty";
  const asUser = ["unshare", `--map-user=${uid}`, `--map-group=${group}`, ...server];
  if (!isServiceAccount()) return hasTtyGroup ? server : asUser;
  const users = join(dir, "passwd");
  const account = `${LOGIN_NAME}:x:${uid}:${gid}::${dir}:/bin/sh\n`;
  writeFileSync(users, account + readFileSync(USERS, "utf8"));
  const script = `mount --bind ${users} ${USERS} && exec "$@"`;
  return ["unshare", "--map-root-user", "--mount", "sh", "-c", script, "sh", ...asUser];
}

async function isReady(child: ChildProcess, port: number): Promise<void> {
  let output = "";
  child.stderr!.on("data", (part: Buffer) => (output += part.toString()));
  const limit = performance.now() + READY_MS;
  while (!(await answers(port))) {
    if (child.exitCode !== null || performance.now() > limit) {
      child.kill("SIGKILL");
      throw new Error(`sshd did not start: ${output.trim()}`);
    }
    await sleep(20);
  }
}

function answers(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: "127.0.0.1", port });
    const end = (isThere: boolean): void => {
      socket.destroy();
      resolve(isThere);
    };
    socket.once("data", () => end(true));
    socket.once("error", () => end(false));
  });
}
