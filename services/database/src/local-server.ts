/** Thin calls of PostgreSQL's programs for one server on this node. */
import { QuorateError } from "@quorate/core";
import { type Control, type Server, parseControl } from "@quorate/database";
import type { Account } from "./account.ts";

export interface LocalServer {
  /** Runs statements as the superuser, or at `login`. Returns the rows, with `|` between values. */
  readonly query: (sql: string, options?: QueryOptions) => Promise<string>;
  /** Returns the value of a query that gives JSON. */
  readonly queryJson: <Value>(sql: string) => Promise<Value>;
  readonly readControl: (directory: string) => Promise<Control | null>;
  readonly configured: (name: string) => Promise<string>;
  readonly isRunning: () => Promise<boolean>;
  readonly isAccepting: () => Promise<boolean>;
  readonly start: (settings: Readonly<Record<string, string>>) => Promise<void>;
  readonly stop: () => Promise<void>;
  readonly reload: () => Promise<void>;
  /** The error for a server that `start` has started, and that has exited. */
  readonly exitError: () => Promise<QuorateError>;
}

interface QueryOptions {
  readonly login?: string;
  readonly timeoutMs?: number;
}

/** A checkpoint, and so a shutdown, writes all dirty pages. */
export const CHECKPOINT_MS = 3_600_000;
const LAUNCH_S = 3;
const COMPLAINT_LINES = 4;
/** The number in postmaster.pid may be another process's after a reboot. */
const HAS_PROCESSES = `for at in /proc/[0-9]*; do
  [ "$at/cwd" -ef "$0" ] && grep -qxE 'postgres|postmaster' "$at/comm" && exit 0; done; exit 1`;

export function localServer(owner: Account, server: Server): LocalServer {
  const { bindir, pgdata, dataDirectory, startOptions, socketDirectory, port } = server;
  const endpoint = ["-h", socketDirectory, "-p", String(port), "-d", "postgres"];
  const control = [`${bindir}/pg_ctl`, "-s", "-D", pgdata];
  const log = `${dataDirectory}/quorate.log`;

  const self: LocalServer = {
    async query(sql, { login, timeoutMs } = {}) {
      const target = login === undefined ? endpoint : ["-d", `${login} connect_timeout=10`];
      const words = [`${bindir}/psql`, "-XqAtw", "-v", "ON_ERROR_STOP=1", ...target];
      // The superuser must not call a function that an application has defined
      const env = { PGOPTIONS: "-c search_path=pg_catalog", PGCLIENTENCODING: "UTF8" };
      return (await owner.must(words, { env, stdin: sql, ...(timeoutMs && { timeoutMs }) })).trim();
    },
    queryJson: async (sql) => JSON.parse(await self.query(sql)),
    async readControl(directory) {
      const { code, stdout } = await owner.run([`${bindir}/pg_controldata`, "-D", directory]);
      return code === 0 ? parseControl(stdout) : null;
    },
    async configured(name) {
      const script = `exec "$0" -C ${name} -D "$1" ${startOptions}`;
      const output = await owner.must(["sh", "-c", script, `${bindir}/postgres`, pgdata]);
      return output.replace(/\n$/, "");
    },
    isRunning: async () => (await owner.run(["sh", "-c", HAS_PROCESSES, dataDirectory])).code === 0,
    isAccepting: async () => (await owner.run([`${bindir}/pg_isready`, ...endpoint])).code === 0,
    async start(settings) {
      if (await self.isRunning()) throw new QuorateError("QUORATE_EXISTS", "the server is running");
      await owner.must(["rm", "-f", `${dataDirectory}/postmaster.pid`, log]);
      const options = `${startOptions} ${commandLineOf({ ...LOG_TO_OUTPUT, ...settings })}`;
      await owner.run([...control, "-l", log, "-o", options, "-t", String(LAUNCH_S), "start"]);
      if (!(await self.isRunning())) throw await self.exitError();
    },
    async stop() {
      if (await self.isRunning()) {
        const words = [...control, "-m", "fast", "-t", String(CHECKPOINT_MS / 1000), "stop"];
        await owner.must(words, { timeoutMs: CHECKPOINT_MS });
      }
      await owner.must(["rm", "-f", log]);
    },
    async reload() {
      await owner.must([...control, "reload"]);
    },
    async exitError() {
      const { stdout } = await owner.run(["tail", "-n", "40", log]);
      const message = `PostgreSQL has exited: ${complaintIn(stdout, 1)} (see ${log})`;
      return new QuorateError("QUORATE_SPAWN_FAILED", message);
    },
  };
  return self;
}

export const LOG_TO_OUTPUT: Readonly<Record<string, string>> = {
  logging_collector: "off",
  log_destination: "stderr",
  log_line_prefix: "",
  lc_messages: "C",
};

/** pg_ctl gives its options to a shell. */
export function commandLineOf(settings: Readonly<Record<string, string>>): string {
  return Object.entries(settings)
    .map(([name, value]) => `-c '${`${name}=${value}`.replaceAll("'", String.raw`'\''`)}'`)
    .join(" ");
}

/** Returns the lines of a server's output that end with its first fatal error. */
export function complaintIn(output: string, lineCount: number = COMPLAINT_LINES): string {
  const lines = output.split("\n").filter((line) => line.trim() !== "");
  const isCause = (line: string): boolean =>
    /FATAL|PANIC/.test(line) && !line.includes("the database system is");
  const at = lines.findIndex(isCause);
  return lines
    .slice(0, at < 0 ? undefined : at + 1)
    .filter((line) => !/LOG: +(?:starting PostgreSQL|listening on)/.test(line))
    .slice(-lineCount)
    .map((line) => line.replace(/^.*?\b[A-Z]{3,}: +/, "").replaceAll(/\p{C}/gu, " "))
    .join("; ");
}

export function sqlText(text: string): string {
  return `E'${text.replaceAll("\\", "\\\\").replaceAll("'", "''")}'`;
}
