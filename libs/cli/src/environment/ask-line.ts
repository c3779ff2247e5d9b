/** One question to whoever sits at the terminal. */
import { createInterface } from "node:readline/promises";

/** Null: standard input is no terminal, or was ended without an answer. */
export async function askLine(question: string): Promise<string | null> {
  if (process.stdin.isTTY !== true) return null;
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const ended = new Promise<null>((resolve) => terminal.once("close", () => resolve(null)));
  try {
    return await Promise.race([terminal.question(question), ended]);
  } finally {
    terminal.close();
  }
}
