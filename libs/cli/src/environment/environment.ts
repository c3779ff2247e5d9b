/**
 * The I/O that a command uses: files, streams, clock, signals and the connection. Tests inject a
 * fake.
 */
import { writeFile } from "node:fs/promises";
import { hostname, userInfo } from "node:os";
import type { QuorateClient } from "@quorate/client";
import type { TextFormat } from "@quorate/core";
import { connectTo } from "../connection/connect.ts";
import { keepDetails } from "../failure/defect-report.ts";
import { askHidden, askLine } from "./ask-line.ts";
import { type TypedLines, openTypedLines } from "./line-reader.ts";
import { type ReplaceOptions, replaceFile } from "./replace-file.ts";
import type { EnvironmentVariables } from "./variables.ts";

export interface CliEnvironment {
  readonly env: EnvironmentVariables;
  readonly cwd: string;
  /**
   * Overrides the resource agent directories of the node's configuration. An empty list disables
   * agent queries.
   */
  readonly agentDirectories?: readonly string[];
  /** The directory in which to look for enabled systemd units. Default: /etc. */
  readonly etcDirectory?: string;
  /** Overrides the system's resolver for the names of PVFS2 servers. Null stands for no answer. */
  readonly resolveHosts?: (name: string) => readonly string[] | null;
  /** The caller's identity for logs and events, such as `root@node1`. */
  readonly user: string;
  /** True if standard output is a terminal. */
  readonly isTerminal: boolean;
  /** True if standard input is a terminal. */
  readonly isTyped?: boolean;
  /** Returns the current terminal height, which changes when the window is resized. */
  terminalRows(): number;
  /** Returns the current terminal width. If this method is absent, 80 is assumed. */
  terminalColumns?(): number;
  write(text: string): void;
  writeError(text: string): void;
  /**
   * Reads the file at an absolute path. The default format is XML. Rejects with the system error,
   * or with BadInput if the file is too large or is not text.
   */
  readFile(path: string, format?: TextFormat): Promise<string>;
  /**
   * Writes the file at an absolute path. A new file gets mode 0600. Rejects with the system error.
   */
  writeFile(path: string, content: string): Promise<void>;
  /** Atomically replaces the file at an absolute path. Rejects with the system error. */
  replaceFile(path: string, content: string, options?: ReplaceOptions): Promise<void>;
  /** Like `readFile`, for standard input. */
  readInput(format?: TextFormat): Promise<string>;
  /** Reads standard input as it is. Rejects with BadInput if it is longer than `bytesMax`. */
  readInputBytes(bytesMax: number): Promise<Uint8Array>;
  /** Prompts on the terminal. Returns null if there is no terminal or no answer. */
  askLine?(question: string): Promise<string | null>;
  /** Prompts without echo, and returns null if cancelled. Absent without a terminal. */
  askHidden?(question: string): Promise<string | null>;
  /**
   * Opens a line reader on the terminal. Close the reader before reading standard input in any
   * other way.
   */
  openTypedLines?(): TypedLines;
  /**
   * Saves the details of an internal error to a file. Returns the path, or null if saving failed.
   */
  keepDetails?(details: string): string | null;
  connect(address: string): Promise<QuorateClient>;
  /** Resolves with the command's connection if that leads to another machine, otherwise null. */
  readonly remoteClient?: () => Promise<QuorateClient | null>;
  /** Milliseconds since the Unix epoch. */
  wallMs(): number;
  /**
   * Calls `handler` once on Ctrl-C, SIGTERM, SIGHUP or a closed output pipe. Returns a function
   * that unregisters the handler.
   */
  onInterrupt(handler: () => void): () => void;
}

const COLUMNS_DEFAULT = 80;

/**
 * Returns the width at which to wrap output: the terminal width, or infinity for a pipe or file.
 */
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
    // `columns` is 0 if the terminal size was never set
    terminalColumns: () => process.stdout.columns || COLUMNS_DEFAULT,
    write: (chunk) => void process.stdout.write(chunk),
    writeError: (chunk) => void process.stderr.write(chunk),
    readFile: async (path, format) => (await import("./read-text.ts")).readText(path, format),
    writeFile: (path, content) => writeFile(path, content, { mode: 0o600 }),
    replaceFile,
    readInput: async (format) => (await import("./read-text.ts")).readText(process.stdin, format),
    readInputBytes: async (bytesMax) =>
      (await import("@quorate/runtime/input")).readBytes(process.stdin, bytesMax),
    askLine,
    ...(process.stdin.isTTY === true && { askHidden }),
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

/**
 * Returns the user name, or the uid if the user has no passwd entry, as is common in containers.
 */
function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return `uid${process.getuid?.() ?? ""}`;
  }
}
