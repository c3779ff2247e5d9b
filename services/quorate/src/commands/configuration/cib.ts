/** `quorate cib ...`: read, check and change the CIB. */
import { formatVersion } from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, readInputFile } from "@quorate/cli";
import { countText, issueLine } from "@quorate/terminal";
import { sendChange } from "../../targets/check/send-change.ts";
import type { CibOperation, CibSection } from "@quorate/wire";
import { type Command, Option } from "commander";
import { checkCib, checkRunningCib } from "@quorate/agent-discovery";
import { addChange } from "../../targets/dry-run/dry-run-option.ts";
import { addCibHistoryCommands } from "./cib-history.ts";
import { agentHint } from "./suggest-faster-agents.ts";
import { checkWithWitnesses, environmentWith } from "../../targets/witnesses.ts";

const SECTIONS: readonly CibSection[] = [
  "all",
  "configuration",
  "crm_config",
  "nodes",
  "resources",
  "constraints",
  "fencing-topology",
  "acls",
  "tags",
  "alerts",
  "rsc_defaults",
  "op_defaults",
  "status",
];

export function addCibCommands(program: Command, cli: Cli): void {
  const cib = program
    .command("cib")
    .description("read, check and change the Cluster Information Base");
  cib
    .command("query")
    .description("print the running CIB, or one section of it, as XML")
    .addOption(sectionOption().default("all"))
    .option("--latest", "wait until this node has every acknowledged change (needs quorum)")
    .action(
      cli.action(async ({ section, latest = false }: { section: CibSection; latest?: boolean }) => {
        const { xml } = await (await cli.client()).cibQuery(section, { latest });
        cli.environment.write(xml.endsWith("\n") ? xml : `${xml}\n`);
        return EXIT.ok;
      }),
    );
  cib
    .command("verify [file]")
    .description(
      "validate a CIB file (- for standard input) or the running CIB, and show scheduler " +
        "warnings; exit 65 if invalid",
    )
    .option(
      "--live",
      "also report features that a running cluster does not support; " +
        "without a file, check the running CIB",
    )
    .option("--strict", "exit 78 if there are warnings")
    .option("-q, --quiet", "print only problems")
    .action(
      cli.action((file: string | undefined, options: VerifyOptions) =>
        verifyCib(cli, file, options),
      ),
    );
  addChangeCommands(cib, cli);
  addCibHistoryCommands(cib, cli);
}

function sectionOption(): Option {
  return new Option("--section <section>", "CIB section").choices(SECTIONS);
}

interface VerifyOptions {
  readonly live?: boolean;
  readonly quiet?: boolean;
  readonly strict?: boolean;
}

/**
 * Validates a CIB and prints its errors and warnings. Warnings make the command fail only if
 * `strict` is true.
 */
export async function verifyCib(
  cli: Cli,
  file: string | undefined,
  { live = false, quiet = false, strict = false }: VerifyOptions,
): Promise<number> {
  if (file === undefined && !live)
    throw new CommandFailure(
      EXIT.usage,
      "no CIB given: give a FILE, - for standard input, or --live for the running CIB",
    );
  const text =
    file === undefined
      ? (await (await cli.client()).cibQuery("all")).xml
      : await readInputFile(file, cli.environment);
  const name = file === undefined ? "live CIB" : file === "-" ? "standard input" : file;
  const check = (witnesses: readonly string[]): ReturnType<typeof checkCib> => {
    const environment = environmentWith(cli, witnesses);
    return file === undefined
      ? checkRunningCib(environment, text)
      : checkCib(environment, text, live);
  };
  const { cib, issues } = await (live ? checkWithWitnesses(cli, check) : check([]));
  for (const issue of issues) cli.environment.writeError(`${issueLine(name, issue)}\n`);
  const valid = issues.every(({ severity }) => severity === "warning");
  if (!quiet) cli.print(`${name}: ${valid ? "valid" : "NOT valid"} (${countText(issues)})`);
  const hint = live && !quiet && cib !== null ? agentHint(cib) : null;
  if (hint !== null) cli.print(`${name}: hint: ${hint}`);
  if (!valid) return EXIT.badData;
  return strict && issues.length > 0 ? EXIT.configuration : EXIT.ok;
}

interface ChangeOptions {
  readonly section?: CibSection;
  readonly xmlText?: string;
  readonly force?: boolean;
  readonly allowCreate?: boolean;
  readonly parent?: string;
}

/**
 * Adds the subcommands `replace`, `modify`, `create` and `delete`. All except `replace` require
 * `--section`.
 */
function addChangeCommands(cib: Command, cli: Cli): void {
  const change = (name: string, description: string): Command =>
    cib
      .command(`${name} [file]`)
      .description(description)
      .option("--xml-text <xml>", "use this XML instead of a file");
  const add = (command: Command, operationOf: OperationOf): void =>
    addChange(cli, command, (on, file: string | undefined, options: ChangeOptions) =>
      apply(on, file, options, operationOf),
    );
  add(
    change("replace", "replace the CIB, or one section or element of it")
      .addOption(sectionOption().default("all"))
      .option("--force", "replace even if the document is older than the running CIB"),
    (xml, section, { force = false }) => ({ kind: "replace", section, xml, force }),
  );
  add(
    change("modify", "merge elements into a section by name and id")
      .addOption(sectionOption().makeOptionMandatory())
      .option("--allow-create", "create the element if it does not exist"),
    (xml, section, { allowCreate = false }) => ({ kind: "modify", section, xml, allowCreate }),
  );
  add(
    change("create", "add an element to a section")
      .addOption(sectionOption().makeOptionMandatory())
      .option("--parent <id>", "id of the parent element"),
    (xml, section, { parent = null }) => ({ kind: "create", section, xml, parentId: parent }),
  );
  add(
    change("delete", "remove elements that match by name and id").addOption(
      sectionOption().makeOptionMandatory(),
    ),
    (xml, section) => ({ kind: "delete", section, xml }),
  );
}

type OperationOf = (xml: string, section: CibSection, options: ChangeOptions) => CibOperation;

async function apply(
  cli: Cli,
  file: string | undefined,
  options: ChangeOptions,
  operationOf: OperationOf,
): Promise<number> {
  const { xmlText, section = "all" } = options;
  if ((file === undefined) === (xmlText === undefined))
    throw new CommandFailure(EXIT.usage, "give either a FILE (- for standard input) or --xml-text");
  const xml = file === undefined ? (xmlText ?? "") : await readInputFile(file, cli.environment);
  const version = await sendChange(cli, operationOf(xml, section, options), {
    name: file ?? "--xml-text",
    isLive: true,
  });
  cli.print(`CIB version is now ${formatVersion(version)}`);
  return EXIT.ok;
}
