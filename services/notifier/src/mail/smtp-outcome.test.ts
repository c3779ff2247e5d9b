import { expect, test } from "vitest";
import { smtpOutcome } from "./smtp-outcome.ts";

test.each([
  { name: "no server", error: { code: "ESOCKET", command: "CONN" }, want: "failed" },
  { name: "greeting", error: { command: "CONN", responseCode: 554 }, want: "misconfigured" },
  { name: "login", error: { command: "AUTH PLAIN", responseCode: 535 }, want: "misconfigured" },
  {
    name: "a temporary login error",
    error: { command: "AUTH PLAIN", responseCode: 454 },
    want: "failed",
  },
  { name: "sender", error: { command: "MAIL FROM", responseCode: 553 }, want: "misconfigured" },
  { name: "size", error: { command: "MAIL FROM", responseCode: 552 }, want: "refused" },
  {
    name: "the advertised size limit",
    error: { code: "EMESSAGE", command: "MAIL FROM" },
    want: "refused",
  },
  { name: "no mailbox", error: { command: "RCPT TO", responseCode: 550 }, want: "misconfigured" },
  { name: "full mailbox", error: { command: "RCPT TO", responseCode: 452 }, want: "failed" },
  { name: "content", error: { command: "DATA", responseCode: 554 }, want: "refused" },
  {
    name: "a temporary content error",
    error: { command: "DATA", responseCode: 451 },
    want: "failed",
  },
  { name: "a dropped connection", error: { code: "ECONNECTION", command: "CONN" }, want: "failed" },
])("classifies a failure caused by $name as $want", ({ error, want }) => {
  expect(smtpOutcome(error, "said so")).toMatchObject({ kind: want, reason: "said so" });
});

test("treats only a temporary failure of DATA as specific to the event", () => {
  const [mail, mailbox] = ["DATA", "RCPT TO"].map((command) =>
    smtpOutcome({ command, responseCode: 451 }, "busy"),
  );
  expect(mail).toHaveProperty("isOfEvent", true);
  expect(mailbox).not.toHaveProperty("isOfEvent");
});
