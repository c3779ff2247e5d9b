import { expect, test } from "vitest";
import { weaknessOfKey } from "./key-strength.ts";

test.each([
  { name: "a sha1 sum", key: "dcdebc13c41977eac8cca0023266a8b16d234262", weak: false },
  {
    name: "bytes of corosync-keygen",
    key: Uint8Array.from({ length: 128 }, (_, at) => at * 37),
    weak: false,
  },
  { name: "none", key: "", weak: true },
  { name: "a password", key: "password", weak: true },
  { name: "one repeated letter", key: "a".repeat(40), weak: true },
  { name: "zeros", key: new Uint8Array(128), weak: true },
])("$name: weak is $weak", ({ key, weak }) => {
  const weakness = weaknessOfKey(key);
  expect(weakness !== null).toBe(weak);
  expect(weakness ?? "").not.toContain("password");
});
