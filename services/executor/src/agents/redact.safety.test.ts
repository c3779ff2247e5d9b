import { agentErrorText } from "@quorate/ocf";
import { OUTPUT_LENGTH_MAX } from "@quorate/runtime";
import { expect, test } from "vitest";
import { readableStderr, redact } from "./redact.ts";

test.each<{ name: string; parameters: Record<string, string>; want: string }>([
  {
    name: "a secret within another",
    parameters: { key: "tiger", password: "tiger-in-the-tank" },
    want: "login as root with [redacted] failed",
  },
  {
    name: "a password with an abbreviated name",
    parameters: { admin_pwd: "tiger-in-the-tank" },
    want: "login as root with [redacted] failed",
  },
  {
    name: "a parameter that is not secret",
    parameters: { user: "root" },
    want: "login as root with tiger-in-the-tank failed",
  },
])("redacts agent output correctly for $name", ({ parameters, want }) =>
  expect(redact("login as root with tiger-in-the-tank failed", parameters)).toBe(want),
);

test.each([
  { name: "the end of the reason", before: "x".repeat(500), after: "" },
  {
    name: "the start of output that was too long",
    before: "",
    after: "x".repeat(OUTPUT_LENGTH_MAX - 8),
  },
])("leaves no part of a secret at $name", ({ before, after }) => {
  const parameters = { password: "tiger-in-the-tank" };
  const kept = `${before}tiger-in-the-tank${after}`.slice(-OUTPUT_LENGTH_MAX); // as runProcess does
  expect(agentErrorText(readableStderr(kept, parameters))).not.toMatch(/tiger|tank/);
});
