/**
 * The replicated document `join-tokens`, which lists the valid join tokens and the machines that
 * have used each token. The document holds no secret, because a token cannot be built from its id
 * without the cluster key. A token that is not listed is refused, so a token is revoked by removing
 * it from the list. Pure.
 */
import { type NodeName, type Result, err, isSameNode, ok } from "@quorate/core";

export interface JoinToken {
  readonly id: string;
  readonly createdBy: string;
  readonly expiresAtMs: number;
  /** True if the token can be used only once to get the cluster key. */
  readonly once: boolean;
  /** The most recent machines that received the cluster key with this token. */
  readonly usedBy: readonly NodeName[];
}

export interface JoinTokens {
  /** The valid tokens, oldest first. */
  readonly tokens: readonly JoinToken[];
  /**
   * True if tokens from release 0.3.0 are accepted. Those tokens have no id and are not listed, so
   * they can only be revoked all at once.
   */
  readonly acceptsUnlisted: boolean;
}

export const JOIN_TOKENS_DOCUMENT = "join-tokens";
export const ALL_TOKENS_REVOKED: JoinTokens = { tokens: [], acceptsUnlisted: false };
/** These limits keep the list of tokens below the maximum size of a replicated document. */
const TOKENS_MAX = 200;
const USED_BY_MAX = 16;

/** `text` is null if the document does not exist yet. */
export function parseJoinTokens(text: string | null): Result<JoinTokens, string> {
  if (text === null) return ok({ tokens: [], acceptsUnlisted: true });
  const damaged = err(
    `the document "${JOIN_TOKENS_DOCUMENT}" of the cluster is damaged: reset it with \`quorate token revoke --all\``,
  );
  try {
    const { tokens, acceptsUnlisted } = JSON.parse(text) as Record<string, unknown>;
    if (!Array.isArray(tokens) || !tokens.every(isJoinToken)) return damaged;
    return typeof acceptsUnlisted === "boolean" ? ok({ tokens, acceptsUnlisted }) : damaged;
  } catch {
    return damaged;
  }
}

export function joinTokensText(list: JoinTokens): string {
  return `${JSON.stringify(list)}\n`;
}

export function unexpiredTokens({ tokens }: JoinTokens, nowMs: number): readonly JoinToken[] {
  return tokens.filter(({ expiresAtMs }) => nowMs < expiresAtMs);
}

/** Adds a token and drops the expired ones. */
export function withToken(
  list: JoinTokens,
  token: JoinToken,
  nowMs: number,
): Result<JoinTokens, string> {
  const tokens = unexpiredTokens(list, nowMs);
  if (tokens.length < TOKENS_MAX) return ok({ ...list, tokens: [...tokens, token] });
  return err(
    `the cluster already has ${TOKENS_MAX} join tokens: remove some with \`quorate token revoke\``,
  );
}

export function withoutToken(list: JoinTokens, id: string): JoinTokens {
  return { ...list, tokens: list.tokens.filter((token) => token.id !== id) };
}

/** Records that `node` received the cluster key with this token. */
export function withTokenUse(list: JoinTokens, id: string, node: NodeName): JoinTokens {
  const tokens = list.tokens.map((token) => {
    if (token.id !== id || token.usedBy.some((name) => isSameNode(name, node))) return token;
    return { ...token, usedBy: [...token.usedBy, node].slice(-USED_BY_MAX) };
  });
  return { ...list, tokens };
}

/**
 * Returns why an authentic, unexpired token is refused, or null if the token is accepted. `id` is
 * empty for a token of release 0.3.0. `admitting` names the node if the request is for membership.
 * Once a single-use token has been used to get the cluster key, the token is valid only for the
 * membership request of the same machine.
 */
export function tokenRefusal(
  list: JoinTokens,
  id: string,
  admitting: NodeName | null,
): string | null {
  const advice = "make a new one with `quorate token` on a node";
  const revoked = `the token was revoked: ${advice}`;
  if (id === "") return list.acceptsUnlisted ? null : revoked;
  const token = list.tokens.find((one) => one.id === id);
  if (token === undefined) return revoked;
  const [user] = token.usedBy;
  if (!token.once || user === undefined) return null;
  if (admitting !== null && isSameNode(user, admitting)) return null;
  return `the token is for a single use, and was already used by ${user}: ${advice}`;
}

function isJoinToken(value: unknown): value is JoinToken {
  if (typeof value !== "object" || value === null) return false;
  const { id, createdBy, expiresAtMs, once, usedBy } = value as Record<string, unknown>;
  return (
    typeof id === "string" &&
    typeof createdBy === "string" &&
    Number.isSafeInteger(expiresAtMs) &&
    typeof once === "boolean" &&
    Array.isArray(usedBy) &&
    usedBy.every((name) => typeof name === "string")
  );
}
