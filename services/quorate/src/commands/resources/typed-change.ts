/**
 * Shared code for commands that change the configuration with pcs-style arguments, such as `quorate
 * resource create web nginx`.
 */
import type { XmlElement } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  fetchCib,
  reportChange,
  withChangeFormat,
  withJsonFailure,
} from "@quorate/cli";
import { type ReadStatements, readWords } from "@quorate/dialects";
import type { Intent } from "@quorate/operations";
import type { Command } from "commander";
import { changeCib } from "../configuration/change-cib.ts";
import { targetOf } from "../../targets/cib-target.ts";
import { pairOf } from "./typed-words/subcommand.ts";
import { translateWords } from "./typed-words/translate.ts";

interface TypedOptions {
  readonly force?: boolean;
  readonly dryRun?: boolean;
  readonly outputAs?: OutputAs;
}

export interface TypedWords {
  /** The words of a group or constraint command, such as `constraint order a then b`. */
  readonly words: readonly string[];
  /** The usage line of the `quorate` command, for error messages. */
  readonly usage: string;
}

export interface TypedIntents {
  readonly intents: readonly Intent[];
  /** The name of the command, for messages. */
  readonly name: string;
}

/**
 * Adds the common options to the command, and an action that applies the change returned by
 * `wordsOf`.
 */
export function addTypedChange<Args extends readonly unknown[]>(
  cli: Cli,
  command: Command,
  wordsOf: (isForced: boolean, ...args: Args) => Promise<TypedIntents | TypedWords>,
): void {
  withChangeFormat(cli, command)
    .option("--force", "apply the change even if validation finds mistakes")
    .option("--dry-run", "show what the cluster would do, without changing anything")
    .action(
      cli.action((...args: Args) => {
        const options = command.opts<TypedOptions>();
        const { dryRun = false, force = false, outputAs = "text" } = options;
        const work = async (on: Cli): Promise<number> =>
          change(on, await wordsOf(force, ...args), options);
        if (dryRun) return withJsonFailure(cli, outputAs, () => work(cli));
        return reportChange(cli, outputAs, work);
      }),
    );
}

async function change(
  cli: Cli,
  typed: TypedIntents | TypedWords,
  { force = false, dryRun = false, outputAs = "text" }: TypedOptions,
): Promise<number> {
  const target = await targetOf(cli, undefined);
  const how = { mode: "create", dryRun, outputAs, typed: { force } } as const;
  if ("intents" in typed)
    return changeCib(cli, target, { ...how, ...typed, read: { statements: [], issues: [] } });
  refuseRepeated(typed.words);
  const read = statementsOf(typed, (await fetchCib(target.client)).root);
  return changeCib(cli, target, { ...how, read, name: typed.words.slice(0, 2).join(" ") });
}

/**
 * Rejects arguments that give the same NAME two different values, because the user's intent is
 * ambiguous.
 */
function refuseRepeated(words: readonly string[]): void {
  let part = new Map<string, string>();
  for (const word of words) {
    const pair = pairOf(word);
    if (pair === null) part = new Map();
    const [name = "", value = ""] = pair ?? [];
    const known = part.get(name);
    if (known !== undefined && known !== value) {
      throw new CommandFailure(EXIT.usage, `${name} is given twice, with different values`);
    }
    if (pair !== null) part.set(name, value);
  }
}

/** @throws CommandFailure if the arguments are invalid. */
function statementsOf({ words, usage }: TypedWords, root: XmlElement): ReadStatements {
  const meaning = translateWords(words, root);
  switch (meaning.kind) {
    case "statements":
      return readWords(meaning.lines);
    case "usage":
      throw new CommandFailure(EXIT.usage, `usage: quorate ${usage}`);
    case "refused":
      throw new CommandFailure(EXIT.usage, meaning.instead);
  }
}
