import type { Cli } from "@quorate/cli";
import { expect, test } from "vitest";
import { readRecipientFile } from "./recipient-file.ts";

test.each([
  ["BST", [expect.stringContaining("log: quiet.timeZone: BST is read as Asia/Dhaka")]],
  ["CET", []],
])("a recipient with the zone %s gets a warning only if that misleads", async (zone, want) => {
  const warnings: string[] = [];
  const cli = { environment: { writeError: (text: string) => void warnings.push(text) } } as Cli;
  const text = `{ name: log, kind: syslog, quiet: { hours: ["22:00-07:00"], timeZone: ${zone} } }`;
  expect(await readRecipientFile(cli, "-", text)).toHaveLength(1);
  expect(warnings).toEqual(want);
});
