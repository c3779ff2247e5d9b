/** Tests the help's layout, its examples, and that released command lines still parse. */
import { existsSync, readFileSync } from "node:fs";
import type { QuorateClient } from "@quorate/client";
import { QuorateError } from "@quorate/core";
import type { Command } from "commander";
import { describe, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { readArguments, readPcsLine } from "@quorate/dialects";
import { translate } from "../../compat/crm/translate.ts";
import { checkUsage } from "../../compat/pacemaker/check-usage.ts";
import { parseFlags } from "../../compat/pacemaker/parse-flags.ts";
import { toolNamed } from "../../compat/pacemaker/tools.ts";
import { readTypedLine } from "../completion/typed-line.ts";
import { runCli } from "../../run-cli.ts";
import { listedChildren, listedCommands, pathOf } from "./command-tree.ts";
import { EXAMPLES } from "./examples.ts";
import { GUESSES } from "./guesses.ts";
import { examplesOf } from "./help.ts";
import { TASKS } from "./tasks.ts";
import { helpTextOf, wholeProgram } from "./whole-program.ts";

const EMPTY_CIB = `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
  <configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`;

const program = wholeProgram(fakeCliEnvironment());
const commands = listedCommands(program);
const paths = commands.map(pathOf);

/** Parses a command line without running it, and returns the command that would have run. */
async function parse(line: string): Promise<Command> {
  const client = { cibQuery: async () => ({ xml: EMPTY_CIB }) } as unknown as QuorateClient;
  const parser = wholeProgram(fakeCliEnvironment({ connect: async () => client }));
  const reached = new Error("reached the action");
  let acting = parser;
  parser.hook("preAction", (_, command) => {
    acting = command;
    throw reached;
  });
  // run-cli.ts runs these two itself, so they have no action
  for (const command of parser.commands)
    if (["crm", "pcs"].includes(command.name())) command.helpOption(false).action(() => {});
  const { words } = readTypedLine(`${line} `);
  await expect(parser.parseAsync(words, { from: "user" }), line).rejects.toBe(reached);
  return acting;
}

async function run(line: string): Promise<{ exit: number; out: string }> {
  let out = "";
  const write = (text: string): void => void (out += text);
  const exit = await runCli(line.split(" "), fakeCliEnvironment({ write, writeError: write }), "1");
  return { exit, out };
}

describe("help", () => {
  test("lists each command under one task, the daily ones first", async () => {
    const listed = TASKS.flatMap((task) => Object.keys(task.commands));
    expect(listedChildren(program).map(pathOf)).toEqual(listed);
    const { out } = await run("--help");
    expect(out).toMatch(/^Every day:\n {2}status /m);
    expect(out).not.toMatch(/^ {2}(?:group|clone) /m);
  });

  test("fits 80 columns", () => {
    const lines = [program, ...commands].flatMap((command) => helpTextOf(command).split("\n"));
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });

  test("examples.ts has an entry for each command that has no subcommands", () => {
    const leaves = commands.filter((command) => command.commands.length === 0).map(pathOf);
    expect(leaves.filter((path) => EXAMPLES[path] === undefined)).toEqual([]);
  });

  test("the tables name only commands that the help lists", () => {
    const named = [
      ...Object.keys(EXAMPLES),
      ...Object.values(EXAMPLES).flatMap(({ seeAlso = {} }) => Object.keys(seeAlso)),
      ...Object.values(GUESSES).flat(),
    ];
    expect(
      named.filter((path) => ![...paths, "configure show", "--version"].includes(path)),
    ).toEqual([]);
    expect(Object.keys(GUESSES).filter((path) => paths.includes(path))).toEqual([]);
  });

  test.each(commands.map((command) => [pathOf(command), command] as const))(
    "%s shows examples that parse",
    async (path, command) => {
      const shown = helpTextOf(command).replaceAll(/ \\\n +/g, " ");
      expect(examplesOf(command)).not.toEqual([]);
      for (const line of examplesOf(command)) {
        expect(shown).toContain(`\n  ${line}\n`);
        expect(`${pathOf(await parse(line))} `).toMatch(new RegExp(`^${path} `));
      }
    },
  );

  test("the examples create resources only with agents that the package has", () => {
    const agents = EXAMPLES["resource create"]!.lines.map((line) => line.split(" ")[1]!);
    const shipped = new URL("../../../../../deploy/ocf/quorate/", import.meta.url);
    const isShipped = (agent: string): boolean =>
      agent.startsWith("systemd:") || existsSync(new URL(`./${agent}`, shipped));
    expect(agents.filter((agent) => !isShipped(agent))).toEqual([]);
  });

  test("`fence delete` names the command, if no node has that name", async () => {
    const client = {
      cibQuery: async () => ({ xml: EMPTY_CIB }),
      fenceNode: () => Promise.reject(new QuorateError("QUORATE_NOT_FOUND", "no node delete")),
      close() {},
    } as unknown as QuorateClient;
    let out = "";
    const writeError = (text: string): void => void (out += text);
    const environment = fakeCliEnvironment({ connect: async () => client, writeError });
    expect(await runCli(["fence", "delete"], environment, "1")).toBe(105);
    expect(out).toContain("(Did you mean `quorate resource delete`?)");
  });

  test("an unlisted spelling shows the examples of the preferred one", async () => {
    expect((await run("group add --help")).out).toContain("quorate resource group add site");
  });

  test("`help` takes a command of several words", async () => {
    expect(await run("help resource move")).toEqual(await run("resource move --help"));
  });

  test.each([
    ["resource stop web", "`quorate resource disable`?"],
    ["stop web", "`quorate resource disable` or `quorate node stop`?"],
    ["standby node1", "`quorate node standby`?"],
    ["version", "`quorate --version`?"],
    ["cluster status", "`quorate status`?"],
    ["fence delete pdu", "`quorate resource delete`?"],
    ["fence update pdu ip=10.0.0.1", "`quorate resource update`?"],
    ["stauts", "status?"],
  ])("the guess `%s` names the command", async (line, meant) => {
    expect(await run(line)).toEqual({
      exit: 64,
      out: expect.stringContaining(`(Did you mean ${meant})`),
    });
  });
});

function released(name: string, version: string): readonly string[] {
  return readFileSync(new URL(`testdata/${name}-${version}.txt`, import.meta.url), "utf8")
    .split("\n")
    .filter((line) => line !== "" && !line.startsWith("#"));
}

describe.each(["0.8.0"])("release %s", (version) => {
  const lines = released("commands", version).map(
    (line) => line.split(/ \| ?/) as [string, string],
  );

  test.each([...Map.groupBy(lines, ([path]) => path)])("%s", async (path, own) => {
    for (const [, rest] of own) {
      const command = await parse(`quorate ${path} ${rest}`);
      expect(pathOf(command)).toBe(path);
      // Some commands accept unknown options, so check that each flag is a known one
      const known = [command, program].flatMap(({ options }) =>
        options.flatMap(({ short, long }) => [short, long]),
      );
      expect(known).toEqual(expect.arrayContaining(rest.match(/(?<!\S)-[\w-]+/g) ?? []));
    }
  });

  test("the flags of Pacemaker's tools", () => {
    const refused = released("tool-flags", version).filter((line) => {
      const [name = "", ...words] = line.split(" ");
      const { flags } = toolNamed(name)!;
      const { all } = parseFlags(flags, words).given;
      return all.length !== 1 || flags[all[0]!.name]!.support.kind === "refused";
    });
    expect(refused).toEqual([]);
  });

  test("the commands of pcs, with their options", () => {
    const refused = released("pcs-commands", version)
      .flatMap((line) => {
        const [words = "", options = ""] = line.split(" |");
        return options.split(" ").map((option) => `${words} ${option}`.trimEnd());
      })
      .filter((line) => !readPcsLine(line.split(" ")).ok);
    expect(refused).toEqual([]);
  });

  test.each(released("crm-commands", version))("crm %s", async (line) => {
    const meant = translate(line.split(" "));
    expect(meant?.kind).toBe("calls");
    for (const call of meant?.kind === "calls" ? meant.calls : [])
      if (!("words" in call)) await expectAccepted(call);
  });
});

/** Checks a command line into which a crmsh command was translated. */
async function expectAccepted(call: readonly string[]): Promise<void> {
  const [command, name = "", ...words] = call;
  if (command === "crm") {
    const tool = toolNamed(name)!;
    const { given } = parseFlags(tool.flags, words);
    expect(given.all.filter((one) => tool.flags[one.name]!.support.kind === "refused")).toEqual([]);
    checkUsage(tool, given);
    return;
  }
  await parse(`quorate ${call.join(" ")}`);
  if (command !== "configure") return;
  // `configure` reads its words itself, after it has connected
  const [isInput, isForm] = [
    name === "" || name === "load",
    /^(?:show|verify|rename|get[_-]property)$/.test(name),
  ];
  if (!isInput && !isForm) expect(readArguments(call.slice(1)).issues).toEqual([]);
}
