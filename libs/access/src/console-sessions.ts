/**
 * The replicated document `sessions`: the web console's login tickets and browser sessions. It
 * holds only digests of their secrets, because observers may read it. Pure.
 */
import { type Result, type WallMs, err, ok } from "@quorate/core";
import type { User } from "./permissions.ts";

/** One run of `quorate console login`. Its sessions on several nodes end together. */
export interface Login {
  readonly id: string;
  readonly user: User;
  /** The user's id in the `users` document, so that removing the user ends the login. */
  readonly userId: string | null;
  /** The digest of the only ticket that has not been used yet. */
  readonly ticket: string;
  /** The digests of the sessions. Empty until the first ticket is used. */
  readonly sessions: readonly string[];
  readonly expiresAtMs: WallMs;
}

export const SESSIONS_DOCUMENT = "sessions";
export const TICKET_MS: number = 10 * 60_000;
const SESSION_MS = 12 * 3_600_000;
const LOGINS_MAX = 200;
const LOGINS_PER_USER_MAX = 20;
const SESSIONS_PER_LOGIN_MAX = 8;

/** Entries that cannot be read are dropped, which only makes their users log in again. */
export function parseLogins(text: string | null): readonly Login[] {
  try {
    const parsed: unknown = JSON.parse(text ?? "[]");
    return Array.isArray(parsed) ? parsed.filter(isLogin) : [];
  } catch {
    return [];
  }
}

/** Adds a login. At the limit it replaces the user's oldest one, and never another user's. */
export function withLogin(
  logins: readonly Login[],
  added: Login,
): Result<readonly Login[], string> {
  const own = logins.filter(({ user }) => user.name === added.user.name);
  const isFull = own.length >= LOGINS_PER_USER_MAX || logins.length >= LOGINS_MAX;
  if (!isFull) return ok([...logins, added]);
  if (own.length > 0) return ok([...logins.filter((login) => login !== own[0]), added]);
  return err(`the console has ${LOGINS_MAX} logins already: ask others to log out`);
}

/** Replaces the login's ticket with a session and a new ticket. Only the first use extends it. */
export function withSession(
  login: Login,
  digests: { readonly session: string; readonly ticket: string },
  nowMs: WallMs,
): Login {
  return {
    ...login,
    ticket: digests.ticket,
    sessions: [...login.sessions, digests.session].slice(-SESSIONS_PER_LOGIN_MAX),
    expiresAtMs: login.sessions.length === 0 ? nowMs + SESSION_MS : login.expiresAtMs,
  };
}

function isLogin(value: unknown): value is Login {
  const { id, user, userId, ticket, sessions, expiresAtMs } = (value ?? {}) as Partial<Login>;
  return (
    isTextList([id, user?.name, userId ?? "", ticket]) &&
    isTextList(user?.groups) &&
    isTextList(sessions) &&
    typeof expiresAtMs === "number"
  );
}

function isTextList(value: unknown): boolean {
  return Array.isArray(value) && value.every((item) => typeof item === "string");
}
