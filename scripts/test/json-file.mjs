// JSON files that stay intact if the run that writes them is killed.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

/** Returns `absent` if the file does not exist. @param {string} file */
export function readJson(file, absent) {
  if (!existsSync(file)) return absent;
  try {
    return JSON.parse(readFileSync(file, "utf8"));
  } catch (error) {
    throw new Error(`cannot read ${file} as JSON; restore or delete it`, { cause: error });
  }
}

/** @param {string} file */
export function writeJson(file, value) {
  replaceFile(file, `${JSON.stringify(value, null, 2)}\n`);
}

/** @param {string} file @param {string} text */
export function replaceFile(file, text) {
  mkdirSync(dirname(file), { recursive: true });
  const unfinished = `${file}.${process.pid}`;
  writeFileSync(unfinished, text, { flush: true });
  renameSync(unfinished, file);
}
