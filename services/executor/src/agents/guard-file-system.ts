/**
 * Runs `ocf:heartbeat:Filesystem` inside a script that applies the disk checks of Quorate's own
 * agent. A site's own agent of that type runs unguarded: it may unlock or activate `device` first,
 * or give the parameters another meaning. Source: docs/internals/disks.md.
 */
import { accessSync, constants } from "node:fs";
import { join } from "node:path";

const GUARD = join("lib", "file-system-guard");
const GUARDED_FILE = /\/heartbeat\/Filesystem$/;
const GUARDED_TASKS: ReadonlySet<string> = new Set(["start", "stop", "monitor"]);

export interface AgentCommand {
  readonly command: string;
  readonly args: readonly string[];
}

export interface GuardedCall {
  /** The agent's path as it was found, which ends with its provider and its type. */
  readonly found: string;
  readonly task: string;
  /** The directory of Quorate's own agent files (see `findShippedFiles`). */
  readonly shipped: string | null;
}

/** Returns the command that runs `agent`, with the guard if that applies. */
export function withDiskGuard(agent: string, { found, task, shipped }: GuardedCall): AgentCommand {
  const isGuarded = shipped !== null && GUARDED_FILE.test(found) && GUARDED_TASKS.has(task);
  // An agent that cannot be run must fail to spawn, because a stop then gets no node fenced
  if (!isGuarded || !isExecutable(agent)) return { command: agent, args: [task] };
  return { command: join(shipped, GUARD), args: [task, agent] };
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
