/** `quorate backup` and `quorate restore`: save the cluster configuration to a file and load it. */
import {
  type Cib,
  type CibVersion,
  type XmlElement,
  configurationOf,
  equalElements,
  formatVersion,
  keepMaskedValues,
  maskedValueErrors,
  requireLoadableSize,
  withSection,
} from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  addChangeAction,
  fetchCib,
  readInputFile,
  replaceOutputFile,
  reportChange,
  withChangeFormat,
  writeWarnings,
} from "@quorate/cli";
import { countText, issueLine, plural } from "@quorate/terminal";
import { QuorateError, isMaskedSink } from "@quorate/core";
import type { Command } from "commander";
import { conflictWarnings } from "@quorate/health";
import { ATTEMPTS_MAX, changesBetween, keepLiveState } from "@quorate/operations";
import { checkText } from "@quorate/agent-discovery";
import { replaceCib } from "../../targets/local-host.ts";
import { backupText, contentText, originOf } from "./backup-file.ts";
import { planRecipients, recipientsInstruction } from "./backup-recipients.ts";
import {
  type SharedItems,
  fetchSharedItems,
  planSharedItems,
  sharedItemInstructions,
  withoutSharedItems,
} from "./backup-shared-items.ts";
import { restoreStorageRecords, storageInstructions } from "./backup-storage.ts";
import { fetchSharedSinks, nameOf } from "../notify/shared-recipients.ts";
import { restored } from "./merge-backup.ts";
import { withChosenAgents } from "../../targets/check/choose-agents.ts";
import { checkWithWitnesses } from "../../targets/witnesses.ts";

interface RestoreOptions {
  readonly dryRun?: boolean;
  readonly force?: boolean;
  readonly replaceShared?: boolean;
  readonly outputAs?: OutputAs;
}

