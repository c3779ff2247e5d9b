/**
 * Chooses the processes to watch for a resource. A wrong choice costs a needless monitor, and a
 * missed one leaves the failure to the next regular monitor. Source: ADR 0036.
 *
 * Only the top of a process tree is chosen. Workers come and go, and a supervisor such as
 * mysqld_safe restarts its server itself: a recovery by the cluster would race with it.
 */
import type { ResourceId, WallMs } from "@quorate/core";
import type { DaemonTarget } from "./watch-target.ts";

export interface ListedProcess {
  readonly pid: number;
  /** The pid of the ancestor, or of the process itself, whose parent is the init process. */
  readonly top: number;
  readonly name: string;
  readonly startedMs: WallMs;
  /** OCF_RESOURCE_INSTANCE of a top process. Many daemons clear or overwrite their environment. */
  readonly resource: ResourceId | null;
}

/** Bounds the descriptors that one resource needs. */
const DAEMONS_MAX = 16;
/** Start times are rounded to 10 ms, and a daemon may fork once more after its agent has exited. */
const LAUNCH_SLACK_MS = 30;

/** `fromPidFiles` are the numbers in the target's pid files. The likeliest processes come first. */
export function chooseDaemons<Process extends ListedProcess>(
  { resource, launches, names }: DaemonTarget,
  processes: readonly Process[],
  fromPidFiles: readonly number[],
): Process[] {
  const tops = processes.filter(({ pid, top }) => pid === top);
  const marked = tops.filter((process) => process.resource === resource);
  const unmarked = tops.filter((process) => process.resource === null);
  const launched = unmarked.filter(({ startedMs }) =>
    launches.some(
      ({ fromMs, toMs }) =>
        startedMs >= fromMs - LAUNCH_SLACK_MS && startedMs <= toMs + LAUNCH_SLACK_MS,
    ),
  );
  const supervisors = new Set([...marked, ...launched].map(({ pid }) => pid));
  const named = processes.filter(({ pid }) => fromPidFiles.includes(pid));
  const unsupervised = named.filter(({ pid, top }) => pid === top || !supervisors.has(top));
  const isAlike = ({ name }: Process): boolean =>
    names.some((beginning) => name.toLowerCase().startsWith(beginning));
  // After a probe or a takeover, or once a daemon has replaced itself, only the name may be left
  const isFound = marked.length > 0 || named.length > 0 || launched.some(isAlike);
  const alike = (isFound ? launched : unmarked).filter(isAlike);
  return [...new Set([...unsupervised, ...marked, ...alike, ...launched])].slice(0, DAEMONS_MAX);
}
