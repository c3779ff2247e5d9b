/**
 * Everything outside that a command touches: files, streams, the clock, signals, the connection.
 * Tests give their own.
 */
import { createReadStream, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { hostname, userInfo } from "node:os";
import type { QuorateClient } from "@quorate/client";
import { connectTo } from "../connection/connect.ts";
import { keepDetails } from "../failure/defect-report.ts";
import { askLine } from "./ask-line.ts";
import { readAsciiFile } from "./read-ascii-file.ts";
import { BYTES_MAX, chunkLength, readText } from "./read-text.ts";
import { type TypedLines, openTypedLines } from "./typed-lines.ts";
import { type ReplaceOptions, replaceFile } from "./replace-file.ts";
import type { EnvironmentVariables } from "./variables.ts";

export interface CliEnvironment {
  readonly env: EnvironmentVariables;
  readonly cwd: string;
  /**
   * Where resource agents are, in place of what the node's configuration says; empty: none is
   * asked.
   */
  readonly agentDirectories?: readonly string[];
  /** Where enabled systemd units are looked up. Default: /etc. */
  readonly etcDirectory?: string;
  /** Who asks, for the log and the events: `root@node1`. */
  readonly user: string;
  /** Standard output is a terminal. */
  readonly isTerminal: boolean;
  /** Standard input is a terminal: somebody has to type. */
  readonly isTyped?: boolean;
  /** Lines that the terminal shows; asked again each time, for it can be resized. */
  terminalRows(): number;
  /** Columns of the terminal; asked again each time, as the rows. Without it: 80. */
  terminalColumns?(): number;
  write(text: string): void;
  writeError(text: string): void;
  /**
   * An absolute path. Rejects with the error of the system, or with a CommandFailure when it holds
   * no text.
   */
  readFile(path: string): Promise<string>;
  /**
   * An absolute path; a new file can be read by its owner only. Rejects with the error of the
   * system.
   */
  writeFile(path: string, content: string): Promise<void>;
  /**
   * An absolute path. The file has all of it or what it had before. Rejects with the error of the
   * system.
   */
  replaceFile(path: string, content: string, options?: ReplaceOptions): Promise<void>;
  readInput(): Promise<string>;
  /** Asks whoever sits at the terminal; null when nobody does, or gives no answer. */
  askLine?(question: string): Promise<string | null>;
  /** What is typed at the terminal, line by line; close it to read otherwise again. */
  openTypedLines?(): TypedLines;
  /** Stores the details of a defect of this program; returns where, or null when it cannot. */
  keepDetails?(details: string): string | null;
  connect(address: string): Promise<QuorateClient>;
  /** Milliseconds since the Unix epoch. */
  wallMs(): number;
  /**
   * Calls once on Ctrl-C, SIGTERM, or when nobody reads the output any more; returns how to stop
   * waiting.
   */
  onInterrupt(handler: () => void): () => void;
}

const COLUMNS_DEFAULT = 80;

/** Where lines are folded: at the width of a terminal, and nowhere in a pipe or a file. */
export function columnsOf(environment: CliEnvironment): number {
  if (!environment.isTerminal) return Number.POSITIVE_INFINITY;
  return Math.max(20, environment.terminalColumns?.() ?? COLUMNS_DEFAULT);
}

export function processEnvironment(): CliEnvironment {
  return {
    env: process.env,
    cwd: process.cwd(),
    user: `${userName()}@${hostname()}`,
    isTerminal: process.stdout.isTTY === true,
    isTyped: process.stdin.isTTY === true,
    terminalRows: () => process.stdout.rows ?? Number.POSITIVE_INFINITY,
    terminalColumns: () => process.stdout.columns || COLUMNS_DEFAULT, // 0: its size was never set
    write: (chunk) => void process.stdout.write(chunk),
    writeError: (chunk) => void process.stderr.write(chunk),
    readFile: async (path) => {
      const plain = readAsciiFile(path, BYTES_MAX);
      if (plain !== null) return plain;
      const { size = 0 } = statSync(path, { throwIfNoEntry: false }) ?? {};
      return readText(createReadStream(path, { highWaterMark: chunkLength(size) }));
    },
    writeFile: (path, content) => writeFile(path, content, { mode: 0o600 }),
    replaceFile,
    readInput: () => readText(process.stdin),
    askLine,
    openTypedLines,
    keepDetails,
    connect: (address) => connectTo(address, process.env),
    wallMs: () => Date.now(),
    onInterrupt(handler) {
      const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
      const stop = (): void => {
        for (const signal of signals) process.off(signal, once);
        process.stdout.off("error", once);
      };
      const once = (): void => {
        stop();
        handler();
      };
      for (const signal of signals) process.on(signal, once);
      process.stdout.on("error", once);
      return stop;
    },
  };
}

/** A container may run us under a number that has no name. */
function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return `uid${process.getuid?.() ?? ""}`;
  }
}
