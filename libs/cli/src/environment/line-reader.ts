/** Reads lines from the terminal, whether typed one by one or pasted together. */
import { createInterface } from "node:readline";

export interface TypedLines {
  /** Returns the next line, "end" on Ctrl-D, or "interrupt" on Ctrl-C. */
  ask(prompt: string): Promise<{ readonly line: string } | "end" | "interrupt">;
  close(): void;
}

/** Opens a line reader on standard input. */
export function openTypedLines(): TypedLines {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const waiting: string[] = [];
  let over: "end" | "interrupt" | null = null;
  let wake: () => void = () => {};
  const note = (what: () => void) => (): void => {
    what();
    wake();
  };
  terminal.on("line", (line: string) => note(() => waiting.push(line))());
  terminal.once(
    "SIGINT",
    note(() => (over = "interrupt")),
  );
  terminal.once(
    "close",
    note(() => (over ??= "end")),
  );
  return {
    async ask(prompt) {
      if (waiting.length === 0 && over === null) {
        terminal.setPrompt(prompt);
        terminal.prompt();
        await new Promise<void>((resolve) => (wake = resolve));
      }
      const line = waiting.shift();
      return line === undefined ? (over ?? "end") : { line };
    },
    close: () => terminal.close(),
  };
}