export function addBackupCommands(program: Command, cli: Cli): void {
  const backupCommand = program
    .command("backup <file>")
    .description(
      "save the cluster configuration to a file (- for standard output); only " +
        "administrators get the passwords",
    );
  addChangeAction(
    cli,
    backupCommand,
    (on, file: string, { outputAs }: { readonly outputAs?: OutputAs }) => {
      if (file === "-" && outputAs === "json") {
        const message = "cannot write both the backup and JSON to standard output: give a FILE";
        throw new CommandFailure(EXIT.usage, message);
      }
      return backup(on, file, program.version() ?? "");
    },
  );
  withChangeFormat(cli, program.command("restore <file>"))
    .description("restore the cluster configuration from a backup (- for standard input)")
    .option("--dry-run", "show what would change, but change nothing")
    .option("--force", "restore even a partial backup, or another cluster's")
    .option("--replace-shared", "also replace the shared secrets and files that differ")
    .action(
      cli.action((file: string, options: RestoreOptions) =>
        reportChange(cli, options, (on) => restore(on, file, options)),
      ),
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
  const { sinks } = await fetchSharedSinks(client);
  const shared = await fetchSharedItems(client, featureLevel);
  const more = [
    recipientsInstruction(sinks),
    ...(await storageInstructions(client, cib)),
    ...(shared === null ? [] : sharedItemInstructions(shared)),
  ];
  await replaceOutputFile(file, backupText(cib, origin, more), cli.environment);
  const content = `the configuration of ${cluster}, version ${formatVersion(cib.version)}`;
  const isMasked = sinks.some(isMaskedSink);
  const recipients = `; ${isMasked ? "without" : "with"} the recipients ${sinks.map(nameOf).join(", ")}`;
  const has = `${content}, ${contentText(cib, isPartial)}${sinks.length === 0 ? "" : recipients}${sharedText(shared)}`;
  const isComplete =
    shared !== null && !isPartial && !isMasked && maskedValueErrors(cib.root).length === 0;
  const advice = "Only an administrator can create a complete backup";
  if (file !== "-")
    cli.printText(
      `${file} contains ${has}${isComplete ? ". Only you can read it" : `. ${advice}`}`,
    );
  else if (!isComplete) cli.environment.writeError(`The backup contains ${has}. ${advice}\n`);
  if (file !== "-") await noteLocalRecipients(cli, client);
  return EXIT.ok;
}

function sharedText(shared: SharedItems | null): string {
  if (shared === null) return "; without shared secrets and files";
  const { secrets, files } = shared;
  if (secrets.length + files.length === 0) return "";
  return `; with ${plural(secrets.length, "shared secret")} and ${plural(files.length, "shared file")}`;
}

async function noteLocalRecipients(cli: Cli, client: QuorateClient): Promise<void> {
  const local = (await client.listRecipients()).filter(
    ({ kind, isClusterWide }) => isClusterWide !== true && !["jetstream", "alert"].includes(kind),
  );
  if (local.length === 0) return;
  const names = [...new Set(local.map(({ sink }) => sink))].join(", ");
  cli.printText(
    `It lacks the recipients in quorate.yaml: ${names}. ` +
      "To make them cluster-wide: quorate notify add /etc/quorate/quorate.yaml",
  );
}

async function restore(cli: Cli, file: string, options: RestoreOptions): Promise<number> {
  const { dryRun = false, force = false, replaceShared: replaces = false } = options;
  const name = file === "-" ? "standard input" : file;
  const whole = await readInputFile(file, cli.environment);
  const text = withoutSharedItems(whole);
  const saved = await readBackup(cli, name, text);
  const client = await cli.client();
  const status = await client.status();
  if (!force) requireSameCluster(name, text, status.cluster);
  if (!force) refusePartial(name, text);
  const running = await fetchCib(client);
  const members = status.nodes.map((node) => node.name);
  const { root: asSaved, unknownNodes } = restored(running.root, saved.root, members);
  const kept = keepLiveState(running.root, asSaved);
  const { element: root, issues } = keepMaskedValues(kept.root, running.root);
  for (const issue of issues) cli.environment.writeError(`${issueLine(name, issue)}\n`);
  if (issues.length > 0)
    throw new QuorateError("QUORATE_CIB_INVALID", `${name} lacks secrets; nothing was changed`);
  const change = { before: running.root, after: root };
  writeWarnings(cli, [...kept.warnings, ...conflictWarnings(change, cli.environment.wallMs())]);
  const recipients = await planRecipients(cli, { name, text });
  const { featureLevel } = status;
  const shared = await planSharedItems(cli, { name, text: whole }, { featureLevel, replaces });
  const cibChanges = changesBetween(running.root, root);
  const changes = [...cibChanges, ...recipients.changes, ...shared.changes];
  if (dryRun && options.outputAs === "json") {
    cli.printJson({
      changes,
      leftOut: unknownNodes,
      ...(shared.skipped.length > 0 && { skipped: shared.skipped }),
    });
    return EXIT.ok;
  }
  for (const line of changes) cli.printLine(`  * ${line}`);
  if (unknownNodes.length > 0) {
    const nodes = unknownNodes.join(", ");
    cli.printText(`Skipped the settings of nodes that are not in the cluster: ${nodes}`);
  }
  if (recipients.skipped !== null) cli.printText(recipients.skipped);
  for (const line of shared.skipped) cli.printLine(line);
  if (!dryRun) await restoreStorageRecords(cli, { text, cib: saved });
  if (changes.length === 0) cli.print("No changes: the cluster already has this configuration");
  else if (dryRun) cli.print("Dry run: nothing was changed");
  if (changes.length === 0 || dryRun) return EXIT.ok;
  // First, because the restored resources start at once, and may need them
  const hasAllItems = await shared.apply();
  const wanted = configurationOf(root);
  const version =
    cibChanges.length === 0 ? running.version : await configure(cli, client, { running, wanted });
  await recipients.apply();
  const done = hasAllItems ? "Restored" : "Restored all but the items above";
  cli.print(`${done}. CIB version is now ${formatVersion(version)}`);
  return hasAllItems ? EXIT.ok : EXIT.error;
}

/**
 * Parses the backup, and prints any problems with their line numbers in the file.
 * @throws QuorateError QUORATE_CIB_INVALID
 */
async function readBackup(cli: Cli, name: string, text: string): Promise<Cib> {
  // The indentation is not sent
  requireLoadableSize(text.replaceAll(/\n\s*/g, ""));
  const { cib, issues } = await checkWithWitnesses(cli, (witnesses) =>
    checkText(text, true, { witnesses }),
  );
  for (const issue of issues) cli.environment.writeError(`${issueLine(name, issue)}\n`);
  if (cib === null || issues.some(({ severity }) => severity !== "warning"))
    throw new QuorateError("QUORATE_CIB_INVALID", `${name} is not valid (${countText(issues)})`);
  // A backup has the agents that its cluster had stored
  if (originOf(text) !== null) return cib;
  const root = await withChosenAgents(cli, { name, text }, () => cib.root);
  return root === null ? cib : { ...cib, root };
}

function requireSameCluster(name: string, text: string, cluster: string): void {
  const origin = originOf(text);
  if (origin?.cluster === cluster) return;
  const what =
    origin === null
      ? "has no `quorate backup` header, so its cluster is unknown"
      : `is a backup of the cluster ${origin.cluster}`;
  const message =
    `${name} ${what}. This cluster is ${cluster}; nothing was ` +
    `changed. Use --force to restore anyway`;
  throw new CommandFailure(EXIT.unsafe, message);
}

function refusePartial(name: string, text: string): void {
  if (originOf(text)?.isPartial !== true) return;
  const message =
    `${name} contains only the part of the configuration that its ` +
    `author could read, and restoring ` +
    "it would delete the rest; nothing was changed. Use --force to restore anyway";
  throw new CommandFailure(EXIT.unsafe, message);
}

interface Restoring {
  /** The live CIB against which the changes shown to the user were computed. */
  readonly running: Cib;
  readonly wanted: XmlElement;
}

/**
 * Replaces the configuration section. Retries if only the status section changed meanwhile.
 * @throws QuorateError QUORATE_CIB_STALE if the configuration changed concurrently
 */
async function configure(
  cli: Cli,
  client: QuorateClient,
  { running, wanted }: Restoring,
): Promise<CibVersion> {
  let { root } = running;
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt += 1) {
    const version = await replaceCib(cli, client, withSection(root, wanted));
    if (version !== null) return version;
    ({ root } = await fetchCib(client, { latest: true }));
    if (!equalElements(configurationOf(root), configurationOf(running.root))) break;
  }
  throw new QuorateError("QUORATE_CIB_STALE", "the CIB changed during the restore");
}
