import { expect, test } from "vitest";
import { readAuthkeys } from "./authkeys.ts";

const KEY = "dcdebc13c41977eac8cca0023266a8b16d234262";

test.each([
  { name: "the file from the 2007 document", text: `auth 1\n1 sha1 ${KEY}\n`, want: `sha1 ${KEY}` },
  {
    name: "one of several keys",
    text: `# new since March\nauth 3\n#1 crc\n2 md5 Hello!\n3 sha1 ${KEY}`,
    want: `sha1 ${KEY}`,
  },
  { name: "the key before auth", text: `2 sha1 ${KEY}\nauth 2`, want: `sha1 ${KEY}` },
  {
    name: "CRLF, tabs and a BOM",
    text: `\uFEFFauth\t1\r\n1\tsha1\t${KEY}\r\n`,
    want: `sha1 ${KEY}`,
  },
  { name: "a # within the key", text: "auth 1\n1 md5 a#b", want: "md5 a#b" },
  { name: "crc has no key", text: "auth 1\n1 crc\n", want: "crc " },
  { name: "no auth line", text: `1 sha1 ${KEY}`, want: "1 : the `auth NUMBER` line is missing" },
  { name: "an empty file", text: "", want: "1 : the `auth NUMBER` line is missing" },
  {
    name: "auth names no key",
    text: `auth 2\n1 sha1 ${KEY}`,
    want: "1 auth: there is no key with the number 2",
  },
  {
    name: "a method without its key",
    text: "auth 1\n1 sha1",
    want: "2 key 1: sha1 needs a key after it",
  },
  {
    name: "an unknown method",
    text: `auth 1\n1 ${KEY}`,
    want: "2 key 1: expected one of the methods crc, md5, sha1 after the number",
  },
  {
    name: "a key without number and method",
    text: `auth 1\n${KEY}`,
    want: "2 : expected `auth NUMBER` or `NUMBER METHOD KEY`, for example: 1 sha1 KEY",
  },
])("$name", ({ text, want }) => {
  const read = readAuthkeys(text);
  const [issue] = read.ok ? [] : read.error;
  const actual = read.ok
    ? `${read.value.method} ${read.value.key}`
    : `${issue?.place?.line} ${issue?.path}: ${issue?.message}`;
  expect(actual).toBe(want);
  if (!read.ok) expect(JSON.stringify(read.error)).not.toContain(KEY);
});
