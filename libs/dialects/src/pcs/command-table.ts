/** All pcs commands by name, and the help text that lists them. */
import type { Command } from "./call.ts";
import { ALERT_COMMANDS } from "./commands/alerts.ts";
import { CIB_COMMANDS } from "./commands/cib-transfer.ts";
import { CLONE_COMMANDS } from "./commands/clones.ts";
import { CLUSTER_ACTION_COMMANDS } from "./commands/cluster-actions.ts";
import { CONSTRAINT_REMOVAL_COMMANDS } from "./commands/constraint-removal.ts";
import { CREATE_COMMANDS } from "./commands/create.ts";
import { DEFAULTS_COMMANDS } from "./commands/defaults.ts";
import { DELETE_COMMANDS } from "./commands/delete.ts";
import { DEPENDENCY_COMMANDS } from "./commands/dependencies.ts";
import { ENABLE_COMMANDS } from "./commands/enable.ts";
import { LEVEL_COMMANDS } from "./commands/fencing-levels.ts";
import { GROUP_COMMANDS } from "./commands/groups.ts";
import { LOCATION_COMMANDS } from "./commands/locations.ts";
import { MOVE_COMMANDS } from "./commands/moves.ts";
import { NODE_COMMANDS } from "./commands/nodes.ts";
import { PROPERTY_COMMANDS } from "./commands/properties.ts";
import { QUERY_COMMANDS } from "./commands/query.ts";
import { RELOCATE_COMMANDS } from "./commands/relocate.ts";
import { SET_COMMANDS } from "./commands/resource-sets.ts";
import { SHOW_COMMANDS } from "./commands/show.ts";
import { TAG_COMMANDS } from "./commands/tags.ts";
import { UNSUPPORTED_COMMANDS } from "./commands/unsupported.ts";
import { UPDATE_COMMANDS } from "./commands/update.ts";

const COLUMNS = 80;

/** In these tables, a word of a name may list alternatives, as in `delete|remove`. */
const ENTRIES: readonly (readonly [string, Command | string])[] = [
  CREATE_COMMANDS,
  UPDATE_COMMANDS,
  DELETE_COMMANDS,
  ENABLE_COMMANDS,
  GROUP_COMMANDS,
  CLONE_COMMANDS,
  MOVE_COMMANDS,
  RELOCATE_COMMANDS,
  DEFAULTS_COMMANDS,
  CLUSTER_ACTION_COMMANDS,
  LEVEL_COMMANDS,
  LOCATION_COMMANDS,
  DEPENDENCY_COMMANDS,
  SET_COMMANDS,
  CONSTRAINT_REMOVAL_COMMANDS,
  PROPERTY_COMMANDS,
  NODE_COMMANDS,
  TAG_COMMANDS,
  ALERT_COMMANDS,
  CIB_COMMANDS,
  SHOW_COMMANDS,
  QUERY_COMMANDS,
  UNSUPPORTED_COMMANDS,
].flatMap((table) => Object.entries(table));

export const COMMANDS: ReadonlyMap<string, Command | string> = new Map(
  ENTRIES.flatMap(([names, command]) => spellings(names).map((name) => [name, command] as const)),
);

function spellings(names: string): readonly string[] {
  return names
    .split(" ")
    .reduce(
      (starts, word) => starts.flatMap((start) => word.split("|").map((one) => `${start} ${one}`)),
      [""],
    )
    .map((name) => name.trim());
}

/** Maps the beginning of a command's name to the words that can follow it. */
const NEXT_WORDS = new Map<string, Set<string>>();
for (const words of [...COMMANDS.keys()].map((name) => name.split(" "))) {
  for (const [at, word] of words.entries()) {
    const start = words.slice(0, at).join(" ");
    NEXT_WORDS.set(start, (NEXT_WORDS.get(start) ?? new Set<string>()).add(word));
  }
}

/** Returns the words that continue the name of a command after `path`, sorted. */
export function wordsAfter(path: readonly string[]): readonly string[] {
  return [...(NEXT_WORDS.get(path.join(" ")) ?? [])].toSorted();
}

/** Lists the commands whose names begin with `path`. */
export function helpText(path: readonly string[]): string {
  if (path.length === 0) {
    const lines = [
      "Usage: quorate pcs [-f FILE] COMMAND ...",
      "Runs a command of pcs 0.12. With -f, it reads and changes FILE, not the cluster.",
      "`quorate pcs COMMAND --help` lists the forms of a command, which is one of:",
      wrapped(`  ${wordsAfter([]).join(", ")}`, "  "),
    ];
    return `${lines.join("\n")}\n`;
  }
  const lines = ENTRIES.flatMap(([names, command]) => {
    const words = names.split(" ");
    if (!path.every((word, at) => words[at]?.split("|").includes(word) === true)) return [];
    const name = ["pcs", ...path, ...words.slice(path.length)].join(" ");
    if (typeof command === "string") return [`${name} is not supported: ${command}`];
    const { replacedBy, usage } = command;
    return [`${name} ${replacedBy === undefined ? usage : `is now \`pcs ${replacedBy}\``}`];
  });
  return lines.map((line) => `${wrapped(line.trimEnd(), "    ")}\n`).join("");
}

function wrapped(text: string, indent: string): string {
  const at = text.lastIndexOf(" ", COLUMNS);
  if (text.length <= COLUMNS || at <= indent.length) return text;
  return `${text.slice(0, at)}\n${wrapped(indent + text.slice(at + 1), indent)}`;
}
