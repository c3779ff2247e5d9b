/**
 * The replicated document `users`, which lists the remote users and their keys. The users'
 * permissions are stored in the CIB instead. Pure.
 */
import { type Result, err, ok } from "@quorate/core";

export interface UserKey {
  /** SHA-256 of the public key, as SPKI, in hexadecimal. */
  readonly key: string;
  /** When the key was added, in milliseconds since the Unix epoch. */
  readonly addedAt: number;
  /** The machine that holds the key, for display only. */
  readonly from: string;
}

export interface KnownUser {
  /**
   * A random id that changes if the user is removed and added again, which invalidates the user's
   * earlier login tokens.
   */
  readonly id: string;
  readonly certificates: readonly UserKey[];
}

export type UserList = Readonly<Record<string, KnownUser>>;

export const USERS_DOCUMENT = "users";
const NAME = /^[A-Za-z0-9_][A-Za-z0-9_.@-]{0,63}$/;
/** The maximum number of keys per user. Adding a further key drops the oldest key. */
const KEYS_MAX = 16;

/** Returns why a remote user cannot have this name, or null if it is valid. */
export function userNameProblem(name: string): string | null {
  if (name === "root" || name === "hacluster") {
    return `${name} is reserved, because it has full access on the nodes: choose another name`;
  }
  if (NAME.test(name)) return null;
  return `"${name}" is not a valid user name: use at most 64 letters, digits and . _ @ -`;
}

/** Parses the replicated `users` document. `text` is null if the document does not exist yet. */
export function parseUsers(text: string | null): Result<UserList, string> {
  if (text === null) return ok({});
  try {
    const read: unknown = JSON.parse(text);
    if (isRecord(read) && Object.entries(read).every(([name, user]) => isUser(name, user))) {
      return ok(read as UserList);
    }
  } catch {
    // invalid JSON is reported below as a corrupt document
  }
  return err(`the cluster's "${USERS_DOCUMENT}" document is corrupt`);
}

export function usersText(users: UserList): string {
  const sorted = Object.entries(users).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return `${JSON.stringify(Object.fromEntries(sorted), null, 2)}\n`;
}

/** Returns the user who has this key, or null. */
export function userOfKey(users: UserList, key: string): string | null {
  const found = Object.entries(users).find(([, { certificates }]) =>
    certificates.some((one) => one.key === key),
  );
  return found?.[0] ?? null;
}

/**
 * Adds a key to a user. A key belongs to only one user, so the key is removed from all other users.
 */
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
