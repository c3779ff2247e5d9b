/** `quorate backup` and `quorate restore`: the configuration of a cluster in one file, and back. */
import {
  type Cib,
  type CibVersion,
  type XmlElement,
  equalElements,
  formatVersion,
  keepMaskedValues,
  maskedValueErrors,
  withSection,
} from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  addToldChange,
  changesBetween,
  checkText,
  fetchCib,
  readInputFile,
  replaceOutputFile,
  tellChange,
  tellFailure,
  withChangeFormat,
} from "@quorate/cli";
import { countText, issueLine } from "@quorate/terminal";
import { QuorateError } from "@quorate/core";
import { ATTEMPTS_MAX, configurationOf, replaceCib } from "@quorate/service-crmsh";
import type { Command } from "commander";
import { backupText, contentText, originOf } from "./backup-file.ts";
import { restored } from "./restored.ts";

interface RestoreOptions {
  readonly dryRun?: boolean;
  readonly force?: boolean;
  readonly outputAs?: OutputAs;
}

export function addBackupCommands(program: Command, cli: Cli): void {
  const saving = program
    .command("backup <file>")
    .description(
      "write the configuration of the cluster to a file (- for standard output); only administrators get the passwords",
    );
  addToldChange(cli, saving, (on, file: string, { outputAs }: { readonly outputAs?: OutputAs }) => {
    if (file === "-" && outputAs === "json") {
      const message = "standard output cannot have both the backup and JSON: give a FILE";
      throw new CommandFailure(EXIT.usage, message);
    }
    return backup(on, file, program.version() ?? "");
  });
  withChangeFormat(cli, program.command("restore <file>"))
    .description("give the cluster the configuration of a backup (- for standard input)")
    .option("--dry-run", "only say what would change")
    .option("--force", "even when the backup is partial or of another cluster")
    .action(
      cli.action((file: string, options: RestoreOptions) => {
        const { dryRun = false, outputAs = "text" } = options;
        const work = (on: Cli): Promise<number> => restore(on, file, options);
        if (dryRun) return tellFailure(cli, outputAs, () => work(cli));
        return tellChange(cli, outputAs, work);
      }),
    );
}

async function backup(cli: Cli, file: string, version: string): Promise<number> {
  const client = await cli.client();
  const { cluster, nodes, featureLevel } = await client.status();
  const cib = await fetchCib(client);
  const { partial: isPartial = false } = await client.cibQuery("all");
  const names = nodes.map(({ name }) => name);
  const atMs = cli.environment.wallMs();
  const origin = { cluster, atMs, nodes: names, featureLevel, program: version, isPartial };
  await replaceOutputFile(file, backupText(cib, origin), cli.environment);
  const content = `the configuration of ${cluster}, version ${formatVersion(cib.version)}`;
  const has = `${content}, ${contentText(cib, isPartial)}`;
  const isComplete = !isPartial && maskedValueErrors(cib.root).length === 0;
  const advice = "An administrator can make a complete backup";
  if (file !== "-")
    cli.printText(`${file} has ${has}${isComplete ? ": only you can read it" : `. ${advice}`}`);
  else if (!isComplete) cli.environment.writeError(`The backup has ${has}. ${advice}\n`);
  return EXIT.ok;
}

async function restore(cli: Cli, file: string, options: RestoreOptions): Promise<number> {
  const { dryRun = false, force = false } = options;
  const name = file === "-" ? "standard input" : file;
  const text = await readInputFile(file, cli.environment);
  const saved = readBackup(cli, name, text);
  const client = await cli.client();
  const status = await client.status();
  if (!force) refuseOther(name, text, status.cluster);
  if (!force) refusePartial(name, text);
  const running = await fetchCib(client);
  const members = status.nodes.map((node) => node.name);
  const { root: asSaved, strangers } = restored(running.root, saved.root, members);
  const { element: root, issues } = keepMaskedValues(asSaved, running.root);
  for (const issue of issues) cli.environment.writeError(`${issueLine(name, issue)}\n`);
  if (issues.length > 0)
    throw new QuorateError("QUORATE_CIB_INVALID", `${name} lacks secrets; nothing was changed`);
  const changes = changesBetween(running.root, root);
  if (dryRun && options.outputAs === "json") {
    cli.printJson({ changes, leftOut: strangers });
    return EXIT.ok;
  }
  for (const line of changes) cli.printLine(`  * ${line}`);
  if (strangers.length > 0) {
    const nodes = strangers.join(", ");
    cli.printText(`Left out: settings of nodes that the cluster does not have (${nodes})`);
  }
  if (changes.length === 0)
    cli.print("Nothing is to be changed: the cluster has this configuration");
  else if (dryRun) cli.print("Nothing was changed: this is what would be");
  if (changes.length === 0 || dryRun) return EXIT.ok;
  const version = await configure(cli, client, { running, wanted: configurationOf(root) });
  cli.print(`Restored. CIB version is now ${formatVersion(version)}`);
  return EXIT.ok;
}

/**
 * What is wrong is told with the lines of the user's own file. @throws QuorateError
 * QUORATE_CIB_INVALID
 */
function readBackup(cli: Cli, name: string, text: string): Cib {
  const { cib, issues } = checkText(text, true);
  for (const issue of issues) cli.environment.writeError(`${issueLine(name, issue)}\n`);
  if (cib !== null && issues.every(({ severity }) => severity === "warning")) return cib;
  throw new QuorateError("QUORATE_CIB_INVALID", `${name} is not valid (${countText(issues)})`);
}

function refuseOther(name: string, text: string, cluster: string): void {
  const origin = originOf(text);
  if (origin?.cluster === cluster) return;
  const what =
    origin === null
      ? "does not say of which cluster it is: it was not written by quorate backup"
      : `is a backup of the cluster ${origin.cluster}`;
  const message = `${name} ${what}. This one is ${cluster}; nothing was changed. If it is meant, use --force`;
  throw new CommandFailure(EXIT.unsafe, message);
}

function refusePartial(name: string, text: string): void {
  if (originOf(text)?.isPartial !== true) return;
  const message =
    `${name} has only the part of the configuration that its author could read, and restoring it ` +
    "would delete the rest; nothing was changed. If that is meant, use --force";
  throw new CommandFailure(EXIT.unsafe, message);
}

interface Restoring {
  /** As it was when the user was told what changes. */
  readonly running: Cib;
  readonly wanted: XmlElement;
}

/**
 * Resources change their state all the time, which does not count.
 * @throws QuorateError QUORATE_CIB_STALE when somebody changed the configuration in the meantime
 */
async function configure(
  cli: Cli,
  client: QuorateClient,
  { running, wanted }: Restoring,
): Promise<CibVersion> {
  let { root } = running;
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt += 1) {
    const version = await replaceCib(cli, { client, file: null }, withSection(root, wanted));
    if (version !== null) return version;
    ({ root } = await fetchCib(client, { latest: true }));
    if (!equalElements(configurationOf(root), configurationOf(running.root))) break;
  }
  throw new QuorateError("QUORATE_CIB_STALE", "the CIB is another one than a moment ago");
}
