/** Prompts the user for one line of input on the terminal. */
import { createInterface } from "node:readline/promises";

/**
 * Returns the user's answer, or null if standard input is not a terminal or is closed before a line
 * is entered.
 */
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
