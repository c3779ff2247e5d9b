/** `quorate cib history`, `diff` and `revert`: list, compare and undo configuration changes. */
import { configChangeText, epochText, formatVersion } from "@quorate/cib";
import {
  type Cli,
  EXIT,
  type OutputAs,
  addQueryAction,
  parseNumber,
  writeWarnings,
} from "@quorate/cli";
import { localTimeText, visibleLine } from "@quorate/terminal";
import type { Revision } from "@quorate/wire";
import type { Command } from "commander";
import { type Preview, addChange } from "../../targets/dry-run/dry-run-option.ts";
import { warnOfHolds } from "../../targets/hold-warnings.ts";
import { type TypedVersion, parseVersion, resolveVersion } from "./typed-version.ts";

const LISTED = 20;
const VERSION_HELP = "a version from `quorate cib history`, such as 0.42 or 42";

export function addCibHistoryCommands(cib: Command, cli: Cli): void {
  const history = cib
    .command("history")
    .description("list configuration changes with their old and new values, newest first")
    .option("-n, --count <count>", "how many to list; 0 lists all", parseNumber, LISTED);
  addQueryAction(cli, history, list);
  const comparison = cib
    .command("diff")
    .description("compare two versions of the configuration; exit 1 if they differ")
    .argument("<from>", VERSION_HELP, parseVersion)
    .argument("[to]", "the other version (default: the current one)", parseVersion)
    .option("--xml", "compare the XML instead of the crmsh text");
  addQueryAction(cli, comparison, diff);
  const command = cib
    .command("revert")
    .description("restore the configuration of an earlier version")
    .argument("<version>", `${VERSION_HELP}; to undo 0.42, name 0.41`, parseVersion)
    .option("--access", "also restore the users and roles of that version")
    .option(
      "--if-version <version>",
      "refuse unless this is still the current version; --dry-run prints it",
      parseVersion,
    );
  addChange(cli, command, revert, previewRevert);
}

interface ListOptions {
  readonly count: number;
  readonly outputAs: OutputAs;
}

async function list(cli: Cli, { count, outputAs }: ListOptions): Promise<number> {
  const history = await (await cli.client()).cibHistory({ limit: count });
  const { current, revisions, hasMore } = history;
  if (outputAs === "json") {
    cli.printJson({
      ...history,
      current: epochText(current),
      revisions: revisions.map(revisionJson),
    });
    return EXIT.ok;
  }
  if (revisions.length > 0)
    cli.printText(revisions.flatMap(revisionLines).map(visibleLine).join("\n"));
  if (hasMore) cli.printText("There are older changes: list all with --count 0.");
  else if (revisions.length === 0)
    cli.printText(`No change is recorded yet. The current version is ${epochText(current)}.`);
  return EXIT.ok;
}

function revisionLines({ version, atMs, by, changes, omitted }: Revision): string[] {
  return [
    `${epochText(version)}  ${localTimeText(atMs)}  ${by}`,
    ...changes.map((change) => `  ${configChangeText(change)}`),
    ...(omitted > 0 ? [`  and ${omitted} more: see \`quorate cib diff\``] : []),
  ];
}

function revisionJson({ version, previous, ...rest }: Revision): object {
  return { version: epochText(version), previous: epochText(previous), ...rest };
}

interface DiffOptions {
  readonly xml?: boolean;
  readonly outputAs: OutputAs;
}

async function diff(
  cli: Cli,
  first: TypedVersion,
  second: TypedVersion | undefined,
  { xml = false, outputAs }: DiffOptions,
): Promise<number> {
  const client = await cli.client();
  const from = await resolveVersion(client, first);
  const other = second === undefined ? {} : { to: await resolveVersion(client, second) };
  const found = await client.cibDiff({ from, ...other });
  const { changes } = found;
  const names = { from: epochText(from), to: epochText(found.to) };
  if (outputAs === "json") cli.printJson({ ...names, changes });
  else if (changes.length === 0)
    cli.printText(`Versions ${names.from} and ${names.to} are the same.`);
  else {
    const { diffLines } = await import("../../output/render-cib-diff.ts");
    for (const line of diffLines(found, { ...names, xml })) cli.print(line);
  }
  return changes.length === 0 ? EXIT.ok : EXIT.error;
}

interface RevertOptions {
  readonly ifVersion?: TypedVersion;
  readonly access?: boolean;
}

async function revert(
  cli: Cli,
  typed: TypedVersion,
  { ifVersion, access: withAccess = false }: RevertOptions,
): Promise<number> {
  const client = await cli.client();
  const target = await resolveVersion(client, typed);
  const guard =
    ifVersion === undefined ? {} : { expected: await resolveVersion(client, ifVersion) };
  const { user: by } = cli.environment;
  const {
    version,
    changes,
    warnings = [],
  } = await client.cibRevert({ version: target, ...guard, withAccess, by });
  cli.note({ changes });
  writeWarnings(cli, warnings);
  if (changes.length === 0) {
    cli.printText(`Nothing to revert: the configuration equals version ${epochText(target)}.`);
    return EXIT.ok;
  }
  cli.note({ cib: formatVersion(version) });
  cli.printText(`Reverted to version ${epochText(target)}, as new version ${epochText(version)}:`);
  for (const change of changes) cli.printLine(`  ${configChangeText(change)}`);
  await warnOfHolds(cli, client);
  return EXIT.ok;
}

/** The settings that a revert would change, and the command that applies exactly that. */
async function previewRevert(
  cli: Cli,
  typed: TypedVersion,
  { access: withAccess = false }: RevertOptions,
): Promise<Preview> {
  const client = await cli.client();
  const to = await resolveVersion(client, typed);
  const { current } = await client.cibHistory({ limit: 1 });
  const { changes: all } = await client.cibDiff({ from: current, to, asRevert: true, withAccess });
  // A revert neither adds nor removes nodes
  const settings = all.filter(
    ({ kind, subject }) => kind === "changed" || !subject.startsWith("node "),
  );
  const flags = `${withAccess ? "--access " : ""}--if-version ${epochText(current)}`;
  const command = `quorate cib revert ${epochText(to)} ${flags}`;
  return {
    before: settings.map((change) => `would change ${configChangeText(change)}`),
    after: settings.length === 0 ? [] : ["To apply exactly this:", `  ${command}`],
    facts: { settings, command },
  };
}
