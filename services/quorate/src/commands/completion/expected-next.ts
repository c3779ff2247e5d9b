/**
 * Determines, from the command definitions, which kinds of argument may come next on a partially
 * typed command line.
 */
import type { Argument, Command, Option } from "commander";
import type { TypedLine } from "./typed-line.ts";
import { type Wanted, texts, wordsWanted } from "./pcs-arguments.ts";

export interface Expected {
  readonly wanted: readonly Wanted[];
  /** The prefix before the text being completed, such as `--section=`. */
  readonly before: string;
  /**
   * The value of `--connect` on the typed command line. It selects the cluster that is queried for
   * resource and node names.
   */
  readonly connect: string | null;
}

/** Maps placeholder names in a command's usage, such as `<node>`, to the kind of completion. */
const BY_NAME: Readonly<Record<string, Wanted>> = {
  resource: { kind: "resources", only: null },
  group: { kind: "resources", only: "group" },
  node: { kind: "nodes" },
  recipient: { kind: "recipients" },
  agent: { kind: "agents", classes: ["ocf", "stonith"] },
  class: { kind: "texts", texts: texts("ocf", "stonith", "systemd", "lsb") },
  shell: { kind: "texts", texts: texts("bash", "zsh") },
};
const FILES = /^(?:file|dir|fs-conf|server-conf|cluster-yaml|.*\.xml)$/;

export function expectedNext(program: Command, { words, current }: TypedLine): Expected {
  let command = program;
  let path: readonly string[] = [];
  let given: string[] = [];
  let open: Option | null = null;
  let connect: string | null = null;
  for (const word of words) {
    if (open !== null) {
      if (open.long === "--connect") connect = word;
      open = null;
    } else if (word.startsWith("-") && word !== "-") {
      const [name = "", value] = word.split("=", 2);
      if (name === "--connect" && value !== undefined) connect = value;
      const option = optionsOf(command).find((one) => one.long === name || one.short === name);
      open = option?.required === true && value === undefined ? option : null;
    } else {
      const next = given.length > 0 ? undefined : childNamed(command, word);
      if (next === undefined) given.push(word);
      else [command, path, given] = [next, [...path, word], []];
    }
  }
  const expected = (wanted: readonly Wanted[], before = ""): Expected => ({
    wanted,
    before,
    connect,
  });
  if (open !== null) return expected(valuesOf(open));
  const [, name = ""] = /^(--[^=]+)=/.exec(current) ?? [];
  const long = optionsOf(command).find((one) => one.long === name);
  if (long !== undefined) return expected(valuesOf(long), `${name}=`);
  if (current.startsWith("-")) return expected([{ kind: "texts", texts: optionTexts(command) }]);
  const children = given.length > 0 ? [] : childTexts(command);
  const argument = command.registeredArguments[given.length] ?? command.registeredArguments.at(-1);
  const isOver = given.length >= command.registeredArguments.length && argument?.variadic !== true;
  const own = argument === undefined || isOver ? [] : argumentWanted(argument, path, given);
  return expected([{ kind: "texts", texts: children }, ...own]);
}

function argumentWanted(
  argument: Argument,
  path: readonly string[],
  given: readonly string[],
): readonly Wanted[] {
  const isFence = path[0] === "fence" && argument.name() === "agent";
  if (isFence) return [{ kind: "agents", classes: ["stonith"] }];
  if (argument.name() === "words") return wordsWanted(path, given);
  return valuesNamed(argument.name(), argument.argChoices);
}

function valuesOf(option: Option): readonly Wanted[] {
  const [, name = ""] = /[<[]([^>\].]+)/.exec(option.flags) ?? [];
  return valuesNamed(name, option.argChoices);
}

function valuesNamed(name: string, choices: readonly string[] | undefined): readonly Wanted[] {
  if (choices !== undefined) return [{ kind: "texts", texts: texts(...choices) }];
  if (FILES.test(name)) return [{ kind: "files" }];
  return Object.hasOwn(BY_NAME, name) ? [BY_NAME[name]!] : [];
}

function childNamed(command: Command, word: string): Command | undefined {
  return command.commands.find((one) => one.name() === word || one.aliases().includes(word));
}

function childTexts(command: Command): ReturnType<typeof texts> {
  return command
    .createHelp()
    .visibleCommands(command)
    .map((one) => ({ value: one.name(), about: one.description() }));
}

/** Returns the command's options, including those inherited from its parents. */
function optionsOf(command: Command): readonly Option[] {
  return command.parent === null
    ? command.options
    : [...command.options, ...optionsOf(command.parent)];
}

function optionTexts(command: Command): ReturnType<typeof texts> {
  const shown = command.createHelp().visibleOptions(command);
  return shown.flatMap(({ long, description }) =>
    long === undefined || long === null ? [] : [{ value: long, about: description }],
  );
}
