/**
 * Detects a Pacemaker that runs on this machine. It only reads /proc, and never contacts Pacemaker.
 *
 * A Pacemaker counts if one of its daemons listens in this network namespace and runs in this PID
 * namespace, so one in a container does not. `pacemakerd` itself is not looked for: it manages
 * nothing without these daemons, and Quorate has a tool of the same name.
 */
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

/**
 * The sockets of Pacemaker's executor and controller in /proc/net/unix. They are abstract and
 * padded with NUL, which is shown as `@`, unless libqb is configured to use files in /run.
 */
const SOCKET = / (?:@|(?:\/var)?\/run\/)(?:lrmd|crmd)@*$/m;
/** The names of these daemons, cut to the kernel's limit of 15 characters. */
const DAEMON = /^Name:\t(?:pacemaker-execd|pacemaker-contr|lrmd|crmd)$/m;
const ZOMBIE = /^State:\tZ/m;

/** Costs one read of the socket list. The processes are listed only if a socket is found. */
export function isPacemakerRunning(proc = "/proc"): boolean {
  if (!SOCKET.test(textOf(join(proc, "self/net/unix")))) return false;
  const depth = namespaceDepth(textOf(join(proc, "self/status")));
  return readdirSync(proc).some((pid) => {
    if (!/^\d+$/.test(pid)) return false;
    const status = textOf(join(proc, pid, "status"));
    return DAEMON.test(status) && !ZOMBIE.test(status) && namespaceDepth(status) === depth;
  });
}

/** `NSpid` lists the id of a process in each PID namespace from that of /proc down to its own. */
function namespaceDepth(status: string): number {
  return /^NSpid:\t(.*)$/m.exec(status)?.[1]?.split("\t").length ?? 1;
}

function textOf(file: string): string {
  try {
    return readFileSync(file, "latin1");
  } catch {
    return ""; // the process has exited
  }
}
