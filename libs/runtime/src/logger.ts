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

/** The first of a service: its level is that of its children too. */
export interface ServiceLogger extends Logger {
  setLevel(level: LogLevel): void;
}

/** Where lines go when it is not stdout. */
export interface LogDestination {
  write(line: string): void;
}

/** Key names whose values never reach a log, at any depth down to three levels. */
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
 * A logger whose every line carries `service` and `node`, and no name twice. Errors are given under
 * `error` (or `err`) and are written with stack, code and cause. `level` defaults to "info".
 */
export function createLogger(options: {
  service: string;
  node: string;
  level?: string;
  destination?: LogDestination;
}): ServiceLogger {
  const threshold = { level: options.level ?? "info" };
  const settings = {
    level: "trace", // what is written is decided below, for all children at once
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

/** Higher is worse. */
const RANKS: Readonly<Record<string, number>> = pino.levels.values;

type Fields = Readonly<Record<string, unknown>>;

/**
 * Looking for secrets costs several times what the rest of a line does: `plain` does not, and gets
 * the lines that have no place for any.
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
 * pino writes a field beside a binding of the same name, and readers of JSON then take either. Here
 * the binding keeps its name, and the field is about something else: `node` becomes `aboutNode`.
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

/** A field that says the same as the binding is left out. */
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
 * Lines wait in memory while the journal does not read, and are dropped beyond the bound: a stalled
 * reader must never stop a beat. What waits is written out at exit, and after each fatal line.
 */
function standardOutput(): LogDestination {
  return pino.destination({ fd: 1, sync: false, maxLength: WAITING_BYTES_MAX });
}

/** For tests and tools that want no log at all. */
export const silentLogger: Logger = pino({ level: "silent" });
