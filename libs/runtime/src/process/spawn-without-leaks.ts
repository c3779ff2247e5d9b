/**
 * Keeps this process's open files from a child that Node.js starts. Node.js passes on every
 * descriptor that lacks close-on-exec, and LMDB opens its data file without that flag.
 */
import { type ChildProcess, type IOType, type SpawnOptions, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync, readdirSync } from "node:fs";
import { loadLibc } from "../service/libc.ts";

export const O_CLOEXEC = 0o2000000;
const [F_SETFD, FD_CLOEXEC] = [2, 1];

export interface LeakFreeOptions extends SpawnOptions {
  /** The only descriptors that the child gets. At least three. */
  readonly stdio: (IOType | "ipc" | number)[];
}

/**
 * Like `spawn`. Without koffi the flag cannot be set, so the child gets /dev/null in place of each
 * descriptor that it would inherit.
 */
export function spawnWithoutLeaks(
  command: string,
  args: readonly string[],
  options: LeakFreeOptions,
): ChildProcess {
  const leaks = inheritableDescriptors(options.stdio.length);
  if (leaks.length === 0 || setCloseOnExec(leaks)) return spawn(command, args, options);
  const nothing = openSync("/dev/null", "r");
  try {
    const stdio = Array.from(
      { length: Math.max(...leaks) + 1 },
      (_, fd) => options.stdio[fd] ?? (leaks.includes(fd) ? nothing : "ignore"),
    );
    return spawn(command, args, { ...options, stdio });
  } finally {
    closeSync(nothing);
  }
}

function inheritableDescriptors(first: number): number[] {
  let names: string[];
  try {
    names = readdirSync("/proc/self/fdinfo");
  } catch {
    return []; // no service, and so no store, runs without /proc
  }
  return names.map(Number).filter((fd) => fd >= first && isInheritable(fd));
}

function isInheritable(fd: number): boolean {
  try {
    const [, flags = ""] =
      /^flags:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${fd}`, "utf8")) ?? [];
    return (Number.parseInt(flags, 8) & O_CLOEXEC) === 0;
  } catch {
    return false; // closed meanwhile
  }
}

/** Returns false if koffi is not installed. */
function setCloseOnExec(descriptors: readonly number[]): boolean {
  try {
    const fcntl = loadLibc().func("int fcntl(int fd, int command, ...)");
    for (const fd of descriptors) fcntl(fd, F_SETFD, "int", FD_CLOEXEC);
    return true;
  } catch {
    return false;
  }
}
