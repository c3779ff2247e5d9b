/**
 * Decides which processes of a stopped unit mean that it still runs. When its stop times out,
 * systemd reports a unit as failed and stops tracking its processes. Source: systemd.kill(5).
 */
import { unitTypeOf } from "./unit-name.ts";
import { type MainProcess, type UnitStatus, isFromInitScript } from "./unit-status.ts";

export interface LiveProcess {
  readonly pid: number;
  readonly name: string;
  /** In milliseconds since boot. */
  readonly startedMs: number;
  /** True in uninterruptible sleep, as on storage that does not answer. */
  readonly isBlocked: boolean;
}

export interface UnitProcesses {
  /** The live processes of the unit's control group and its subgroups. */
  readonly inGroup: readonly LiveProcess[];
  /** True if the group is in use, even by an exiting process that the kernel no longer lists. */
  readonly isPopulated: boolean;
  /** The live process that has the pid of the main process, in whichever control group. */
  readonly withMainPid: LiveProcess | null;
}

/** systemd and the kernel take their timestamps at different moments and resolutions. */
const START_SLACK_MS = 1_000;

/**
 * Describes each process that keeps a stopped unit from counting as stopped. `wasActive` is true if
 * the current operation has seen the unit in another state.
 */
export function survivorsOf(
  status: UnitStatus,
  processes: UnitProcesses,
  wasActive = false,
): readonly string[] {
  const { inGroup, isPopulated, withMainPid } = processes;
  const main = isMain(withMainPid, status.main, inGroup) ? [withMainPid] : [];
  if (!mustLeaveNothing(status, wasActive)) return main.map(describe);
  const all = [...main, ...inGroup.filter(({ pid }) => pid !== main[0]?.pid)];
  return all.length === 0 && isPopulated ? ["a process that is exiting"] : all.map(describe);
}

/**
 * Returns the paths, relative to systemd's root control group, that the unit's group may have. Some
 * versions of systemd forget the path when the unit stops, even if processes remain.
 */
export function defaultControlGroups({ id, slice }: UnitStatus): readonly string[] {
  if (slice === "") return [];
  const words = slice === "-.slice" ? [] : slice.replace(/\.slice$/, "").split("-");
  const parent = words.map((_, at) => `/${words.slice(0, at + 1).join("-")}.slice`).join("");
  // systemd adds an underscore to names that could collide with a file of the kernel
  return [`${parent}/${id}`, `${parent}/_${id}`];
}

/** The main process may have left the group, as with `PAMName=`. Its pid may also be reused. */
function isMain(
  process: LiveProcess | null,
  main: MainProcess | null,
  inGroup: readonly LiveProcess[],
): process is LiveProcess {
  if (process === null || main === null) return false;
  if (inGroup.some(({ pid }) => pid === main.pid)) return true;
  return process.startedMs <= main.knownSinceMs + START_SLACK_MS;
}

function mustLeaveNothing(status: UnitStatus, wasActive: boolean): boolean {
  const { id, activeState, killMode, serviceType, pidFile, main } = status;
  // After a clean unmount systemd kills nothing, and a helper may serve other mounts
  if (["mount", "swap"].includes(unitTypeOf(id))) return activeState === "failed";
  if (killMode !== "process" && killMode !== "none") return true;
  if (isFromInitScript(status)) return true;
  // If systemd does not know which process is the daemon, it may be any of them. A PID file rules
  // that out only for a unit that stopped cleanly, and whose main process systemd has forgotten.
  const isForgotten = pidFile !== "" && activeState !== "failed" && !wasActive;
  return serviceType === "forking" && main === null && !isForgotten;
}

function describe({ pid, name, isBlocked }: LiveProcess): string {
  return `${name} (pid ${pid}${isBlocked ? ", blocked in the kernel" : ""})`;
}
