import { expect, test } from "vitest";
import { secretHider } from "./hide-secrets.ts";

test.each([
  {
    name: "a known one, and what holds it",
    text: "x s3cret-1 s3cret-12",
    want: "x ******** ********",
  },
  { name: "words that stand everywhere", text: "yes, port 161", want: "yes, port 161" },
  { name: "a parameter", text: "ipmi_password=abc; x", want: "ipmi_password=********; x" },
  { name: "JSON", text: '{"token":"abc","n":1}', want: '{"token":"********","n":1}' },
  {
    name: "JSON in JSON",
    text: String.raw`{\"token\":\"abc\"}`,
    want: String.raw`{\"token\":\"********\"}`,
  },
  { name: "a file", text: "passwordFile: /etc/key", want: "passwordFile: /etc/key" },
  { name: "a login", text: "http://joe:abc@h/", want: "http://********@h/" },
  { name: "an invitation", text: "join h --token abc.def", want: "join h --token ********" },
  {
    name: "a CIB in the log",
    text: '<nvpair name="passwd" value="a b"/><nvpair name="ip" value="h"/>',
    want: '<nvpair name="passwd" value="********"/><nvpair name="ip" value="h"/>',
  },
])("$name", ({ text, want }) => {
  expect(secretHider(["s3cret-1", "s3cret-12", "yes", "161"])(text)).toBe(want);
});

test("a line without an end takes no time", () => {
  const line = "password".repeat(200_000);
  expect(secretHider([])(line)).toBe(line);
});
