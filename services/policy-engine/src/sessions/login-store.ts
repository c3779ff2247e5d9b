/**
 * Stores the console's logins. They are replicated, so that they survive a failover. A node without
 * quorum keeps new logins in its own memory instead, so that users can still see its state.
 */
import { createHmac } from "node:crypto";
import {
  type Caller,
  type Login,
  SESSIONS_DOCUMENT,
  USERS_DOCUMENT,
  parseLogins,
  parseUsers,
} from "@quorate/access";
import { retryStale } from "@quorate/core";
import { type LiveRing, commonKeyOf, tokenKey } from "@quorate/runtime";
import { type DocumentWriterParts, submitDocument } from "../calls/document-changes.ts";
import type { Requests } from "../calls/submit-to-log.ts";

export interface LoginStoreParts extends DocumentWriterParts {
  readonly requests: Pick<Requests, "submit" | "ask">;
  readonly ring: Pick<LiveRing, "ring">;
}

export type Scope = "replicated" | "local";

export interface LoginStore {
  /** The digest depends on the cluster key, so a key rotation ends all logins. */
  digestOf(secret: string): string;
  /** Returns the id of a user in the `users` document, or null. */
  userIdOf(name: string): string | null;
  /** Returns the logins that are neither expired nor revoked. */
  list(scope: Scope): readonly Login[];
  /** `edit` runs again if another node has changed the logins meanwhile. */
  change(scope: Scope, by: string, edit: Edit): Promise<void>;
  /** Returns the caller whom a session's secret identifies, or null. */
  callerOf(secret: string): Caller | null;
  /** Returns a text that changes whenever a session ends, also through a key rotation. */
  revision(): string;
}

type Edit = (logins: readonly Login[]) => readonly Login[];

export function createLoginStore(parts: LoginStoreParts): LoginStore {
  const { engine, requests, ring, clock } = parts;
  const replicated = parsedDocument(engine, SESSIONS_DOCUMENT, parseLogins);
  const users = parsedDocument(engine, USERS_DOCUMENT, parseUsers);
  let local: readonly Login[] = [];
  let localChanges = 0;

  function digestOf(secret: string): string {
    const key = tokenKey(commonKeyOf(ring.ring));
    return createHmac("sha256", key).update(`console ${secret}`).digest("base64url");
  }

  function userIdOf(name: string): string | null {
    const known = users();
    return known.ok && Object.hasOwn(known.value, name) ? known.value[name]!.id : null;
  }

  function list(scope: Scope): readonly Login[] {
    return (scope === "local" ? local : replicated()).filter(
      ({ user, userId, expiresAtMs }) =>
        clock.wallMs() < expiresAtMs && (userId === null || userId === userIdOf(user.name)),
    );
  }

  async function replicate(by: string, edit: Edit): Promise<void> {
    await requests.ask((requestId) => ({ kind: "read", requestId }));
    const expected = engine.replica.documents.get(SESSIONS_DOCUMENT)?.version ?? 0;
    const text = JSON.stringify(edit(list("replicated")));
    await submitDocument(parts, { name: SESSIONS_DOCUMENT, expected, text, by });
  }

  const all = (): readonly Login[] => [...list("local"), ...list("replicated")];
  return {
    digestOf,
    userIdOf,
    list,
    async change(scope, by, edit) {
      if (scope === "replicated") return retryStale(() => replicate(by, edit));
      local = edit(list("local"));
      localChanges += 1;
    },
    callerOf(secret) {
      const digest = digestOf(secret);
      const login = all().find(({ sessions }) => sessions.includes(digest));
      return login === undefined ? null : { kind: "user", user: login.user, loginId: login.id };
    },
    revision() {
      const { length } = all();
      const version = engine.replica.documents.get(SESSIONS_DOCUMENT)?.version;
      return `${version} ${localChanges} ${length} ${length === 0 ? "" : digestOf("")}`;
    },
  };
}

/** Returns a reader that parses the document only when it has changed. */
function parsedDocument<T>(
  engine: LoginStoreParts["engine"],
  name: string,
  parse: (text: string | null) => T,
): () => T {
  let cached: { readonly text: string | null; readonly value: T } | null = null;
  return () => {
    const text = engine.replica.documents.get(name)?.text ?? null;
    if (cached?.text !== text) cached = { text, value: parse(text) };
    return cached.value;
  };
}
