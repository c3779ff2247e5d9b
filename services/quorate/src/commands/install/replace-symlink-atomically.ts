/** Changes the target of a symlink atomically, so that the symlink exists at all times. */
import { lstatSync, mkdirSync, readlinkSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { sync } from "./file-tree.ts";
import { runSystemProgram } from "../run-system-program.ts";

/** The kind of file found at a path. */
export type PathState =
  | { readonly kind: "absent" }
  | { readonly kind: "link"; readonly target: string }
  | { readonly kind: "other" };

export function inspectPath(path: string): PathState {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return { kind: "absent" };
  return stat.isSymbolicLink() ? { kind: "link", target: readlinkSync(path) } : { kind: "other" };
}

/**
 * Points the symlink `path` at `target`. `path` must be a symlink or must not exist. Returns true
 * if the link was changed.
 */
export function switchLink(path: string, target: string): boolean {
  const present = inspectPath(path);
  if (present.kind === "link" && present.target === target) return false;
  mkdirSync(dirname(path), { recursive: true });
  const fresh = newLink(path, target);
  renameSync(fresh, path);
  sync(dirname(path));
  return true;
}

/**
 * Moves the directory at `path` to `aside`, and puts a symlink to `target` in its place. Runs Perl
 * to swap the two atomically, because Node.js has no call for that. Falls back to two renames if
 * the swap fails.
 */
export async function replaceDirectory(path: string, target: string, aside: string): Promise<void> {
  const fresh = newLink(path, target);
  if (await exchange(fresh, path)) {
    renameSync(fresh, aside);
  } else {
    renameSync(path, aside);
    renameSync(fresh, path);
  }
  sync(dirname(path));
}

function newLink(path: string, target: string): string {
  const fresh = join(dirname(path), `.quorate-${process.pid}.new`);
  rmSync(fresh, { force: true });
  symlinkSync(target, fresh);
  return fresh;
}

/**
 * Calls renameat2(2) with RENAME_EXCHANGE, by its syscall number on each supported architecture.
 */
async function exchange(one: string, other: string): Promise<boolean> {
  const call = { x64: 316, arm64: 276 }[process.arch as string];
  if (call === undefined) return false;
  const program = "exit(syscall($ARGV[0] + 0, -100, $ARGV[1], -100, $ARGV[2], 2) == 0 ? 0 : 1)";
  const args = ["-e", program, String(call), one, other];
  return (await runSystemProgram("perl", args, 10_000)).code === 0;
}
