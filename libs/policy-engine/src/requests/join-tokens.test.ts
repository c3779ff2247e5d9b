import { expect, test } from "vitest";
import {
  type JoinToken,
  type JoinTokens,
  joinTokensText,
  parseJoinTokens,
  withToken,
} from "./join-tokens.ts";

const TOKEN: JoinToken = { id: "a", createdBy: "root", expiresAtMs: 10, once: false, usedBy: [] };

test("the number of tokens is limited, and expired ones make room", () => {
  const tokens = Array.from({ length: 200 }, (_, at) => ({ ...TOKEN, id: String(at) }));
  const full: JoinTokens = { tokens, acceptsUnlisted: false };
  const added = { ...TOKEN, expiresAtMs: 20 };
  expect(withToken(full, added, 9)).toMatchObject({
    ok: false,
    error: expect.stringContaining("token revoke"),
  });
  expect(withToken(full, added, 10)).toEqual({ ok: true, value: { ...full, tokens: [added] } });
});

test("a list is read back as it was written", () => {
  const list = { tokens: [TOKEN], acceptsUnlisted: true };
  expect(parseJoinTokens(joinTokensText(list))).toEqual({ ok: true, value: list });
});

test.each(["", "null", "{}", '{"tokens":[]}', '{"tokens":[{"id":"a"}],"acceptsUnlisted":true}'])(
  "the damaged document %j is an error, not an empty list",
  (text) => expect(parseJoinTokens(text).ok).toBe(false),
);
