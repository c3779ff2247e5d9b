import { QUORATE_ERRORS, type QuorateErrorCode } from "@quorate/core";
import { expect, test } from "vitest";
import { adviceFor } from "./advice.ts";

const CODES = Object.keys(QUORATE_ERRORS) as QuorateErrorCode[];
const COMMANDS = [
  "status",
  "cib query",
  "cib verify",
  "cib replace",
  "cib modify",
  "cib create",
  "cib delete",
  "node list",
  "node standby",
  "resource list",
  "resource cleanup",
  "fence",
  "fence history",
  "fence confirm",
  "events",
  "alarm",
  "why",
  "simulate",
  "history list",
  "history show",
];

function canFailWith(command: string, code: QuorateErrorCode): boolean {
  if (code === "QUORATE_NOT_FOUND") return !command.endsWith(" list"); // list commands take no name
  return code !== "QUORATE_CIB_STALE" || command === "cib replace";
}

test.each(COMMANDS)("%s: the advice never suggests the command that just failed", (command) => {
  for (const code of CODES) {
    if (!canFailWith(command, code)) continue;
    expect(adviceFor(code, { command, address: "unix:/x" }), code).not.toMatch(
      new RegExp(`\`quorate ${command}\``),
    );
  }
});

test.each([
  { command: "status", want: /Try again, or query another node/ },
  { command: "cib replace", want: /unknown: check `quorate cib query`/ },
  { command: "fence", want: /unknown: check `quorate fence history`/ },
  { command: "node standby", want: /unknown: check `quorate status`/ },
])("gives specific advice when $command times out", ({ command, want }) => {
  expect(adviceFor("QUORATE_TIMEOUT", { command, address: "unix:/x" })).toMatch(want);
});

test("warns of an unknown outcome after a disconnect only for commands that make changes", () => {
  const adviceOn = (command: string): string =>
    adviceFor("QUORATE_DISCONNECTED", { command, address: "unix:/x" });
  expect(adviceOn("node list")).not.toContain("broke");
  expect(adviceOn("cib modify")).toContain("broke during the change");
});
