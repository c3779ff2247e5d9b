import { parseLogins, withLogin, withSession } from "@quorate/access";
import { expect, test } from "vitest";
import { createLoginStore } from "./login-store.ts";

const HOUR_MS = 3_600_000;
const loginOf = (name: string, id = name) => ({
  id,
  user: { name, groups: [] },
  userId: null,
  ticket: id,
  sessions: [],
  expiresAtMs: 1,
});

test.each([
  { name: "after 12 hours, even if it moved to another node", change: { nowMs: 12 * HOUR_MS } },
  { name: "when the cluster key changes", change: { ring: { key: "new", former: null } } },
])("a session ends $name", async ({ change }) => {
  const world = { nowMs: 11 * HOUR_MS, ring: { key: "old", former: null } };
  const store = createLoginStore({
    engine: { replica: { documents: new Map() } },
    ring: world,
    clock: { wallMs: () => world.nowMs },
  });
  const opened = withSession(loginOf("ada"), { session: "first", ticket: "t" }, 0);
  const moved = withSession(opened, { session: store.digestOf("s"), ticket: "u" }, world.nowMs);
  await store.change("local", "ada", () => [moved]);
  expect(store.callerOf("s")).toMatchObject({ user: { name: "ada" } });
  const revision = store.revision();
  Object.assign(world, change);
  expect(store.callerOf("s")).toBeNull();
  expect(store.revision()).not.toBe(revision);
});

test("a user's logins never displace another user's", () => {
  let logins = [loginOf("ada")];
  for (let at = 0; at < 300; at += 1) logins = withLogin(logins, loginOf("otto", `${at}`)).value;
  expect(logins).toHaveLength(21);
  expect(logins[0].id).toBe("ada");
  const full = Array.from({ length: 200 }, (_, at) => loginOf(`user${at}`));
  expect(withLogin(full, loginOf("otto")).ok).toBe(false);
});

test.each(["{", "{}", "[null]", '[{"id":"a"}]'])(
  "the damaged document %s has no logins",
  (text) => {
    expect(parseLogins(text)).toEqual([]);
  },
);
