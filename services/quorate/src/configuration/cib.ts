/** `quorate cib ...`: read, check and change the CIB. */
import { formatVersion } from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, readInputFile } from "@quorate/cli";
import { addChange } from "@quorate/dry-run";
import { countText, issueLine } from "@quorate/terminal";
import { checkCib, checkRunningCib, sendChange } from "@quorate/service-pacemaker-tools";
import type { CibOperation, CibSection } from "@quorate/wire";
import { type Command, Option } from "commander";
import { agentHint } from "./agent-hints.ts";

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
    .option(
      "--latest",
      "wait until this node has every change that any node has acknowledged; fails without a majority",
    )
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
      "check a CIB file (- for standard input), or with --live the running CIB, and say what the scheduler finds wrong; exit 65 when it is not valid",
    )
    .option(
      "--live",
      "also say what a running cluster refuses or does not do in this release; without a file: check the running CIB",
    )
    .option("--strict", "exit 78 when there are warnings")
    .option("-q, --quiet", "no output but problems")
    .action(
      cli.action((file: string | undefined, options: VerifyOptions) =>
        verifyCib(cli, file, options),
      ),
    );
  addChangeCommands(cib, cli);
}

function sectionOption(): Option {
  return new Option("--section <section>", "part of the CIB").choices(SECTIONS);
}

interface VerifyOptions {
  readonly live?: boolean;
  readonly quiet?: boolean;
  readonly strict?: boolean;
}

/** Warnings are told, and count as a failure for those who ask for that only. */
export async function verifyCib(
  cli: Cli,
  file: string | undefined,
  { live = false, quiet = false, strict = false }: VerifyOptions,
): Promise<number> {
  if (file === undefined && !live)
    throw new CommandFailure(
      EXIT.usage,
      "which CIB? Give a FILE, - for standard input, or --live for the running one",
    );
  const text =
    file === undefined
      ? (await (await cli.client()).cibQuery("all")).xml
      : await readInputFile(file, cli.environment);
  const name = file === undefined ? "live CIB" : file === "-" ? "standard input" : file;
  const { cib, issues } = await (file === undefined
    ? checkRunningCib(cli, text)
    : checkCib(cli, text, live));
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
 * What is common to the four kinds of change; `section` is required where the whole document makes
 * no sense.
 */
function addChangeCommands(cib: Command, cli: Cli): void {
  const change = (name: string, description: string): Command =>
    cib
      .command(`${name} [file]`)
      .description(description)
      .option("--xml-text <xml>", "the XML itself, instead of a file");
  const add = (command: Command, operationOf: OperationOf): void =>
    addChange(cli, command, (on, file: string | undefined, options: ChangeOptions) =>
      apply(on, file, options, operationOf),
    );
  add(
    change("replace", "replace the CIB, or one section or element of it")
      .addOption(sectionOption().default("all"))
      .option("--force", "even when the document is older than the running one"),
    (xml, section, { force = false }) => ({ kind: "replace", section, xml, force }),
  );
  add(
    change("modify", "merge elements into a section by name and id")
      .addOption(sectionOption().makeOptionMandatory())
      .option("--allow-create", "add an element that does not exist yet"),
    (xml, section, { allowCreate = false }) => ({ kind: "modify", section, xml, allowCreate }),
  );
  add(
    change("create", "add an element to a section")
      .addOption(sectionOption().makeOptionMandatory())
      .option("--parent <id>", "add it below the element with this id"),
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
