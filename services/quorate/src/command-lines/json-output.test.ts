/**
 * Tests that, with `--output-as json`, every command that changes something prints one JSON object,
 * even when the command fails.
 */
import type { QuorateClient } from "@quorate/client";
import { type CliEnvironment, createCli } from "@quorate/cli";
import { FEATURE_LEVEL, QuorateError } from "@quorate/core";
import { Command } from "commander";
import { beforeEach, expect, test } from "vitest";
import { addCommands } from "../commands/all-commands.ts";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../run-cli.ts";

/**
 * The commands that are exempt from this test, because they are read-only, clean up after
 * themselves (`demo`), or parse their own options (`crm`, `pcs`).
 */
const READING: readonly string[] = [
  "check",
  "cib query",
  "cib verify",
  "context list",
  "wait healthy",
  "wait resource",
  "wait node",
  "wait reboot",
  "takeover serve",
  "demo",
  "crm",
  "pcs",
  "completion",
  "__complete",
];

let out = "";
let errors = "";

beforeEach(() => {
  [out, errors] = ["", ""];
});

const client: Partial<QuorateClient> = {
  finishUpgrade: async () => FEATURE_LEVEL,
  endSilences: async () => {},
  listRecipients: async () => [],
  listDeadLetters: async () => [],
  rotateKeys: async () => {
    throw new QuorateError("QUORATE_NO_QUORUM", "no leader is elected");
  },
  getDocument: async () => null,
  close: () => {},
};

function environment(): CliEnvironment {
  return fakeCliEnvironment({
    cwd: "/",
    user: "root@n1",
    write: (text) => void (out += text),
    writeError: (text) => void (errors += text),
    wallMs: () => 0,
    connect: async () => client as QuorateClient,
  });
}

function leavesOf(command: Command, path: readonly string[] = []): [string, Command][] {
  const inner = command.commands.flatMap((one) => leavesOf(one, [...path, one.name()]));
  return inner.length > 0 ? inner : [[path.join(" "), command]];
}

test("every command that changes something has --output-as json", () => {
  const program = new Command("quorate");
  addCommands(
    program,
    createCli(environment(), () => undefined),
  );
  const leaves = leavesOf(program);
  expect(leaves.length).toBeGreaterThan(80);
  const without = leaves.filter(([, { options }]) =>
    options.every(({ long }) => long !== "--output-as"),
  );
  expect(without.map(([path]) => path)).toEqual(READING);
});

interface JsonCase {
  readonly line: string;
  readonly exit: number;
  readonly want: object;
}

test.each<JsonCase>([
  {
    line: "upgrade finish",
    exit: 0,
    want: {
      cib: null,
      said: [`The cluster now has feature level ${FEATURE_LEVEL}`],
      featureLevel: FEATURE_LEVEL,
    },
  },
  {
    line: "notify silence --all --end",
    exit: 0,
    want: { cib: null, said: ["Resumed notifications for all recipients."] },
  },
  {
    line: "notify retry 7",
    exit: 105,
    want: { cib: null, said: [], error: { code: "QUORATE_NOT_FOUND" } },
  },
  { line: "health revoke standby", exit: 105, want: { error: { code: "QUORATE_NOT_FOUND" } } },
  { line: "notify test", exit: 105, want: { error: { code: "QUORATE_NOT_FOUND" } } },
  {
    line: "keys rotate",
    exit: 106,
    want: {
      said: [],
      error: { code: "QUORATE_NO_QUORUM", message: "no leader is elected" },
    },
  },
  { line: "user add", exit: 64, want: { error: { code: "QUORATE_USAGE" } } },
  { line: "network set n1 10.0.0.1", exit: 105, want: { error: { code: "QUORATE_NOT_FOUND" } } },
  {
    line: "network set n1 10.0.0.1 --dry-run",
    exit: 105,
    want: { error: { code: "QUORATE_NOT_FOUND" } },
  },
  { line: "backup -", exit: 64, want: { error: { code: "QUORATE_USAGE" } } },
  { line: "configure load", exit: 64, want: { error: { code: "QUORATE_USAGE" } } },
  { line: "context use nowhere", exit: 105, want: { error: { code: "QUORATE_NOT_FOUND" } } },
])("$line", async ({ line, exit, want }) => {
  const args = [...line.split(" "), "--output-as", "json"];
  expect(await runCli(args, environment(), "1.2.3")).toBe(exit);
  expect(JSON.parse(out)).toMatchObject(want);
  expect(errors === "").toBe(exit === 0);
  out = "";
  await runCli(line.split(" "), environment(), "1.2.3");
  expect(out).not.toMatch(/^[{[]/);
});
