/** The subcommands of `quorate database` that work on the copies of a database. */
import { type Cli, EXIT, addChangeAction } from "@quorate/cli";
import type { NodeName } from "@quorate/core";
import {
  type Plan,
  SPARE_BYTES,
  filesToProvide,
  planAddNode,
  planRecopy,
  planRemoveNode,
  planRestart,
  planRestore,
  primaryOf,
  recordedNodes,
} from "@quorate/database";
import type { Command } from "commander";
import { askNode, askNodes } from "./ask-nodes.ts";
import {
  type Found,
  isInService,
  knownNode,
  memberNames,
  readSituation,
  requireManaged,
} from "./read-situation.ts";
import { type WorkFlags, refuse, requireNoRun, startWork, withWorkFlags } from "./start-work.ts";

interface DiskFlags extends WorkFlags {
  readonly newDisk?: true;
}

const RESTORE_HELP = `
First stop the database, and restore a backup into its data directory on one
node, with a recovery.signal. This command recovers it up to its target, makes
it the primary, and copies it to the other nodes, which keep their old data.`;

export function addDatabaseUpkeep(parent: Command, cli: Cli): void {
  const add = (name: string, description: string): Command =>
    withWorkFlags(parent.command(name).description(description).argument("<name>", "the database"));
  const withDisk = (command: Command): Command =>
    command.option("--new-disk", "confirm that the node's data now belongs on another disk");
  const restartCommand = add("restart", "restart the standbys, and then switch over once");
  addChangeAction(cli, restartCommand.argument("[nodes...]", "restart only these copies"), restart);
  const addCommand = add("add-node", "give a new or replaced node a copy");
  addChangeAction(cli, withDisk(addCommand.argument("<node>", "the node")), addNode);
  const removeCommand = add("remove-node", "stop using the copy of a node, and leave its files");
  addChangeAction(cli, removeCommand.argument("<node>", "the node"), removeNode);
  const recopyCommand = add("recopy", "replace a standby's data by a copy, and keep the old data");
  addChangeAction(cli, withDisk(recopyCommand.argument("<node>", "the standby's node")), recopy);
  const restoreCommand = add("restore", "make a restored backup the database")
    .requiredOption("--from <node>", "the node that has the restored backup")
    .option("--force", "restore although the archive lacks some WAL")
    .addHelpText("after", RESTORE_HELP);
  addChangeAction(cli, withDisk(restoreCommand), restore);
}

async function restart(
  cli: Cli,
  name: string,
  typed: readonly string[],
  flags: WorkFlags,
): Promise<number> {
  const found = await readIdle(cli, name);
  const only = typed.map((node) => knownNode(node, memberNames(found.status)));
  const exit = await startWork(cli, planRestart(found, only), flags);
  if (exit !== EXIT.ok || only.length > 0 || flags.dryRun || flags.detach) return exit;
  // A standby can lower a limit, such as max_connections, only after a primary has done so
  const databases = await (await cli.client()).databases();
  const late = (databases.find((one) => one.name === found.database.name)?.copies ?? [])
    .filter(({ role, pendingRestart }) => role === "standby" && pendingRestart.length > 0)
    .map(({ node }) => node);
  if (late.length === 0) return exit;
  cli.printLine("The standbys restart once more, to take the primary's lower limits.");
  return startWork(cli, planRestart(await readIdle(cli, name), late), flags);
}

async function addNode(cli: Cli, name: string, typed: string, flags: DiskFlags): Promise<number> {
  const found = await readIdle(cli, name);
  const managed = requireManaged(found.database);
  const { server } = managed;
  const node = nodeInService(found, typed);
  const source = primaryOf(found) ?? refuse([`${name} has no primary: see \`quorate health\``]);
  const nodes = [node, source];
  const [survey, machines] = await Promise.all([
    askNode(cli, source, "source", { server }),
    askNodes(cli, nodes, "machine", { probed: [] }),
  ]);
  const files = filesToProvide(server, survey);
  const places = await askNodes(cli, nodes, "place", { server, files });
  const [target, primary] = nodes.map((one, at) => ({
    node: one,
    machine: machines[at]!,
    place: places[at]!,
  }));
  const plan = planAddNode(found, managed, {
    target: target!,
    primary: primary!,
    locales: survey.locales,
    bytes: survey.bytes + SPARE_BYTES,
    isNewDisk: flags.newDisk === true,
  });
  return startWork(cli, plan, flags);
}

async function removeNode(
  cli: Cli,
  name: string,
  typed: string,
  flags: WorkFlags,
): Promise<number> {
  const found = await readIdle(cli, name);
  const managed = requireManaged(found.database);
  const named = new Set([...managed.nodes, ...recordedNodes(found.database.record)]);
  const request = { node: knownNode(typed, [...named]), current: await readCurrent(cli, found) };
  return startWork(cli, planRemoveNode(found, managed, request), flags);
}

async function recopy(cli: Cli, name: string, typed: string, flags: DiskFlags): Promise<number> {
  const found = await readIdle(cli, name);
  const { server } = found.database;
  const node = nodeInService(found, typed);
  const [place, current] = await Promise.all([
    askNode(cli, node, "place", { server, files: [] }),
    readCurrent(cli, found),
  ]);
  const plan = planRecopy(found, { node, place, current, isNewDisk: flags.newDisk === true });
  return startOnDisk(cli, plan, { found, node, flags });
}

async function restore(
  cli: Cli,
  name: string,
  flags: DiskFlags & { readonly from: string; readonly force?: true },
): Promise<number> {
  const found = await readIdle(cli, name);
  const node = nodeInService(found, flags.from);
  const holders = found.status.nodes.filter((one) => found.nodes.includes(one.name));
  const asked = [...new Set([node, ...holders.filter(isInService).map((one) => one.name)])];
  const places = await askNodes(cli, asked, "place", { server: found.database.server, files: [] });
  const others = holders
    .filter((one) => one.name !== node)
    .map((one) => ({ node: one.name, place: places[asked.indexOf(one.name)] ?? null }));
  const isNewDisk = flags.newDisk === true;
  const unarchivedOn = holders
    .filter(({ attributes }) => !flags.force && attributes[`${found.database.name}-archive`])
    .map((one) => one.name);
  const plan = planRestore(found, { node, place: places[0]!, isNewDisk, others, unarchivedOn });
  return startOnDisk(cli, plan, { found, node, flags });
}

async function startOnDisk(
  cli: Cli,
  plan: Plan,
  { found, node, flags }: { found: Found; node: NodeName; flags: DiskFlags },
): Promise<number> {
  const { managed } = found.database;
  if (flags.newDisk && managed !== null && plan.kind === "work" && !flags.dryRun)
    await askNode(cli, node, "acceptDisk", { server: managed.server });
  return startWork(cli, plan, flags);
}

/** Returns the standbys that are current. */
async function readCurrent(cli: Cli, found: Found): Promise<readonly NodeName[]> {
  return (await (await cli.client()).replication())
    .filter((one) => one.primitive === found.database.name && one.state === "current")
    .map((one) => one.node)
    .filter((one) => one !== primaryOf(found));
}

async function readIdle(cli: Cli, name: string): Promise<Found> {
  await requireNoRun(cli);
  const found = await readSituation(cli, name);
  return found.holds.length === 0 ? found : refuse(found.holds);
}

function nodeInService({ status }: Found, typed: string): NodeName {
  const name = knownNode(typed, memberNames(status));
  const node = status.nodes.find((one) => one.name === name)!;
  return isInService(node) ? name : refuse([`${name} is ${node.state}, not in service`]);
}
