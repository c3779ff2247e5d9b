/** Lays out `--help` from tasks.ts and examples.ts: commands by task, then examples. */
import { type Command, Help } from "commander";
import { listedChildren, pathOf } from "./command-tree.ts";
import { EXAMPLES } from "./examples.ts";
import { SUPERSEDED, TASKS } from "./tasks.ts";

const COLUMNS = 80;
/** A command that only has subcommands shows one example of this many of them. */
const SUBCOMMAND_EXAMPLES = 4;

const FOOTER = `
\`quorate COMMAND --help\` shows a command's options and examples.

Exit codes match Pacemaker's tools: 0 done, 1 error, 64 usage, 65 bad data,
66 no input, 73 file cannot be written, 78 configuration, 102 disconnected,
105 no such object, 106 no quorum, 107 unsafe, 108 exists, 112 indeterminate,
124 timeout, 130 interrupted.`;

/** Call this before adding subcommands, which copy the settings when they are added. */
export function configureHelp(program: Command): void {
  program
    .configureHelp({
      // By default, commander does not wrap a description that has fewer than 40 columns, as
      // happens next to long command names
      minWidthToWrap: 30,
      visibleCommands,
      subcommandTerm,
      formatHelp: (command, helper) =>
        command === program
          ? overview(program, helper)
          : Help.prototype.formatHelp.call(helper, command, helper),
    })
    .addHelpText("after", FOOTER)
    .addHelpText("afterAll", ({ command }) => (command === program ? "" : closingText(command)));
}

/** Returns the command lines that the command's help shows as examples. */
export function examplesOf(command: Command): readonly string[] {
  const path = preferredPath(command);
  const own = EXAMPLES[path]?.lines.map((line) => `quorate ${path} ${line}`.trimEnd());
  if (own !== undefined) return own;
  const children = listedChildren(command).slice(0, SUBCOMMAND_EXAMPLES);
  return children.flatMap((child) => examplesOf(child).slice(0, 1));
}

function preferredPath(command: Command): string {
  const [first = "", ...rest] = pathOf(command).split(" ");
  return [SUPERSEDED[first] ?? first, ...rest].join(" ");
}

const ORDER = [...TASKS.flatMap(({ commands }) => Object.keys(commands)), ...Object.keys(EXAMPLES)];

function visibleCommands(command: Command): Command[] {
  const rank = (child: Command): number => {
    const prefix = `${preferredPath(child)} `;
    return ORDER.findIndex((path) => `${path} `.startsWith(prefix));
  };
  return new Help()
    .visibleCommands(command)
    .filter((child) => child.parent !== null) // commander's own `help` command has no parent
    .filter((child) => SUPERSEDED[pathOf(child)] === undefined)
    .toSorted((one, other) => rank(one) - rank(other));
}

/** Leaves out `[options]`, which almost every command has. */
function subcommandTerm(command: Command): string {
  return new Help().subcommandTerm(command).replace(" [options]", "");
}

function overview(program: Command, helper: Help): string {
  const section = (title: string, rows: readonly Row[], width: number): readonly string[] => [
    `${title}:`,
    ...rows.map(([term, text]) => helper.formatItem(term, width, text, helper)),
    "",
  ];
  const tasks = TASKS.map(({ title, commands }) => ({ title, rows: Object.entries(commands) }));
  const nameWidth = termWidth(tasks.flatMap(({ rows }) => rows));
  const options = helper.visibleOptions(program).map((one): Row => [one.flags, one.description]);
  return [
    "Usage: quorate [--connect ADDRESS] COMMAND ...",
    "",
    program.description(),
    "",
    ...tasks.flatMap(({ title, rows }) => section(title, rows, nameWidth)),
    ...section("Options", options, termWidth(options)),
  ].join("\n");
}

type Row = readonly [term: string, text: string];

function termWidth(rows: readonly Row[]): number {
  return Math.max(...rows.map(([term]) => term.length));
}

function closingText(command: Command): string {
  const related = Object.entries(EXAMPLES[pathOf(command)]?.seeAlso ?? {});
  const width = termWidth(related);
  return [
    "",
    "Examples:",
    ...examplesOf(command).map(foldCommandLine),
    ...(related.length === 0 ? [] : ["", "See also:"]),
    ...related.map(([path, question]) => `  quorate ${path.padEnd(width)}  ${question}`),
  ].join("\n");
}

/** Indents a command line, and continues it with a backslash so that it can still be pasted. */
function foldCommandLine(line: string): string {
  const lines = [" "];
  // An option stays on one line with its value, and so does a quoted word
  for (const words of line.match(/(?:--\S+ (?!-))?(?:'[^']*'|\S+)/g) ?? []) {
    const longer = `${lines.at(-1)} ${words}`;
    if (longer.length + " \\".length <= COLUMNS) lines[lines.length - 1] = longer;
    else lines.push(`    ${words}`);
  }
  return lines.join(" \\\n");
}
