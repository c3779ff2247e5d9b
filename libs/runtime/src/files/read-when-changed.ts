/** Caches reads of files that are polled several times a second and rarely change. */
import { stat } from "node:fs/promises";

/**
 * A file's timestamp is trusted only once it is at least this old, because two writes in quick
 * succession may leave the same timestamp.
 */
const SETTLED_MS = 1_000;

/**
 * Wraps `read` in a function that returns the previous result for as long as none of the files has
 * changed.
 */
export function readWhenChanged<T>(
  files: readonly string[],
  read: () => Promise<T>,
): () => Promise<T> {
  let last: { readonly marks: string; readonly value: T } | null = null;
  return async () => {
    const marks = await marksOf(files);
    if (last !== null && last.marks === marks) return last.value;
    last = null;
    const value = await read();
    if (marks !== null) last = { marks, value };
    return value;
  };
}

/**
 * Returns a fingerprint of the files, or null if any file changed too recently for its timestamp to
 * be trusted.
 */
async function marksOf(files: readonly string[]): Promise<string | null> {
  const marks = await Promise.all(files.map(markOf));
  return marks.includes(null) ? null : marks.join("\n");
}

async function markOf(file: string): Promise<string | null> {
  try {
    const { dev, ino, size, ctimeMs } = await stat(file);
    const isSettled = Math.abs(Date.now() - ctimeMs) > SETTLED_MS;
    return isSettled ? `${dev} ${ino} ${size} ${ctimeMs}` : null;
  } catch (error) {
    return String((error as NodeJS.ErrnoException).code);
  }
}
