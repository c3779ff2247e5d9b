/** Structured logs: one JSON object per line on stdout, for the journal. */
import { pino } from "pino";
import type { LogLevel } from "./config/config-schema.ts";

export interface Logger {
  trace(fields: Record<string, unknown>, message: string): void;
  debug(fields: Record<string, unknown>, message: string): void;
  info(fields: Record<string, unknown>, message: string): void;
  warn(fields: Record<string, unknown>, message: string): void;
  error(fields: Record<string, unknown>, message: string): void;
  fatal(fields: Record<string, unknown>, message: string): void;
  child(fields: Record<string, unknown>): Logger;
}

/** A service's root logger. Its level also applies to its children. */
export interface ServiceLogger extends Logger {
  setLevel(level: LogLevel): void;
}

/** A destination for log lines, used instead of stdout. */
export interface LogDestination {
  write(line: string): void;
}

/** Keys whose values are redacted from logs, at up to three levels of nesting. */
export const SECRET_KEYS: readonly string[] = [
  "password",
  "passwd",
  "passwd_script",
  "passwordFile",
  "pass",
  "pwd",
  "secret",
  "secretFile",
  "key",
  "keyFile",
  "token",
  "community",
  "privKey",
  "authKey",
  "priv_key",
  "auth_key",
  "authorization",
  "hmac",
  "snmp_priv_passwd",
  "snmp_auth_passwd",
];

const WAITING_BYTES_MAX = 4 * 1_048_576;
const REDACTED_PATHS = SECRET_KEYS.flatMap((key) => [
  key,
  `*.${key}`,
  `*.*.${key}`,
  `*.*.*.${key}`,
]);

/**
 * Creates a logger whose lines all carry `service` and `node`, and have no duplicate keys. Pass
 * errors as `error` (or `err`) to log their stack, code and cause. `level` defaults to "info".
 */
export function createLogger(options: {
  service: string;
  node: string;
  level?: string;
  destination?: LogDestination;
}): ServiceLogger {
  const threshold = { level: options.level ?? "info" };
  const settings = {
    level: "trace", // filtered by `threshold`, which all children share
    base: { service: options.service, node: options.node, pid: process.pid },
    messageKey: "message",
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label: string) => ({ level: label }) },
    serializers: { error: pino.stdSerializers.errWithCause, err: pino.stdSerializers.errWithCause },
  };
  const own = { level: "", time: "", message: "", ...settings.base };
  const destination = options.destination ?? standardOutput();
  const redact = { paths: REDACTED_PATHS, censor: "[redacted]" };
  const writers = {
    plain: pino(settings, destination),
    careful: pino({ ...settings, redact }, destination),
  };
  return {
    ...withDistinctNames(writers, own, threshold),
    setLevel: (level) => void (threshold.level = level),
  };
}

interface Threshold {
  level: string;
}

/** The numeric rank of each log level; higher is more severe. */
const RANKS: Readonly<Record<string, number>> = pino.levels.values;

type Fields = Readonly<Record<string, unknown>>;

/**
 * Two loggers for the same output. `careful` redacts secrets, which makes a line several times as
 * expensive. `plain` does not redact, and is used for lines that cannot contain a secret.
 */
interface Writers {
  readonly plain: Logger;
  readonly careful: Logger;
}

const SECRET_NAMES: ReadonlySet<string> = new Set(SECRET_KEYS);

function writerFor({ plain, careful }: Writers, fields: Fields): Logger {
  const isPlain = Object.entries(fields).every(
    ([name, value]) => (typeof value !== "object" || value === null) && !SECRET_NAMES.has(name),
  );
  return isPlain ? plain : careful;
}

/**
 * If a log call's field has the same name as a field bound to the logger, pino writes both, which
 * is ambiguous JSON. This wrapper keeps the bound field and renames the call's field: for example,
 * `node` becomes `aboutNode`.
 */
function withDistinctNames(writers: Writers, bound: Fields, threshold: Threshold): Logger {
  const write = (level: LogLevel): Logger[LogLevel] => {
    const rank = RANKS[level] ?? 0;
    return (fields, message) => {
      if (rank < (RANKS[threshold.level] ?? Infinity)) return;
      const named = distinct(fields, bound);
      writerFor(writers, named)[level](named, message);
    };
  };
  return {
    trace: write("trace"),
    debug: write("debug"),
    info: write("info"),
    warn: write("warn"),
    error: write("error"),
    fatal: write("fatal"),
    child(fields) {
      const named = distinct(fields, bound);
      const careful = writers.careful.child(named);
      const plain =
        writerFor(writers, named) === writers.plain ? writers.plain.child(named) : careful;
      return withDistinctNames({ plain, careful }, { ...bound, ...named }, threshold);
    },
  };
}

/**
 * Renames fields whose name is already bound to the logger. Drops such a field if the two values
 * are equal.
 */
function distinct(fields: Fields, bound: Fields): Record<string, unknown> {
  const named: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(fields)) {
    if (!Object.hasOwn(bound, name)) named[name] = value;
    else if (bound[name] !== value) named[freeName(name, { ...bound, ...fields })] = value;
  }
  return named;
}

function freeName(name: string, taken: Fields): string {
  let free = name;
  while (Object.hasOwn(taken, free)) free = `about${free.charAt(0).toUpperCase()}${free.slice(1)}`;
  return free;
}

/**
 * Buffers lines while the journal is not reading, and drops them beyond a limit: a stalled reader
 * must never delay a heartbeat. The buffer is flushed on exit and after each fatal line.
 */
function standardOutput(): LogDestination {
  return pino.destination({ fd: 1, sync: false, maxLength: WAITING_BYTES_MAX });
}

/** For tests and tools that want no log at all. */
export const silentLogger: Logger = pino({ level: "silent" });
