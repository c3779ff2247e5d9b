/**
 * The document `users` of a cluster: who may come from elsewhere, and with which keys. What they
 * may do stands in the CIB. Pure.
 */
import { type Result, err, ok } from "@quorate/core";

export interface UserKey {
  /** SHA-256 of the public key, as SPKI, in hexadecimal. */
  readonly key: string;
  /** Milliseconds since the Unix epoch. */
  readonly addedAt: number;
  /** Machine that has it, for people. */
  readonly from: string;
}

export interface KnownUser {
  /** Another one after the user was removed and added again: tokens of the former count no more. */
  readonly id: string;
  readonly certificates: readonly UserKey[];
}

export type UserList = Readonly<Record<string, KnownUser>>;

export const USERS_DOCUMENT = "users";
const NAME = /^[A-Za-z0-9_][A-Za-z0-9_.@-]{0,63}$/;
/** Who logs in from more machines loses the oldest key. */
const KEYS_MAX = 16;

/** Why nobody from elsewhere can have this name; null: it is good. */
export function userNameProblem(name: string): string | null {
  if (name === "root" || name === "hacluster") {
    return `${name} may do everything on the nodes: choose another name`;
  }
  if (NAME.test(name)) return null;
  return `"${name}" is no name of a user: use letters, digits and . _ @ -, 64 characters at most`;
}

/** `text` null: there is no such document yet. */
export function parseUsers(text: string | null): Result<UserList, string> {
  if (text === null) return ok({});
  try {
    const read: unknown = JSON.parse(text);
    if (isRecord(read) && Object.entries(read).every(([name, user]) => isUser(name, user))) {
      return ok(read as UserList);
    }
  } catch {
    // said below
  }
  return err(`the document "${USERS_DOCUMENT}" of the cluster is damaged`);
}

export function usersText(users: UserList): string {
  const sorted = Object.entries(users).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return `${JSON.stringify(Object.fromEntries(sorted), null, 2)}\n`;
}

/** Null: nobody has this key. */
export function userOfKey(users: UserList, key: string): string | null {
  const found = Object.entries(users).find(([, { certificates }]) =>
    certificates.some((one) => one.key === key),
  );
  return found?.[0] ?? null;
}

/** A key belongs to one user: who had it loses it. */
export function withUserKey(users: UserList, name: string, added: UserKey): UserList {
  const changed = Object.entries(users).map(([user, known]): [string, KnownUser] => {
    const others = known.certificates.filter(({ key }) => key !== added.key);
    if (user !== name) return [user, { ...known, certificates: others }];
    return [user, { ...known, certificates: [...others, added].slice(-KEYS_MAX) }];
  });
  return Object.fromEntries(changed);
}

function isUser(name: string, value: unknown): boolean {
  if (userNameProblem(name) !== null || !isRecord(value)) return false;
  const { id, certificates } = value;
  return typeof id === "string" && Array.isArray(certificates) && certificates.every(isKey);
}

function isKey(value: unknown): boolean {
  if (!isRecord(value)) return false;
  const { key, addedAt, from } = value;
  return typeof key === "string" && typeof addedAt === "number" && typeof from === "string";
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
