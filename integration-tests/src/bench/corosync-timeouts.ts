/** Chooses the timeouts that give Pacemaker its fastest failover for a given pause tolerance. */

const TOKEN_MS = 1_000;
const UNUSABLE_MS = 0.7 * TOKEN_MS;

/**
 * Corosync drops a silent node after `token` + `consensus`. The longest pause that a node survives
 * is 0.7 * `token` shorter than that: an idle ring last saw the token up to 0.2 * `token` before
 * the pause, and the resumed node needs 0.5 * `token` to bring its links up. A short token timeout
 * with a long consensus timeout keeps this difference small. With the default consensus timeout of
 * 1.2 * `token`, Pacemaker would wait 1.47 times the tolerance.
 */
export function corosyncTimeouts(toleranceMs: number): Record<string, number> {
  return { token: TOKEN_MS, token_coefficient: 0, consensus: toleranceMs + UNUSABLE_MS - TOKEN_MS };
}
