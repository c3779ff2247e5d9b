/**
 * A message arrives once on each connection, and after a cold start a node has a fallback route to
 * every peer. Answering each copy would multiply Raft's traffic by the square of their number.
 *
 * Only copies are dropped: a payload that one connection delivers again was sent again. A wrong
 * match costs one message, which its sender repeats.
 */
import { crc32 } from "node:zlib";

const REMEMBERED_MAX = 256;

export class CopyFilter {
  /** The connections that have delivered each recent payload, oldest payload first. */
  readonly #deliveredBy = new Map<string, Set<object>>();

  /** True if another connection has already delivered this message. */
  isCopy(connection: object, payload: Uint8Array): boolean {
    const key = `${payload.length} ${crc32(payload)}`;
    const connections = this.#deliveredBy.get(key);
    if (connections?.has(connection) === false) {
      connections.add(connection);
      return true;
    }
    this.#deliveredBy.delete(key);
    this.#deliveredBy.set(key, new Set([connection]));
    if (this.#deliveredBy.size > REMEMBERED_MAX)
      this.#deliveredBy.delete(this.#deliveredBy.keys().next().value!);
    return false;
  }
}
