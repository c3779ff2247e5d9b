/** Reads and changes the cluster's list of join tokens. */
import type { QuorateClient } from "@quorate/client";
import { CommandFailure, EXIT } from "@quorate/cli";
import { retryStale } from "@quorate/core";
import {
  ALL_TOKENS_REVOKED,
  JOIN_TOKENS_DOCUMENT,
  type JoinToken,
  type JoinTokens,
  joinTokensText,
  parseJoinTokens,
} from "@quorate/policy-engine";

export async function readTokens(
  client: QuorateClient,
): Promise<{ readonly version: number; readonly list: JoinTokens }> {
  const document = await client.getDocument(JOIN_TOKENS_DOCUMENT);
  const parsed = parseJoinTokens(document?.text ?? null);
  if (!parsed.ok) throw new CommandFailure(EXIT.badData, parsed.error);
  return { version: document?.version ?? 0, list: parsed.value };
}

/** Changes the list of join tokens, and returns the list as it was before the change. */
export function changeTokens(
  client: QuorateClient,
  by: string,
  change: (list: JoinTokens) => JoinTokens,
): Promise<JoinTokens> {
  return retryStale(async () => {
    const { version: expected, list } = await readTokens(client);
    const text = joinTokensText(change(list));
    await client.putDocument({ name: JOIN_TOKENS_DOCUMENT, expected, text, by });
    return list;
  });
}

/**
 * Revokes all join tokens, even if the stored list is corrupt. Returns the tokens that were in the
 * list.
 */
export function revokeAllTokens(client: QuorateClient, by: string): Promise<readonly JoinToken[]> {
  return retryStale(async () => {
    const document = await client.getDocument(JOIN_TOKENS_DOCUMENT);
    const change = { expected: document?.version ?? 0, text: joinTokensText(ALL_TOKENS_REVOKED) };
    await client.putDocument({ name: JOIN_TOKENS_DOCUMENT, ...change, by });
    const parsed = parseJoinTokens(document?.text ?? null);
    return parsed.ok ? parsed.value.tokens : [];
  });
}

/**
 * Empties the list of join tokens. Called after a key rotation, which invalidates all existing
 * tokens.
 */
export async function clearTokenList(client: QuorateClient, by: string): Promise<void> {
  if ((await client.getDocument(JOIN_TOKENS_DOCUMENT)) === null) return;
  await changeTokens(client, by, (list) => ({ ...list, tokens: [] }));
}
