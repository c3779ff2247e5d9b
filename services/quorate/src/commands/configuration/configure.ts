/** `quorate configure`: shows and changes the configuration in crmsh syntax. */
import { clusterValue } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  activityOf,
  awaitActivity,
  fetchCib,
  readInputFile,
  reportChange,
  withChangeFormat,
} from "@quorate/cli";
import { type ChangeMode, metaIntent } from "@quorate/operations";
import { CRM_TEXT, type ReadStatements, readArguments, readStatements } from "@quorate/dialects";
import type { Command } from "commander";
import { type Target, targetOf } from "../../targets/cib-target.ts";
import { applyStatements, changeCib } from "./change-cib.ts";
import { runSession } from "./session.ts";
import { verifyCib } from "./cib.ts";
import { getProperty, show } from "./configure-queries.ts";
import { factsOf, planIntents } from "../../targets/local-host.ts";
import { performRoutine } from "../../targets/perform-intents.ts";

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
const READING: ReadonlySet<string> = new Set(["show", "verify", "get_property", "get-property"]);
/** Matches `FORM POSITION OPTION` for crmsh's options. A later `-f` may be meant as in pcs. */
const FORM_OPTIONS = /^(?:delete (?:1 -f|\d+ --force)|get[_-]property \d+ (?:-t|--true))$/;
const STOP_SECONDS = 600;

const FORMS = `
Forms:
  show [ID ...]         print all or part of the configuration, with passwords
  load update FILE      add or update the objects that FILE defines
  load replace FILE     replace the whole configuration with FILE (also: push)
  STATEMENT             create an object: primitive, group, clone, ms,
                        location, colocation, order, property, node ...
  set ID.NAME VALUE     change one value; also ID.OPERATION[.INTERVAL].NAME
  get_property NAME     print the value of a cluster property
  delete ID ...         delete objects and their constraints; --force stops
                        running resources first
  rename OLD NEW        rename a stopped resource, a constraint or a tag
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
        const dryRun = options.dryRun === true && !READING.has(words[0] ?? "");
        return reportChange(cli, { ...options, dryRun }, (on) => configure(on, words, options));
      }),
    );
}

async function configure(
  cli: Cli,
  words: readonly string[],
  { file, dryRun = false, outputAs = "text" }: ConfigureOptions,
): Promise<number> {
  const unknown = words.find(
    (word, at) => /^--|^-[A-Za-z]$/.test(word) && !FORM_OPTIONS.test(`${words[0]} ${at} ${word}`),
  );
  if (unknown !== undefined) {
    throw new CommandFailure(EXIT.usage, `unknown option ${unknown} (see configure --help)`);
  }
  const target = await targetOf(cli, file);
  const change = (read: ReadStatements, mode: ChangeMode, name: string): Promise<number> =>
    applyStatements(cli, target, { read, mode, name, dryRun, outputAs });
  const [form = "", ...rest] = words;
  switch (form) {
    case "": {
      const typed =
        cli.environment.isTyped === true ? cli.environment.openTypedLines?.() : undefined;
      if (typed !== undefined) {
        return runSession(cli, typed, {
          show: (ids) => show(cli, target, ids),
          change: (read, how) =>
            applyStatements(cli, target, {
              read,
              mode: "create",
              name: "input",
              dryRun: dryRun || how.dryRun,
            }),
        });
      }
      const text = await readInputFile("-", cli.environment, CRM_TEXT);
      return change(readStatements(text), "create", "standard input");
    }
    case "show":
      return show(cli, target, rest);
    case "get_property":
    case "get-property":
      return getProperty(cli, target, rest);
    case "delete": {
      const ids = rest.filter((word) => !word.startsWith("-"));
      const stopsFirst = ids.length < rest.length && target.file === null && !dryRun;
      if (stopsFirst) await stopBeforeDeleting(cli, target, ids);
      return change(readArguments([form, ...ids]), "create", "the statement");
    }
    case "rename": {
      const [id, to, ...more] = rest;
      if (id === undefined || to === undefined || more.length > 0)
        throw new CommandFailure(EXIT.usage, "rename takes the old and the new id");
      return changeCib(cli, target, {
        intents: [{ kind: "rename", id, to }],
        name: "the statement",
        dryRun,
        outputAs,
      });
    }
    case "verify":
      if (rest.length > 0) {
        throw new CommandFailure(EXIT.usage, `verify takes no arguments, found ${rest.join(" ")}`);
      }
      return verifyCib(cli, target.file ?? undefined, { live: target.file === null });
    case "load": {
      const { mode, from } = loadOf(rest);
      const text = await readInputFile(from, cli.environment, CRM_TEXT);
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

/** As in crmsh, running resources stop first, while their constraints still order the stops. */
async function stopBeforeDeleting(cli: Cli, target: Target, ids: readonly string[]): Promise<void> {
  const cib = await fetchCib(target.client);
  const isOrdered = clusterValue(cib, "stop-orphan-resources");
  const { resources } = factsOf(cli, cib).state();
  const stopsAnyway = (id: string): boolean =>
    isOrdered && resources.some(({ configId, managed }) => configId === id && managed);
  const running = ids.filter(
    (id) => !stopsAnyway(id) && activityOf(cli, cib, [id]).active.length > 0,
  );
  if (running.length === 0) return;
  // A mistake in the ids must not leave resources stopped
  planIntents(cli, cib, [{ kind: "delete", ids }]);
  const stop = metaIntent(running, ["target-role", "Stopped"], "crmsh");
  await performRoutine(cli, [stop]);
  const hasStopped = await awaitActivity(cli, running, {
    seconds: STOP_SECONDS,
    isReached: ({ active }) => active.length === 0,
  });
  if (hasStopped) return;
  const message = `${running.join(", ")}: disabled, but still running; nothing was deleted`;
  throw new CommandFailure(EXIT.timeout, message);
}
