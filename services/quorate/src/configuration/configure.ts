/**
 * `quorate configure`: the configuration in the words of crmsh, in which most how-tos are written.
 */
import { type XmlElement, serializeXml } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  fetchCib,
  readInputFile,
  tellChange,
  tellFailure,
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

/** Scripts that were written for crmsh end with them. */
const SESSION_WORDS = /^(?:commit|up|end|quit|exit|bye)$/;

interface ConfigureOptions {
  readonly file?: string;
  readonly dryRun?: boolean;
  readonly outputAs?: OutputAs;
}

/** Forms that change nothing anyway. */
const READING: ReadonlySet<string> = new Set(["show", "verify"]);

const FORMS = `
Forms:
  show [ID ...]         print all of it, or these parts, passwords included
  load update FILE      add what FILE defines, and change what exists
  load replace FILE     have what FILE defines, and nothing else (also: push)
  STATEMENT             define something new: primitive, group, clone, ms,
                        location, colocation, order, property, node ...
  delete ID ...         remove them, and the constraints on them
  verify                check what is configured
  (nothing)             statements on standard input, or at a prompt

  quorate configure primitive vip IPaddr2 params ip=10.0.0.1 op monitor 10s

All statements of a call are one change. It is checked as by cib verify, and
done whole or not at all.`;

export function addConfigureCommand(program: Command, cli: Cli): void {
  const command = program.command("configure [words...]");
  withChangeFormat(cli, command)
    .description("print and change the configuration in the words of crmsh, as how-tos have them")
    .option("--file <cib.xml>", "work on a CIB file, and ask no cluster")
    .option("--dry-run", "only say what would change")
    .allowUnknownOption() // scores such as -inf: look like one
    .addHelpText("after", FORMS)
    .action(
      cli.action((words: readonly string[], options: ConfigureOptions) => {
        const { dryRun = false, outputAs = "text" } = options;
        const work = (on: Cli): Promise<number> => configure(on, words, options);
        const isPlan = dryRun && !READING.has(words[0] ?? "");
        if (isPlan) return tellFailure(cli, outputAs, () => work(cli));
        return tellChange(cli, outputAs, work);
      }),
    );
}

async function configure(
  cli: Cli,
  words: readonly string[],
  { file, dryRun = false, outputAs = "text" }: ConfigureOptions,
): Promise<number> {
  const unknown = words.find((word) => word.startsWith("--"));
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
            changeCib(cli, target, { read, mode: "create", name: "what was typed", ...how }),
        });
      }
      const text = await readInputFile("-", cli.environment);
      return change(readStatements(text), "create", "standard input");
    }
    case "show":
      return show(cli, target, rest);
    case "verify":
      return verifyCib(cli, target.file ?? undefined, { live: target.file === null });
    case "load": {
      const { mode, from } = loadOf(rest);
      const text = await readInputFile(from, cli.environment);
      if (/^\s*</.test(text)) {
        const instead = `quorate cib replace ${from}`;
        throw new CommandFailure(
          EXIT.badData,
          `${from} is XML, which another command reads: ${instead}`,
        );
      }
      return change(readStatements(text), mode, from === "-" ? "standard input" : from);
    }
    case "edit": {
      const steps = "configure show > FILE, change FILE, then configure load push FILE";
      throw new CommandFailure(EXIT.usage, `edit opens no editor here: ${steps}`);
    }
    default:
      if (words.length === 1 && SESSION_WORDS.test(form)) {
        cli.environment.writeError(`${form}: nothing to do, as every call is one change\n`);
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
  // A terminal would obey what is in the values; a file gets them as they are
  cli.environment.write(cli.environment.isTerminal ? visibleText(text) : text);
  return EXIT.ok;
}

function describeMissing(root: XmlElement, id: string): string {
  const nearest = nearestWord(id, printConfiguration(root).ids);
  return `there is no ${id}${nearest === null ? "" : `; did you mean ${nearest}?`}`;
}
