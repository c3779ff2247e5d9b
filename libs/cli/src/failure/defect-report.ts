/** Reports an internal error: one line for the user, and a file with details for the developers. */
import { closeSync, constants, fstatSync, ftruncateSync, openSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import { reasonOf } from "@quorate/core";

const SUMMARY_MAX = 200;

/**
 * Returns the line to print. `keep` saves the details and returns the file path, or null on
 * failure.
 */
export function defectLine(error: unknown, keep: (details: string) => string | null): string {
  const message = reasonOf(error);
  const summary = (message.split("\n", 1)[0] ?? "").slice(0, SUMMARY_MAX);
  const file = keep(inspect(error));
  const where =
    file === null ? "The details could not be written to a file" : `The details are in ${file}`;
  const blame = "This is a bug in quorate, not an error in your input";
  return `quorate: internal error: ${summary}. ${blame}. ${where} (QUORATE_DEFECT)`;
}

/**
 * Writes the details of an internal error to a per-user file with mode 0600. Each error overwrites
 * the file, so a failing cron job cannot fill the disk. Refuses to write to a symlink or to another
 * user's file.
 */
export function keepDetails(details: string): string | null {
  const user = process.getuid?.() ?? 0;
  const file = join(tmpdir(), `quorate-error-${user}.txt`);
  try {
    const descriptor = openSync(
      file,
      constants.O_WRONLY | constants.O_CREAT | constants.O_NOFOLLOW | constants.O_NONBLOCK,
      0o600,
    );
    try {
      const found = fstatSync(descriptor);
      if (!found.isFile() || found.uid !== user || (found.mode & 0o077) !== 0) return null;
      ftruncateSync(descriptor);
      writeSync(descriptor, `${new Date().toISOString()} node ${process.version}\n${details}\n`);
      return file;
    } finally {
      closeSync(descriptor);
    }
  } catch {
    return null; // e.g. a full or read-only disk; the caller reports the failure
  }
}
