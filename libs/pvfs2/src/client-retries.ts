/**
 * Computes how long clients keep retrying a lost server. An attempt either fails at once and is
 * followed by the retry delay, or times out and is followed by the next attempt at once. So each
 * attempt takes at least the shorter of delay and timeout. Source: PVFS2's `msgpairarray` state
 * machine.
 */
import { type Pvfs2Config, type Setting, lastSetting } from "./pvfs2-config.ts";

export interface ClientRetries {
  readonly limit: number;
  readonly delayMs: number;
  /** How long a client waits for a response. */
  readonly answerMs: number;
  /** How long a client waits for a data transfer. */
  readonly transferMs: number;
}

/** The defaults of PVFS2 since 1.4, and of OrangeFS. */
export const DEFAULT_RETRIES: ClientRetries = {
  limit: 5,
  delayMs: 2_000,
  answerMs: 300_000,
  transferMs: 300_000,
};

/**
 * The suggested delay between client retries. The delay lengthens every outage that a client sees,
 * so it must be much shorter than a failover.
 */
const DELAY_MS = 250;
const DELAY_MS_MAX = 1_000;
/**
 * The suggested client timeout, which is how long a client may hang on a lost server. With a
 * shorter timeout, clients repeat requests that a slow server still carries out, and OrangeFS does
 * not recognise the duplicates. Source: docs/benchmarks.md, "OrangeFS clients".
 */
const WAIT_MS = 30_000;
/**
 * Retries must last one tenth longer than the computed failover time. The margin covers delays that
 * the computation omits, such as an Ethernet switch learning that the address has moved.
 */
const MARGIN = 10;

export function readRetries({
  clientSettings,
}: Pick<Pvfs2Config, "clientSettings">): ClientRetries {
  const numberOf = (name: string, unit: number, defaultValue: number): number => {
    const written = readInteger(lastSetting(clientSettings, name));
    if (written === null) return defaultValue;
    return written < 0 ? Number.POSITIVE_INFINITY : written * unit;
  };
  return {
    limit: numberOf("ClientRetryLimit", 1, DEFAULT_RETRIES.limit),
    delayMs: numberOf("ClientRetryDelayMilliSecs", 1, DEFAULT_RETRIES.delayMs),
    answerMs: numberOf("ClientJobBMITimeoutSecs", 1000, DEFAULT_RETRIES.answerMs),
    transferMs: numberOf("ClientJobFlowTimeoutSecs", 1000, DEFAULT_RETRIES.transferMs),
  };
}

/**
 * Parses an integer as pvfs2-server does, ignoring trailing text. Returns null if the setting is
 * missing or not a number.
 */
export function readInteger(setting: Setting | null): number | null {
  const [text] = /^[+-]?(?:0x[\da-f]+|\d+)/i.exec(setting?.value ?? "") ?? [];
  if (text === undefined) return null;
  const digits = text.replace(/^[+-]/, "");
  const value = /^0\d/.test(digits) ? Number.parseInt(digits, 8) : Number(digits);
  return text.startsWith("-") ? -value : value;
}

/** Returns the minimum time until a client gives up. */
export function retryDurationMs({ limit, ...times }: ClientRetries): number {
  const attemptMs = Math.min(times.delayMs, times.answerMs, times.transferMs);
  return limit === 0 || attemptMs === 0 ? 0 : limit * attemptMs;
}

export function isLongDelay({ delayMs }: ClientRetries): boolean {
  return delayMs > DELAY_MS_MAX;
}

export function isShortWait(ms: number): boolean {
  return ms < WAIT_MS;
}

export function isLongWait(ms: number): boolean {
  return ms > WAIT_MS;
}

/**
 * Suggests settings with which clients retry for longer than `neededMs` and reconnect quickly.
 * Keeps the current delay if it is suitable, and never lowers the retry limit.
 */
export function betterRetries(now: ClientRetries, neededMs: number): ClientRetries {
  const isGoodDelay = now.delayMs >= DELAY_MS && !isLongDelay(now);
  const times = {
    delayMs: isGoodDelay ? now.delayMs : DELAY_MS,
    answerMs: WAIT_MS,
    transferMs: WAIT_MS,
  };
  const limit = Math.ceil((neededMs + neededMs / MARGIN) / retryDurationMs({ limit: 1, ...times }));
  return { limit: Math.max(now.limit, limit), ...times };
}
