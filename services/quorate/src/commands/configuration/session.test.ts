/** Tests the interactive `quorate configure` prompt. */
import { type Cli, EXIT, type TypedLines } from "@quorate/cli";
import { type ReadStatements } from "@quorate/dialects";
import { QuorateError } from "@quorate/core";
import { expect, test } from "vitest";
import { runSession } from "./session.ts";

interface Outcome {
  /**
   * One entry per applied change, listing the ids in that change. The entry for a dry run starts
   * with `?`. Calls of `show` are recorded too.
   */
  readonly changes: readonly string[];
  readonly stderr: string;
  readonly exit: number;
}

async function type(...typed: readonly string[]): Promise<Outcome> {
  const left = [...typed];
  const changes: string[] = [];
  let stderr = "";
  const lines: TypedLines = {
    async ask() {
      const line = left.shift();
      if (line === "^C") return "interrupt";
      return line === undefined ? "end" : { line };
    },
    close: () => {},
  };
  const environment = { writeError: (text: string) => void (stderr += text) };
  const cli = { environment, address: async () => "" } as unknown as Cli;
  const exit = await runSession(cli, lines, {
    show: async (ids) => {
      changes.push(`show ${ids.join(" ")}`);
      return EXIT.ok;
    },
    async change({ statements }: ReadStatements, { dryRun }) {
      const ids = statements.map((one) =>
        one.kind === "define" ? one.element.attributes["id"] : one.kind,
      );
      changes.push(`${dryRun ? "?" : ""}${ids.join(" ")}`);
      if (ids.includes("bad")) throw new QuorateError("QUORATE_CIB_INVALID", "it is bad");
      return EXIT.ok;
    },
  });
  return { changes, stderr, exit };
}

test("commit applies the pending statements and the session continues", async () => {
  const { changes, exit } = await type(
    "primitive a \\",
    "  Dummy",
    "verify",
    "commit",
    "show a",
    "primitive b Dummy",
    "commit",
    "quit",
  );
  expect([changes, exit]).toEqual([["?a", "a", "show a", "b"], 0]);
});

test("an invalid line is reported at once, and the other lines are still applied", async () => {
  const { changes, stderr } = await type("primitive a Dummy", "primitve b Dummy", "commit", "quit");
  expect(changes).toEqual(["a"]);
  expect(stderr).toContain("did you mean primitive?");
});

test("rejected statements stay pending until refresh", async () => {
  const { changes, stderr, exit } = await type(
    "primitive bad Dummy",
    "commit",
    "refresh",
    "commit",
  );
  expect(changes).toEqual(["bad"]);
  expect(stderr).toContain("it is bad");
  expect(exit).toBe(65);
});

test.each([
  { name: "Ctrl-D commits", typed: [], changes: ["a"] },
  { name: "quit asks: yes", typed: ["quit", "y"], changes: ["a"] },
  { name: "quit asks: no", typed: ["quit", "n"], changes: [] },
  { name: "Ctrl-C discards", typed: ["^C"], changes: [] },
])("uncommitted statements on exit: $name", async ({ typed, changes }) => {
  expect((await type("primitive a Dummy", ...typed)).changes).toEqual(changes);
});

test("commit with an unknown argument commits nothing", async () => {
  const { changes, stderr } = await type("primitive a Dummy", "commit --dry-run", "^C");
  expect(changes).toEqual([]);
  expect(stderr).toContain("commit does not take --dry-run");
  expect((await type("primitive a Dummy", "commit force", "^C")).changes).toEqual(["a"]);
});
