/** Makes a name stand for something else in one step: at no moment is nothing there. */
import { lstatSync, mkdirSync, readlinkSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { sync } from "./file-tree.ts";

/** What a name is now. */
export type Present =
  | { readonly kind: "absent" }
  | { readonly kind: "link"; readonly target: string }
  | { readonly kind: "other" };

export function lookAt(path: string): Present {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return { kind: "absent" };
  return stat.isSymbolicLink() ? { kind: "link", target: readlinkSync(path) } : { kind: "other" };
}

/** `path` must be a link, or absent. Returns whether anything had to be changed. */
export function switchLink(path: string, target: string): boolean {
  const present = lookAt(path);
  if (present.kind === "link" && present.target === target) return false;
  mkdirSync(dirname(path), { recursive: true });
  const fresh = newLink(path, target);
  renameSync(fresh, path);
  sync(dirname(path));
  return true;
}

/**
 * The folder at `path` moves to `aside`, and a link takes its place. Perl asks the kernel to
 * exchange the two, which Node.js cannot. Where the file system cannot either, two steps follow
 * each other.
 */
export async function replaceFolder(path: string, target: string, aside: string): Promise<void> {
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

/** renameat2(2) with RENAME_EXCHANGE, by its number on each platform that we have packages for. */
async function exchange(one: string, other: string): Promise<boolean> {
  const call = { x64: 316, arm64: 276 }[process.arch as string];
  if (call === undefined) return false;
  const { runProcess } = await import("@quorate/runtime");
  const program = "exit(syscall($ARGV[0] + 0, -100, $ARGV[1], -100, $ARGV[2], 2) == 0 ? 0 : 1)";
  const { code } = await runProcess({
    command: "perl",
    args: ["-e", program, String(call), one, other],
    env: { PATH: "/usr/bin:/bin" },
    timeoutMs: 10_000,
  }).result;
  return code === 0;
}
