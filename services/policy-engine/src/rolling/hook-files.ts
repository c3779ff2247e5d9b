/**
 * Finds the hooks of rolling runs. Hooks run as root, and an operator may name one. So a hook must
 * be a file that only root can have put there.
 */
import type { Stats } from "node:fs";
import { lstat, readdir, realpath, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { QuorateError, reasonOf } from "@quorate/core";
import { HOOK_NAME } from "@quorate/policy-engine";

export interface HookPlaces {
  /** In order of precedence. */
  readonly directories: readonly string[];
  /** The user id that must own the hooks, unless root does. */
  readonly owner: number;
}

export interface Hook {
  readonly program: string;
  /** The program that says whether the hook has work to do, if there is one. */
  readonly needed: string | null;
}

const HEALTH_DIRECTORY = "health.d";
/** As with run-parts, a name with a dot or tilde is a backup or a disabled hook. */
const HEALTH_NAME = /^[\w-]+$/;
const HEALTH_HOOKS_MAX = 32;
const WRITABLE_BY_OTHERS = 0o022;
const EXECUTABLE = 0o100;

/** @throws QuorateError if the hook is missing, or cannot be trusted */
export async function findHook(places: HookPlaces, name: string): Promise<Hook> {
  for (const directory of HOOK_NAME.test(name) ? places.directories : []) {
    const program = await trusted(places, join(directory, name));
    if (program !== null)
      return { program, needed: await trusted(places, join(directory, `${name}.needed`)) };
  }
  const message = `there is no hook ${name} in ${places.directories.join(" or ")}`;
  throw new QuorateError("QUORATE_NOT_FOUND", message);
}

/**
 * Returns the health hooks with their names, sorted.
 * @throws QuorateError if one cannot be trusted
 */
export async function findHealthHooks(
  places: HookPlaces,
): Promise<readonly { readonly name: string; readonly program: string }[]> {
  const hooks = [];
  for (const directory of places.directories.map((one) => join(one, HEALTH_DIRECTORY))) {
    const names = (await readdir(directory).catch(nullIfMissing)) ?? [];
    for (const name of names.filter((one) => HEALTH_NAME.test(one)).toSorted()) {
      const program = await trusted(places, join(directory, name));
      if (program !== null) hooks.push({ name, program });
    }
  }
  if (hooks.length <= HEALTH_HOOKS_MAX) return hooks;
  throw new QuorateError("QUORATE_USAGE", `there are more than ${HEALTH_HOOKS_MAX} health hooks`);
}

/** Returns the path without symbolic links, or null if there is no such entry. */
async function trusted({ owner }: HookPlaces, path: string): Promise<string | null> {
  if ((await lstat(path).catch(nullIfMissing)) === null) return null;
  const program = await realpath(path).catch((error: unknown) => refuse(path, reasonOf(error)));
  const isProtected = ({ uid, mode }: Stats): boolean =>
    (uid === 0 || uid === owner) && (mode & WRITABLE_BY_OTHERS) === 0;
  for (const part of new Set([program, dirname(program), dirname(path)]))
    if (!isProtected(await stat(part)))
      refuse(path, `${part} must belong to root, and be writable by nobody else`);
  const file = await stat(program);
  if (!file.isFile() || (file.mode & EXECUTABLE) === 0)
    refuse(path, "it is not an executable file");
  return program;
}

function refuse(path: string, why: string): never {
  throw new QuorateError("QUORATE_UNSAFE", `the hook ${path} is refused: ${why}`);
}

function nullIfMissing(error: NodeJS.ErrnoException): null {
  if (error.code === "ENOENT") return null;
  throw error;
}
