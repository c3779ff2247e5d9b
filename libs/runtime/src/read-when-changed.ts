/** For files that are looked at several times a second, and hardly ever change. */
import { stat } from "node:fs/promises";

/** Two writes within this time may leave the same time on a file. */
const SETTLED_MS = 1_000;

/** Gives what `read` gave last, as long as none of the files has changed since. */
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

/** Null: one of them may change unnoticed. */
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
