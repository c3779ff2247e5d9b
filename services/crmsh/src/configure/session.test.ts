/** `quorate configure` at the prompt: lines as they are typed, and what becomes of the CIB. */
import { type Cli, EXIT, type TypedLines } from "@quorate/cli";
import { type ReadStatements } from "@quorate/crmsh";
import { QuorateError } from "@quorate/core";
import { expect, test } from "vitest";
import { runSession } from "./session.ts";

interface Told {
  /** Ids of each change, `?` before those that were only tried. */
  readonly changes: readonly string[];
  readonly said: string;
  readonly exit: number;
}

async function type(...typed: readonly string[]): Promise<Told> {
  const left = [...typed];
  const changes: string[] = [];
  let said = "";
  const lines: TypedLines = {
    async ask() {
      const line = left.shift();
      if (line === "^C") return "interrupt";
      return line === undefined ? "end" : { line };
    },
    close: () => {},
  };
  const environment = { writeError: (text: string) => void (said += text) };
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
  return { changes, said, exit };
}

test("commit does at once what was typed, and the session goes on", async () => {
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

test("a wrong line is told at once, and the others are done", async () => {
  const { changes, said } = await type("primitive a Dummy", "primitve b Dummy", "commit", "quit");
  expect(changes).toEqual(["a"]);
  expect(said).toContain("did you mean primitive?");
});

test("what the cluster refuses stays, to be completed or forgotten", async () => {
  const { changes, said, exit } = await type("primitive bad Dummy", "commit", "refresh", "commit");
  expect(changes).toEqual(["bad"]);
  expect(said).toContain("it is bad");
  expect(exit).toBe(65);
});

test.each([
  { name: "Ctrl-D does it", typed: [], changes: ["a"] },
  { name: "quit asks: yes", typed: ["quit", "y"], changes: ["a"] },
  { name: "quit asks: no", typed: ["quit", "n"], changes: [] },
  { name: "Ctrl-C forgets it", typed: ["^C"], changes: [] },
])("what was typed and not committed: $name", async ({ typed, changes }) => {
  expect((await type("primitive a Dummy", ...typed)).changes).toEqual(changes);
});
