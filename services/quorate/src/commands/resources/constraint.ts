/** `quorate constraint ...` and `quorate property set`. */
import type { Cli } from "@quorate/cli";
import { removingEmpty } from "@quorate/operations";
import type { Command } from "commander";
import { readColocation, readLocation, readOrder } from "./constraint-words.ts";
import { readPairs } from "./resource-words.ts";
import { addTypedChange } from "./typed-change.ts";
import { addConstraintList, addPropertyList } from "./list-settings.ts";

interface Kind {
  readonly usage: string;
  readonly description: string;
  readonly read: typeof readLocation;
}

const KINDS: Readonly<Record<"colocation" | "location" | "order", Kind>> = {
  location: {
    usage: "RESOURCE prefers|avoids NODE[=SCORE] ...",
    description: "make a resource prefer or avoid nodes",
    read: readLocation,
  },
  order: {
    usage: "[ACTION] FIRST then [ACTION] SECOND [kind=Mandatory|Optional|Serialize]",
    description: "start one resource after another, and stop them in reverse order",
    read: readOrder,
  },
  colocation: {
    usage: "RESOURCE with RESOURCE [SCORE]",
    description: "keep two resources on the same node, or apart with -INFINITY",
    read: readColocation,
  },
};

export function addConstraintCommands(program: Command, cli: Cli): void {
  const constraint = program
    .command("constraint")
    .description("manage location, order and colocation constraints");
  for (const kind of ["location", "order", "colocation"] as const) {
    const { usage, description, read } = KINDS[kind];
    const command = constraint
      .command(`${kind} [words...]`)
      .description(description)
      .usage(`${usage} [options]`.replace(/ (?=\[(?:kind|options))/, "\n         "))
      .allowUnknownOption(); // needed because the score `-INFINITY` looks like an option
    addTypedChange(cli, command, (words: readonly string[]) =>
      read(words, `constraint ${kind} ${usage}`),
    );
  }
  addConstraintList(constraint, cli);
  const update = constraint
    .command("update <constraint> <words...>")
    .description("change a constraint's score or other attributes; NAME= removes one")
    .usage("ID NAME=VALUE ... [options]");
  addTypedChange(cli, update, (id: string, words: readonly string[]) => {
    const settings = removingEmpty(readPairs(words, "constraint update ID NAME=VALUE ..."));
    return [{ kind: "update-constraint", id, settings }];
  });
  const remove = constraint
    .command("delete <constraint...>")
    .description("remove constraints; `quorate constraint list` shows their ids");
  addTypedChange(cli, remove, (ids: readonly string[]) => [
    { kind: "delete", ids, only: "constraints" },
  ]);
}

export function addPropertyCommands(program: Command, cli: Cli): void {
  const property = program.command("property").description("manage cluster properties");
  addPropertyList(property, cli);
  const set = property
    .command("set <words...>")
    .description("set properties, such as stonith-timeout=90s; NAME= restores the default")
    .usage("NAME=VALUE ... [options]");
  addTypedChange(cli, set, (given: readonly string[]) => {
    const settings = removingEmpty(readPairs(given, "property set NAME=VALUE ..."));
    return [{ kind: "property", settings }];
  });
}
