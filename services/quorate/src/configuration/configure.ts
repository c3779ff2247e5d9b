/** `quorate configure`: shows and changes the configuration in crmsh syntax. */
import { type XmlElement, serializeXml } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  fetchCib,
  readInputFile,
  reportChange,
  withJsonFailure,
  withChangeFormat,
} from "@quorate/cli";
import { visibleText } from "@quorate/terminal";
import {
  type ChangeMode,
  type ReadStatements,
  nearestWord,
  printConfiguration,
  readArguments,
  readStatements,
} from "@quorate/crmsh";
import { type Target, changeCib, runSession, targetOf } from "@quorate/service-crmsh";
import type { Command } from "commander";
import { verifyCib } from "./cib.ts";

/**
 * Matches the commands with which crmsh scripts usually end. `quorate configure` accepts these
 * commands and does nothing.
 */
const SESSION_WORDS = /^(?:commit|up|end|quit|exit|bye)$/;

interface ConfigureOptions {
  readonly file?: string;
  readonly dryRun?: boolean;
  readonly outputAs?: OutputAs;
}

/** The read-only subcommands. */
const READING: ReadonlySet<string> = new Set(["show", "verify"]);

const FORMS = `
Forms:
  show [ID ...]         print all or part of the configuration, with passwords
  load update FILE      add or update the objects that FILE defines
  load replace FILE     replace the whole configuration with FILE (also: push)
  STATEMENT             create an object: primitive, group, clone, ms,
                        location, colocation, order, property, node ...
  delete ID ...         delete objects and their constraints
  verify                validate the configuration
  (nothing)             read statements from standard input or a prompt

All statements of one call are validated as by cib verify, and applied as one
atomic change.`;

export function addConfigureCommand(program: Command, cli: Cli): void {
  const command = program.command("configure [words...]");
  withChangeFormat(cli, command)
    .description("show and change the configuration in crmsh syntax")
    .option("--file <cib.xml>", "work on a CIB file instead of the cluster")
    .option("--dry-run", "show what would change, but change nothing")
    .allowUnknownOption() // needed because scores such as `-inf:` look like options
    .addHelpText("after", FORMS)
    .action(
      cli.action((words: readonly string[], options: ConfigureOptions) => {
        const { dryRun = false, outputAs = "text" } = options;
        const work = (on: Cli): Promise<number> => configure(on, words, options);
        const isPlan = dryRun && !READING.has(words[0] ?? "");
        if (isPlan) return withJsonFailure(cli, outputAs, () => work(cli));
        return reportChange(cli, outputAs, work);
      }),
    );
}

async function configure(
  cli: Cli,
  words: readonly string[],
  { file, dryRun = false, outputAs = "text" }: ConfigureOptions,
): Promise<number> {
  const unknown = words.find((word) => /^--|^-[A-Za-z]$/.test(word));
  if (unknown !== undefined) {
    throw new CommandFailure(EXIT.usage, `unknown option ${unknown} (see configure --help)`);
  }
  const target = await targetOf(cli, file);
  const change = (read: ReadStatements, mode: ChangeMode, name: string): Promise<number> =>
    changeCib(cli, target, { read, mode, name, dryRun, outputAs });
  const [form = "", ...rest] = words;
  switch (form) {
    case "": {
      const typed =
        cli.environment.isTyped === true ? cli.environment.openTypedLines?.() : undefined;
      if (typed !== undefined) {
        return runSession(cli, typed, {
          show: (ids) => show(cli, target, ids),
          change: (read, how) =>
            changeCib(cli, target, {
              read,
              mode: "create",
              name: "input",
              dryRun: dryRun || how.dryRun,
            }),
        });
      }
      const text = await readInputFile("-", cli.environment);
      return change(readStatements(text), "create", "standard input");
    }
    case "show":
      return show(cli, target, rest);
    case "verify":
      if (rest.length > 0) {
        throw new CommandFailure(EXIT.usage, `verify takes no arguments, found ${rest.join(" ")}`);
      }
      return verifyCib(cli, target.file ?? undefined, { live: target.file === null });
    case "load": {
      const { mode, from } = loadOf(rest);
      const text = await readInputFile(from, cli.environment);
      if (/^\s*</.test(text)) {
        const instead = `quorate cib replace ${from}`;
        throw new CommandFailure(
          EXIT.badData,
          `${from} is XML, not crmsh syntax. To load it, run: ${instead}`,
        );
      }
      return change(readStatements(text), mode, from === "-" ? "standard input" : from);
    }
    case "edit": {
      const steps = "run configure show > FILE, edit FILE, then run configure load push FILE";
      throw new CommandFailure(EXIT.usage, `edit is not supported: ${steps}`);
    }
    default:
      if (words.length === 1 && SESSION_WORDS.test(form)) {
        cli.environment.writeError(
          `${form}: nothing to do, because every call is committed immediately\n`,
        );
        return EXIT.ok;
      }
      return change(readArguments(words), "create", "the statement");
  }
}

const METHODS: Readonly<Record<string, ChangeMode>> = {
  update: "update",
  replace: "replace",
  push: "replace",
};

function loadOf(words: readonly string[]): { readonly mode: ChangeMode; readonly from: string } {
  const [method = "", from, ...others] = words;
  const mode = Object.hasOwn(METHODS, method) ? METHODS[method] : undefined;
  if (mode !== undefined && from !== undefined && others.length === 0) return { mode, from };
  const usage = "load takes update, replace or push, and a FILE (- for standard input)";
  throw new CommandFailure(EXIT.usage, usage);
}

async function show(cli: Cli, target: Target, ids: readonly string[]): Promise<number> {
  const { root } = await fetchCib(target.client);
  if (ids.length === 1 && ids[0] === "xml") {
    cli.environment.write(serializeXml(root, { indent: true }));
    return EXIT.ok;
  }
  const { text, unknown } = printConfiguration(root, ids);
  if (unknown.length > 0) {
    const missing = unknown.map((id) => describeMissing(root, id)).join("; ");
    throw new CommandFailure(EXIT.notFound, missing);
  }
  // Escape control characters on a terminal, but write values unchanged to a file or pipe
  cli.environment.write(cli.environment.isTerminal ? visibleText(text) : text);
  return EXIT.ok;
}

function describeMissing(root: XmlElement, id: string): string {
  const nearest = nearestWord(id, printConfiguration(root).ids);
  return `there is no ${id}${nearest === null ? "" : `; did you mean ${nearest}?`}`;
}
