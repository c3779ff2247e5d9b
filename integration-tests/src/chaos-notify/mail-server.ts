/**
 * Runs Debian's Exim with a private configuration that delivers all mail to one maildir and cannot
 * relay. Use this module only inside the test's namespaces, because the module bind-mounts over
 * /etc/passwd and /etc/group.
 */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  readdirSync,
  writeFileSync,
} from "node:fs";
import { createConnection } from "node:net";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import type { Arrival } from "./check-delivered-events.ts";

export interface MailServer {
  /** Returns the mails in a mailbox, in the order in which the server accepted them. */
  arrivals(mailbox: string): readonly Arrival[];
  begin(how: "killed" | "hang"): Promise<void>;
  end(): Promise<void>;
  close(): Promise<void>;
}

export const SMTP_PORT = 2525;
/** Exim requires this user, and refuses to deliver as root. */
const USER = { name: "Debian-exim", id: 1_025 };
const START_MS_MAX = 20_000;

/**
 * Returns the path of Exim, or null if Exim is unavailable. Call this function before entering the
 * private network, where nothing can be downloaded.
 */
export function findExim(): Promise<string | null> {
  return findDebianProgram({ package: "exim4-daemon-light", name: "exim4" });
}

export async function startMailServer(options: {
  readonly exim: string;
  readonly dir: string;
  readonly address: string;
}): Promise<MailServer> {
  const { exim, dir, address } = options;
  borrowUser(dir);
  // Use a tmpfs, because a busy disk would delay every mail
  execFileSync("mount", ["-t", "tmpfs", "-o", "mode=755", "tmpfs", dir]);
  for (const name of ["spool", "log", "mail"]) {
    mkdirSync(join(dir, name));
    chownSync(join(dir, name), USER.id, USER.id);
  }
  const file = join(dir, "exim.conf");
  writeFileSync(file, configuration(options));

  let daemon: ChildProcess | null = null;
  const signal = (name: NodeJS.Signals): void => {
    if (daemon?.pid !== undefined) process.kill(-daemon.pid, name); // the whole process group
  };
  const start = async (): Promise<void> => {
    const log = openSync(join(dir, "log", "daemon"), "a");
    const args = ["-C", file, "-bdf", "-q1s"];
    daemon = spawn(exim, args, { stdio: ["ignore", log, log], detached: true });
    await answer(address);
  };
  const kill = async (): Promise<void> => {
    if (daemon === null) return;
    const ended = once(daemon, "exit");
    signal("SIGKILL");
    await ended;
    daemon = null;
  };
  await start();
  let fault: "killed" | "hang" | null = null;
  return {
    arrivals: (mailbox) => readMaildir(join(dir, "mail", "new"), mailbox),
    async begin(how) {
      fault = how;
      if (how === "killed") await kill();
      else signal("SIGSTOP");
    },
    async end() {
      if (fault === "killed") await start();
      else signal("SIGCONT");
      fault = null;
    },
    close: kill,
  };
}

/**
 * A header with the acceptance time in microseconds. Exim's own timestamps are in whole seconds.
 */
const ACCEPTED = "X-Accepted-At";

function configuration({
  exim,
  dir,
  address,
}: {
  exim: string;
  dir: string;
  address: string;
}): string {
  return `exim_path = ${exim}
primary_hostname = mail.test
local_interfaces = ${address}
daemon_smtp_ports = ${SMTP_PORT}
spool_directory = ${dir}/spool
log_file_path = ${dir}/log/%slog
pid_file_path = ${dir}/spool/exim.pid
keep_environment =
tls_advertise_hosts =
host_lookup =
rfc1413_query_timeout = 0s
smtp_accept_max = 0
queue_only = true
queue_run_max = 1
deliver_drop_privilege = true
acl_smtp_rcpt = take
acl_smtp_data = date
begin acl
take:
  accept
date:
  accept add_header = ${ACCEPTED}: $tod_epoch_l
begin routers
all:
  driver = accept
  transport = maildir
begin transports
maildir:
  driver = appendfile
  directory = ${dir}/mail
  maildir_format
  envelope_to_add
  user = ${USER.name}
begin retry
* * F,1h,1s
`;
}

/** Adds Exim's user through bind mounts, which are visible only in the test's mount namespace. */
function borrowUser(dir: string): void {
  const { name, id } = USER;
  const lines = { passwd: `${name}:x:${id}:${id}::/:/bin/false\n`, group: `${name}:x:${id}:\n` };
  mkdirSync(dir, { recursive: true });
  for (const [file, line] of Object.entries(lines)) {
    const text = readFileSync(`/etc/${file}`, "utf8");
    const others = text.split("\n").filter((one) => one !== "" && !one.startsWith(`${name}:`));
    const own = join(dirname(dir), `${file}.mail`);
    writeFileSync(own, `${others.join("\n")}\n${line}`);
    execFileSync("mount", ["--bind", own, `/etc/${file}`]);
  }
  // Let Exim's user traverse the parent directories
  for (let at = dirname(dir); at !== "/tmp" && at !== "/"; at = dirname(at)) chmodSync(at, 0o711);
}

async function answer(address: string): Promise<void> {
  const untilMs = performance.now() + START_MS_MAX;
  while (performance.now() < untilMs) {
    const socket = createConnection({ host: address, port: SMTP_PORT });
    const greeted = once(socket, "data").then(
      () => true,
      () => false,
    );
    const isThere = await Promise.race([
      greeted,
      once(socket, "close").then(
        () => false,
        () => false,
      ),
    ]);
    socket.on("error", () => {}).destroy();
    if (isThere) return;
    await sleep(50);
  }
  throw new Error(`the mail server did not answer within ${START_MS_MAX} ms`);
}

function readMaildir(folder: string, mailbox: string): readonly Arrival[] {
  if (!existsSync(folder)) return [];
  const mails = readdirSync(folder).map((name) => readFileSync(join(folder, name), "latin1"));
  const header = (mail: string, name: string): string =>
    new RegExp(`^${name}:\\s*(\\S+)`, "im").exec(mail)?.[1] ?? "";
  return mails
    .filter((mail) => header(mail, "Envelope-to") === mailbox)
    .map((mail) => ({ id: header(mail, "X-Quorate-Id"), atUs: Number(header(mail, ACCEPTED)) }))
    .toSorted((a, b) => a.atUs - b.atUs)
    .map(({ id, atUs }) => ({ id, atMs: atUs / 1_000 }));
}
