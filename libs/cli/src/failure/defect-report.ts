/**
 * What is left of a defect of this program: one line for the administrator, and the details in a
 * file for who mends it.
 */
import { closeSync, constants, fstatSync, ftruncateSync, openSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import { reasonOf } from "@quorate/core";

const SUMMARY_MAX = 200;

/**
 * The line that is printed. `keep` stores the details and says where, or null when it could not.
 */
export function defectLine(error: unknown, keep: (details: string) => string | null): string {
  const message = reasonOf(error);
  const summary = (message.split("\n", 1)[0] ?? "").slice(0, SUMMARY_MAX);
  const file = keep(inspect(error));
  const where =
    file === null ? "The details could not be written to a file" : `The details are in ${file}`;
  const blame = "This is a defect of quorate, not of your input";
  return `quorate: internal error: ${summary}. ${blame}. ${where} (QUORATE_DEFECT)`;
}

/**
 * One file per user, replaced by the next defect, so that a failing cron job fills no disk. Only
 * its owner can read it, and what somebody else has put in its place is not written to.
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
    return null; // a full or read-only disk: the line says so
  }
}
