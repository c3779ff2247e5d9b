import { expect, test } from "vitest";
import { secretHider } from "./hide-secrets.ts";

test.each([
  {
    name: "masks a known secret and a longer one that contains it",
    text: "x s3cret-1 s3cret-12",
    want: "x ******** ********",
  },
  { name: "keeps common words", text: "yes, port 161", want: "yes, port 161" },
  {
    name: "masks a password parameter",
    text: "ipmi_password=abc; x",
    want: "ipmi_password=********; x",
  },
  {
    name: "masks a token in JSON",
    text: '{"token":"abc","n":1}',
    want: '{"token":"********","n":1}',
  },
  {
    name: "masks a token in nested JSON",
    text: String.raw`{\"token\":\"abc\"}`,
    want: String.raw`{\"token\":\"********\"}`,
  },
  { name: "keeps a file path", text: "passwordFile: /etc/key", want: "passwordFile: /etc/key" },
  { name: "masks credentials in a URL", text: "http://joe:abc@h/", want: "http://********@h/" },
  { name: "masks a join token", text: "join h --token abc.def", want: "join h --token ********" },
  {
    name: "masks a password in CIB XML",
    text: '<nvpair name="passwd" value="a b"/><nvpair name="ip" value="h"/>',
    want: '<nvpair name="passwd" value="********"/><nvpair name="ip" value="h"/>',
  },
])("$name", ({ text, want }) => {
  expect(secretHider(["s3cret-1", "s3cret-12", "yes", "161"])(text)).toBe(want);
});

test("handles a very long line quickly", () => {
  const line = "password".repeat(200_000);
  expect(secretHider([])(line)).toBe(line);
});
