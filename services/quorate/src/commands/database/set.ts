/** `quorate database set`: changes the settings or the access rules of all copies. */
import {
  type Cli,
  CommandFailure,
  EXIT,
  addChangeAction,
  collectValues,
  readInputFile,
} from "@quorate/cli";
import type { ListedFile, QuorateClient } from "@quorate/client";
import { type NodeName, PLAIN_TEXT } from "@quorate/core";
import {
  type Candidate,
  type Database,
  type Reloaded,
  SHARED,
  markerOfCopy,
  parseSettings,
  splitRules,
  withSettings,
} from "@quorate/database";
import type { Command } from "commander";
import { problemLines } from "../files/file-results.ts";
import { askNodes } from "./ask-nodes.ts";
import { readSituation, requireManaged } from "./read-situation.ts";
import { refuse } from "./start-work.ts";

interface SetFlags {
  readonly reset?: readonly string[];
  readonly access?: string;
  readonly dryRun?: true;
}

interface Edit extends Candidate {
  /** Null if the file is not shared yet. */
  readonly shared: ListedFile | null;
}

/** A setting or a rule may hold a password. */
const FILE_MODE = 0o640;
const HELP = `
Each node first starts an empty server with the new files. Only if all succeed
are the files shared, and the running servers reloaded.`;

export function addDatabaseSet(parent: Command, cli: Cli): void {
  const command = parent
    .command("set")
    .description("change settings or access rules on all copies")
    .argument("<name>", "the database")
    .argument("[settings...]", "NAME=VALUE")
    .option("--reset <setting>", "remove a setting that this command has made", collectValues)
    .option("--access <file>", "replace your rules in pg_hba.conf; - reads standard input")
    .option("--dry-run", "try the change, but store nothing")
    .addHelpText("after", HELP);
  addChangeAction(cli, command, set);
}

async function set(cli: Cli, name: string, words: string[], flags: SetFlags): Promise<number> {
  const { reset: removed = [], access } = flags;
  if (words.length + removed.length === 0 && access === undefined)
    throw new CommandFailure(EXIT.usage, "expected NAME=VALUE, --reset or --access");
  const rules =
    access === undefined ? null : await readInputFile(access, cli.environment, PLAIN_TEXT);
  const { database, nodes, copies } = await readSituation(cli, name);
  const parsed = parseSettings(words, { removed, nodeCount: nodes.length });
  if (!parsed.ok) throw new CommandFailure(EXIT.usage, parsed.error);
  const online = copies.map(({ node }) => node);
  if (online.length === 0) refuse([`no node of ${database.name} is online`]);
  const client = await cli.client();
  const { server } = database;
  const file = `${server.configDirectory}/${SHARED.settings}`;
  const edits: Edit[] = [];
  if (words.length + removed.length > 0) {
    const { text, shared } = await readEditable(client, file);
    if (shared === null) await requireNewFile(cli, database, online);
    const values = Object.entries(parsed.value).map(([key, value]) => [
      key,
      value && asBytes(value),
    ]);
    edits.push({ path: file, shared, text: withSettings(text, Object.fromEntries(values)) });
  }
  if (rules !== null) edits.push(await editRules(client, database, rules));

  const files = edits.map(({ path, text }) => ({ path, text }));
  const complaints = await askNodes(cli, online, "trial", { server, files });
  const rejections = Map.groupBy(online, (_node, at) => complaints[at]);
  const reasons = [...rejections].flatMap(([complaint, names]) =>
    complaint === null ? [] : `PostgreSQL on ${names.join(", ")} rejects it: ${complaint}`,
  );
  if (reasons.length > 0) throw new CommandFailure(EXIT.badData, reasons.join("\n"));
  const accepted = `Accepted by ${online.length} ${online.length === 1 ? "node" : "nodes"}.`;
  if (flags.dryRun) {
    cli.printLine(`${accepted} Nothing was changed (--dry-run).`);
    return EXIT.ok;
  }
  const problems = await share(cli, database, edits, online);
  const names = Object.keys(parsed.value).filter((key) => parsed.value[key] !== null);
  const reloads = await askNodes(cli, online, "reload", { server, file, names });
  const pendingRestart = [...new Set(reloads.flatMap((one) => one.pendingRestart))];
  const restart = `To apply it: quorate database restart ${database.name}`;
  cli.printLine(`${accepted} ${pendingRestart.length > 0 ? restart : "It is in effect."}`);
  problems.push(...reloads.flatMap((one, at) => overrideLines(online[at]!, one)));
  for (const line of problems) cli.printLine(line);
  cli.note({ nodes: online, pendingRestart, problems });
  return problems.length === 0 ? EXIT.ok : EXIT.error;
}

