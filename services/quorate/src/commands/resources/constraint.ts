/** `quorate constraint ...` and `quorate property set`. */
import type { Cli } from "@quorate/cli";
import { removingEmpty } from "@quorate/operations";
import type { Command } from "commander";
import { type TypedWords, addTypedChange } from "./typed-change.ts";
import { readPairs } from "./typed-words/resource-intents.ts";
import { addConstraintList, addPropertyList } from "./list-settings.ts";

interface Kind {
  readonly usage: string;
  readonly description: string;
}

const KINDS: Readonly<Record<"colocation" | "location" | "order", Kind>> = {
  location: {
    usage: "RESOURCE prefers|avoids NODE[=SCORE] ...",
    description: "make a resource prefer or avoid nodes",
  },
  order: {
    usage: "[ACTION] FIRST then [ACTION] SECOND [kind=Mandatory|Optional|Serialize]",
    description: "start one resource after another, and stop them in reverse order",
  },
  colocation: {
    usage: "RESOURCE with RESOURCE [SCORE]",
    description: "keep two resources on the same node, or apart with -INFINITY",
  },
};

export function addConstraintCommands(program: Command, cli: Cli): void {
  const constraint = program
    .command("constraint")
    .description("manage location, order and colocation constraints");
  for (const kind of ["location", "order", "colocation"] as const) {
    const { usage, description } = KINDS[kind];
    const command = constraint
      .command(`${kind} [words...]`)
      .description(description)
      .usage(`${usage} [options]`.replace(/ (?=\[(?:kind|options))/, "\n         "))
      .allowUnknownOption(); // needed because the score `-INFINITY` looks like an option
    addTypedChange(cli, command, async (_, given: readonly string[]): Promise<TypedWords> => {
      const isBare = kind === "colocation" && given[0] !== "add";
      const words = ["constraint", kind, ...(isBare ? ["add"] : []), ...given];
      return { words, usage: `constraint ${kind} ${usage}` };
    });
  }
  addConstraintList(constraint, cli);
  const text = "remove constraints; `quorate constraint list` shows their ids";
  addDeleteCommand(constraint, cli, "constraint", text);
}

/** Adds a `delete` subcommand that removes CIB objects by id. */
export function addDeleteCommand(parent: Command, cli: Cli, argument: string, text: string): void {
  addTypedChange(
    cli,
    parent.command(`delete <${argument}...>`).description(text),
    async (_, ids: readonly string[]) => ({
      name: `${parent.name()} delete`,
      intents: [{ kind: "delete", ids }],
    }),
  );
}

export function addPropertyCommands(program: Command, cli: Cli): void {
  const property = program.command("property").description("manage cluster properties");
  addPropertyList(property, cli);
  const set = property
    .command("set <words...>")
    .description("set properties, such as stonith-timeout=90s; NAME= restores the default")
    .usage("NAME=VALUE ... [options]");
  addTypedChange(cli, set, async (_, given: readonly string[]) => {
    const settings = removingEmpty(readPairs(given, "property set NAME=VALUE ..."));
    return { name: "property set", intents: [{ kind: "property", settings }] };
  });
}
