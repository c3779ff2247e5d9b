import { expect, test } from "vitest";
import { formsOfLogin, hideSecrets } from "./hide-secrets.ts";

const PASSWORD = "tiger-in-the-tank";
const plain = Buffer.from(`\0ops\0${PASSWORD}`).toString("base64");

test.each([
  { name: "the password", response: `535 ${PASSWORD} is wrong`, want: "535 [redacted] is wrong" },
  { name: "the start of the password", response: "535 tiger-in-th...", want: "535 [redacted]..." },
  { name: "the end of the password", response: "535 ...the-tank", want: "535 ...[redacted]" },
  {
    name: "the whole command",
    response: `501 AUTH PLAIN ${plain}?`,
    want: "501 AUTH PLAIN [redacted]?",
  },
  { name: "half a command", response: `501 ${plain.slice(0, 20)}`, want: "501 [redacted]" },
  { name: "no secret", response: "550 no such mailbox", want: "550 no such mailbox" },
])("redacts correctly if the server echoes $name", ({ response, want }) =>
  expect(hideSecrets(response, formsOfLogin("ops", PASSWORD))).toBe(want),
);

test("truncates a very long reply without leaving part of a secret", () => {
  const response = `${"x".repeat(1_990)}${PASSWORD}${"y".repeat(1_000_000)}`;
  const clean = hideSecrets(response, [PASSWORD]);
  expect(clean).toBe(`${"x".repeat(1_990)}[redacted]`);
});
