/**
 * Runs two agents of `ocf:heartbeat` inside scripts: `Filesystem` gets the disk checks of Quorate's
 * own agent (docs/internals/disks.md), and `redis` an election by replication offset. A site's own
 * agent of such a type runs unguarded: it may unlock or activate `device` first, or give the
 * parameters another meaning.
 */
import { accessSync, constants } from "node:fs";
import { join } from "node:path";

const GUARDS = [
  {
    file: "/heartbeat/Filesystem",
    script: "lib/file-system-guard",
    tasks: ["start", "stop", "monitor"],
  },
  {
    file: "/heartbeat/redis",
    script: "lib/redis/guard",
    tasks: ["start", "monitor", "promote", "demote", "notify"],
  },
];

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
export function withGuard(agent: string, { found, task, shipped }: GuardedCall): AgentCommand {
  const guard = GUARDS.find(({ file, tasks }) => found.endsWith(file) && tasks.includes(task));
  // An agent that cannot be run must fail to spawn, because a stop then gets no node fenced
  if (shipped === null || guard === undefined || !isExecutable(agent))
    return { command: agent, args: [task] };
  return { command: join(shipped, guard.script), args: [task, agent] };
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