/** A node that has its own version would keep that, and so miss the change. */
async function readEditable(
  client: QuorateClient,
  path: string,
): Promise<{ readonly text: string; readonly shared: ListedFile | null }> {
  const known = await client.listFiles({ withoutNodes: true });
  if (!known.some((one) => one.path === path)) return { text: "", shared: null };
  const [listed] = await client.listFiles({ paths: [path] });
  const edited = problemLines({
    ...listed!,
    nodes: listed!.nodes.filter((one) => one.state === "differs"),
  });
  if (edited.length > 0) refuse([`${path} has been edited by hand`, ...edited]);
  const { file, version } = await client.readFile({ path });
  return { text: Buffer.from(file!.content).toString("latin1"), shared: { ...listed!, version } };
}

/** A database that was set up by hand may not read the file, or may have one of that name. */
async function requireNewFile(
  cli: Cli,
  { name, server }: Database,
  nodes: readonly NodeName[],
): Promise<void> {
  const unfit = `the settings of ${name} must be outside its data, and include the directory conf.d`;
  if (server.configDirectory === null) refuse([unfit]);
  const file = `${server.configDirectory}/${SHARED.settings}`;
  const places = await askNodes(cli, nodes, "place", { server, files: [file] });
  if (places.some(({ includesConfD }) => !includesConfD)) refuse([unfit]);
  const holder = nodes.find((_node, at) => places[at]!.missingFiles.length === 0);
  if (holder !== undefined)
    refuse([`first share the file that exists: \`quorate file push ${file} --node ${holder}\``]);
}

async function editRules(client: QuorateClient, database: Database, rules: string): Promise<Edit> {
  const path = `${requireManaged(database).server.configDirectory}/${SHARED.access}`;
  const { text, shared } = await readEditable(client, path);
  const { fixed } = splitRules(text);
  if (fixed === "") refuse([`${path} is not shared, or has lost the cluster's rules. Restore it`]);
  const own = splitRules(asBytes(rules).replaceAll(/\r\n?/g, "\n")).own.trimEnd();
  if (!/^\s*[^#\s]/m.test(own)) refuse(["the file has no rule, so no application could log in"]);
  return { path, shared, text: `${fixed}${own}\n` };
}

/** Returns a line for each node that lacks a file. */
async function share(
  cli: Cli,
  { server: { owner }, managed }: Database,
  edits: readonly Edit[],
  nodes: readonly NodeName[],
): Promise<string[]> {
  const client = await cli.client();
  for (const { path, text, shared } of edits) {
    const { group = owner, version: expected = 0 } = shared ?? {};
    const content = Buffer.from(text, "latin1");
    const file = { path, content, owner, group, mode: FILE_MODE, makesDirectory: false };
    const onlyWith = managed === null ? "" : markerOfCopy(managed.server);
    await client.shareFile({ file: { ...file, onlyWith }, expected, by: cli.environment.user });
  }
  const files = await client.listFiles({ paths: edits.map(({ path }) => path) });
  return files.flatMap((one) =>
    problemLines({ ...one, nodes: one.nodes.filter(({ node }) => nodes.includes(node)) }),
  );
}

function overrideLines(node: NodeName, { overridden }: Reloaded): readonly string[] {
  return overridden.map(({ name, file }) =>
    file.endsWith("/postgresql.auto.conf")
      ? `But on ${node}, ALTER SYSTEM overrides ${name}. Run ALTER SYSTEM RESET ${name} there`
      : `But on ${node}, ${file} overrides ${name}. Remove it there`,
  );
}

/** The files are edited byte by byte, so that lines in other encodings stay as they are. */
function asBytes(text: string): string {
  return Buffer.from(text).toString("latin1");
}
