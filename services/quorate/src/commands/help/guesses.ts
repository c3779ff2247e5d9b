/** Names the right command after a plausible guess, such as `quorate resource stop`. */
import type { Command } from "commander";
import { pathOf } from "./command-tree.ts";
import { EXAMPLES } from "./examples.ts";

/** The words of other tools. They are not aliases, so that each task keeps one spelling. */
export const GUESSES: Readonly<Record<string, readonly string[]>> = {
  log: ["events", "resource log"],
  logs: ["events", "resource log"],
  start: ["resource enable", "node start"],
  stop: ["resource disable", "node stop"],
  stonith: ["fence"],
  alert: ["notify"],
  undo: ["cib revert"],
  version: ["--version"],
  "cluster status": ["status"],
  "cluster health": ["health"],
  "cluster setup": ["init"],
  "fence add": ["fence create"],
  "fence delete": ["resource delete"],
  "fence remove": ["resource delete"],
  "fence update": ["resource update"],
  "fence status": ["fence list"],
  "fence test": ["fence rehearse"],
  "resource start": ["resource enable"],
  "resource stop": ["resource disable"],
  "resource add": ["resource create"],
  "resource remove": ["resource delete"],
  "resource status": ["resource list"],
  "resource show": ["resource list", "configure show"],
  "resource config": ["configure show"],
  "resource migrate": ["resource move"],
  "resource unmove": ["resource clear"],
  "resource meta": ["resource set-meta"],
  "resource refresh": ["resource cleanup"],
  "node unstandby": ["node online"],
  "node drain": ["node standby"],
  "node status": ["node list"],
  "node delete": ["node remove"],
  "node fence": ["fence node"],
  "constraint remove": ["constraint delete"],
  "cib undo": ["cib revert"],
  "config show": ["configure show"],
};

/** The most commands to suggest; a longer list is no better than the help. */
const SUGGESTIONS_MAX = 3;

/**
 * Replaces the suggestion in commander's error for an unknown command, which goes by spelling, if
 * the word has a known meaning. Returns other errors unchanged.
 */
export function withSuggestion(error: string, program: Command): string {
  const command = deepestCommand(program);
  // `fence` reads an unknown command as the name of a node
  const word = error.startsWith("error: too many arguments for 'fence'")
    ? command.args[0]
    : /^error: unknown command '(.*)'/.exec(error)?.[1];
  if (word === undefined) return error;
  const suggestion = suggestionFor(`${pathOf(command)} ${word}`.trimStart());
  return suggestion === null ? error : `error: unknown command '${word}'\n${suggestion}\n`;
}

/** Returns a line that names the commands which `typed` may mean, or null if none is known. */
export function suggestionFor(typed: string): string | null {
  const meant = Object.hasOwn(GUESSES, typed)
    ? (GUESSES[typed] ?? [])
    : Object.keys(EXAMPLES).filter((path) => path.endsWith(` ${typed}`));
  if (meant.length === 0 || meant.length > SUGGESTIONS_MAX) return null;
  return `(Did you mean ${meant.map((path) => `\`quorate ${path}\``).join(" or ")}?)`;
}

/** Returns the last command that the parser has reached. */
function deepestCommand(command: Command): Command {
  const child = command.commands.find((one) => one.name() === command.args[0]);
  return child === undefined ? command : deepestCommand(child);
}
