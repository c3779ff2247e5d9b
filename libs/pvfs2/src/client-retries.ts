/**
 * How long clients go on asking for a server that is gone. One attempt ends at once when the
 * address does not answer, and the next one follows after the delay; or it ends by its time-out,
 * and the next one follows at once. So each attempt takes at least the shorter of the two. Source:
 * the state machine `msgpairarray` of PVFS2.
 */
import { type Pvfs2Config, type Setting, lastSetting } from "./pvfs2-config.ts";

export interface ClientRetries {
  readonly limit: number;
  readonly delayMs: number;
  /** Until a client gives up waiting for an answer. */
  readonly answerMs: number;
  /** The same for a transfer of data. */
  readonly transferMs: number;
}

/** Of PVFS2 since 1.4, and of OrangeFS. */
export const DEFAULT_RETRIES: ClientRetries = {
  limit: 5,
  delayMs: 2_000,
  answerMs: 300_000,
  transferMs: 300_000,
};

/** The delay adds to every pause of a client, so it must be short against a failover. */
const DELAY_MS = 250;
const DELAY_MS_MAX = 1_000;
/**
 * A client whose server is lost may wait for so long, if nobody wakes it. Less would look like a
 * failure when the server has much to do.
 */
const WAIT_MS = 5_000;
/**
 * A tenth more, for what the budget does not know: a switch learns the new place of the address.
 */
const MARGIN = 10;

export function readRetries({
  clientSettings,
}: Pick<Pvfs2Config, "clientSettings">): ClientRetries {
  const numberOf = (name: string, unit: number, usual: number): number => {
    const written = readInteger(lastSetting(clientSettings, name));
    if (written === null) return usual;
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
 * As pvfs2-server reads it: what follows the number does not count. Null: not there, or no number.
 */
export function readInteger(setting: Setting | null): number | null {
  const [text] = /^[+-]?(?:0x[\da-f]+|\d+)/i.exec(setting?.value ?? "") ?? [];
  if (text === undefined) return null;
  const digits = text.replace(/^[+-]/, "");
  const value = /^0\d/.test(digits) ? Number.parseInt(digits, 8) : Number(digits);
  return text.startsWith("-") ? -value : value;
}

/** The least time until a client gives up. */
export function lastsMs({ limit, ...times }: ClientRetries): number {
  const attemptMs = Math.min(times.delayMs, times.answerMs, times.transferMs);
  return limit === 0 || attemptMs === 0 ? 0 : limit * attemptMs;
}

export function isLongDelay({ delayMs }: ClientRetries): boolean {
  return delayMs > DELAY_MS_MAX;
}

export function isLongWait(ms: number): boolean {
  return ms > WAIT_MS;
}

/**
 * Retries that last longer than `neededMs` and find the server soon. A good delay stays as it is;
 * the limit never gets lower.
 */
export function betterRetries(now: ClientRetries, neededMs: number): ClientRetries {
  const isGoodDelay = now.delayMs >= DELAY_MS && !isLongDelay(now);
  const times = {
    delayMs: isGoodDelay ? now.delayMs : DELAY_MS,
    answerMs: WAIT_MS,
    transferMs: WAIT_MS,
  };
  const limit = Math.ceil((neededMs + neededMs / MARGIN) / lastsMs({ limit: 1, ...times }));
  return { limit: Math.max(now.limit, limit), ...times };
}
