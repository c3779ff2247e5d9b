/** Tests input that was pasted from web pages, terminals and shell histories. */
import { describe, expect, test } from "vitest";
import { readStatements } from "./read-statements.ts";

/** Returns the ids that the text defines, and the formatted issues. */
function read(text: string): {
  readonly ids: readonly string[];
  readonly reported: readonly string[];
} {
  const { statements, issues } = readStatements(text);
  const ids = statements.map((one) =>
    one.kind === "define" ? (one.element.attributes["id"] ?? one.element.name) : one.kind,
  );
  const reported = issues.map(
    ({ severity, place, message }) =>
      `${severity === "error" ? "error " : ""}${place?.line}:${place?.column}: ${message}`,
  );
  return { ids, reported };
}

const A = "primitive a Dummy";

describe("prompts and commands before a statement", () => {
  test.each([
    `[root@pcmk-1 ~]# crm configure ${A}`,
    `root@alice:~# crm configure ${A}`,
    `ha-node-2:~# crm configure ${A}`,
    `alice:~ # crm configure ${A}`,
    `root # crm configure ${A}`,
    `~$ sudo crm configure ${A}`,
    `$ crm -F configure ${A}`,
    `# crm conf ${A}`,
    `crm(live)configure# ${A}`,
    `crm(live/alice)configure# ${A}`,
    `crm(drbd)# configure ${A}`,
    `configure ${A}`,
  ])("%s", (line) => expect(read(line)).toEqual({ ids: ["a"], reported: [] }));

  test("error columns refer to the original line", () => {
    expect(read("root@n1:~# crm configure primitve a Dummy").reported[0]).toMatch(
      /^error 1:26: expected a statement/,
    );
  });

  test("a long line without a prompt is parsed quickly", () => {
    for (const part of [" ", "a", "a@", "[", "~/"]) {
      // if parsing is slow, the test fails by timing out
      expect(read(`${part.repeat(400_000)} crm`).ids).toEqual([]);
    }
  });
});

describe("a whole session", () => {
  test("skips the shadow CIB commands of a crmsh session", () => {
    const text = `
[root@n1 ~]# crm
crm(live)# cib new drbd
INFO: drbd shadow CIB created
crm(drbd)# configure ${A}
crm(drbd)# configure verify
crm(drbd)# cib commit drbd
crm(live)# node standby
crm(live)configure# commit force
crm(live)configure# quit`;
    const left = (line: number, column: number, command: string): string =>
      `${line}:${column}: skipped, because it is not a configure statement: ${command}`;
    expect(read(text)).toEqual({
      ids: ["a"],
      reported: [
        left(3, 12, "cib new drbd"),
        left(7, 12, "cib commit drbd"),
        left(8, 12, "node standby"),
      ],
    });
  });

  test.each(["EOF", "EOC", "'END'"])("a here-document that ends with %s", (end) => {
    const last = end.replaceAll("'", "");
    const text = `# crm conf <<${end}\n${A}\n${last}\n# crm configure primitive b Dummy`;
    expect(read(text)).toEqual({ ids: ["a", "b"], reported: [] });
  });

  test("skips other crm commands with a warning", () => {
    const { ids, reported } = read(
      `sudo crm configure ${A}\nsudo crm status\n$ crm resource stop a`,
    );
    expect([ids, reported.length, reported[0]]).toEqual([
      ["a"],
      2,
      "2:1: skipped, because it is not a configure statement: sudo crm status",
    ]);
  });

  test("skips other shell commands with a warning", () => {
    expect(read(`[root@n1 ~]# cat site.crm\n${A}\n# crm configure`)).toEqual({
      ids: ["a"],
      reported: ["1:14: skipped, because it is not a configure statement: cat site.crm"],
    });
  });

  test("next to bare statements, a line starting with # crm is a comment, with a warning", () => {
    expect(read(`# crm configure primitive old Dummy\n${A}`)).toEqual({
      ids: ["a"],
      reported: ["1:1: treated as a comment, because other lines do not start with #"],
    });
  });

  test.each([
    ["rename a b", "rename is not supported as a statement: run it as a separate command"],
    ["save a.txt", "save is not supported as a statement: run configure show > FILE"],
  ])("%s", (text, want) => expect(read(text).reported[0]).toContain(want));
});
