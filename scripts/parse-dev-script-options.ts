/**
 * Parses the options of the project's own tools (`npm run sim`, `npm run fuzz`, ...). On an invalid
 * option, the tool prints one line and exits with 64 before any work starts. Otherwise a mistyped
 * option could make a tool do nothing and still report success.
 */
import { readdirSync } from "node:fs";
import { type ParseArgsOptionsConfig, parseArgs } from "node:util";

/** EX_USAGE of sysexits(3), which the `quorate` command uses too. */
const USAGE_EXIT_CODE = 64;

export function readToolOptions<const T extends ParseArgsOptionsConfig>(
  options: T,
): ReturnType<typeof parseArgs<{ options: T }>>["values"] {
  return orUsage(() => parseArgs({ options }).values);
}

/** Returns the result of `read`, and reports any exception as a usage error. */
export function orUsage<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    return usage(error instanceof Error ? error.message : String(error));
  }
}

export function whole(option: string, text: string, least: number): number {
  const number = Number(text);
  if (text.trim() === "" || !Number.isSafeInteger(number) || number < least)
    return usage(`${option} is a whole number, at least ${least}; not "${text}"`);
  return number;
}

export function oneOf<T extends string>(
  option: string,
  text: string | undefined,
  names: readonly T[],
): T | null {
  const name = names.find((candidate) => candidate === text);
  if (text !== undefined && name === undefined)
    return usage(`${option} is one of ${[...new Set(names)].join(", ")}; not "${text}"`);
  return name ?? null;
}

/** Returns the chosen names once each, in the order of `names`. */
export function listOf<T extends string>(option: string, text: string, names: readonly T[]): T[] {
  const chosen = text.split(",").map((word) => oneOf(option, word, names));
  return names.filter((name) => chosen.includes(name));
}

/**
 * Returns the sorted names of the files in `dir` that have one of `endings`. Exits if there is no
 * such file.
 */
export function filesIn(
  option: string,
  dir: string,
  ...endings: readonly string[]
): readonly string[] {
  const names = orUsage(() => readdirSync(dir))
    .filter((name) => endings.some((ending) => name.endsWith(ending)))
    .toSorted();
  return names.length > 0 ? names : usage(`${option} ${dir} holds no ${endings.join(" or ")} file`);
}

export function usage(message: string): never {
  process.stderr.write(`${process.env["npm_lifecycle_event"] ?? "usage"}: ${message}\n`);
  process.exit(USAGE_EXIT_CODE);
}
