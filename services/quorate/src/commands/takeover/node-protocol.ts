/**
 * The protocol between `quorate takeover` and `quorate takeover serve` on each node: one JSON
 * object per line, answered in order. An empty line shows that the caller is still there.
 */
export interface NodeRequest {
  readonly call: string;
  readonly argument?: unknown;
}

export interface NodeReply {
  readonly value?: unknown;
  readonly error?: string;
}

/** Begins every reply. Other lines, such as the output of a login script, are ignored. */
export const REPLY_MARK = "quorate-takeover ";
export const HEARTBEAT_MS = 5_000;
/** A node gives up its lock after this long without a line from the caller. */
export const SILENCE_MS = 60_000;
