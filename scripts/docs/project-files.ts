/** Reads the project's text files, for the tests that check the docs. */
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

/** Generated and third-party directories. */
const LEFT_OUT: ReadonlySet<string> = new Set([
  ".cache",
  ".git",
  ".turbo",
  "dist",
  "gen",
  "node_modules",
]);
const TEXT = /\.(?:conf|md|mjs|proto|service|sh|ts|ya?ml)$/;

export const PROJECT: string = join(import.meta.dirname, "..", "..");

/** Returns sorted paths, relative to the project's root. */
export function textFiles(folder = ""): readonly string[] {
  const entries = readdirSync(join(PROJECT, folder), { withFileTypes: true });
  return entries
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      if (LEFT_OUT.has(entry.name)) return [];
      if (entry.isDirectory()) return textFiles(path);
      return entry.isFile() && TEXT.test(entry.name) ? [path] : [];
    })
    .toSorted();
}

export function readText(path: string): string {
  return readFileSync(join(PROJECT, path), "utf8");
}

/** Formats an offset as `file:line`. */
export function placeOf(path: string, text: string, index: number): string {
  return `${path}:${text.slice(0, index).split("\n").length}`;
}
