/** Prompts the user for one line of input on the terminal. */
import { once } from "node:events";
import { createInterface } from "node:readline/promises";
import { Writable } from "node:stream";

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

/**
 * Asks on the terminal without echo. Returns null after Ctrl-C or Ctrl-D. All lines of a paste are
 * returned, so that the first one is not mistaken for the whole.
 */
export async function askHidden(question: string): Promise<string | null> {
  const output = new Writable({ write: (_chunk, _encoding, done) => done() });
  const terminal = createInterface({
    input: process.stdin,
    output,
    terminal: true,
    historySize: 0,
  });
  // Only now, because the terminal has stopped echoing
  process.stderr.write(question);
  const lines: string[] = [];
  terminal.on("line", (line) => {
    lines.push(line);
    setImmediate(() => terminal.close());
  });
  await once(terminal, "close");
  process.stderr.write("\n");
  return lines.length === 0 ? null : [...lines, terminal.line].join("\n").replace(/\n+$/, "");
}
