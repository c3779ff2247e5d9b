/** The subcommands of `quorate database` that work on the copies of a database. */
import { type Cli, addChangeAction } from "@quorate/cli";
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
} from "@quorate/database";
import type { Command } from "commander";
import { askNode, askNodes } from "./ask-nodes.ts";
import {
  type Found,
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
  addChangeAction(cli, restartCommand.argument("[node]", "restart only this copy"), restart);
  const addCommand = add("add-node", "give a new or replaced node a copy");
  addChangeAction(cli, withDisk(addCommand.argument("<node>", "the node")), addNode);
  const removeCommand = add("remove-node", "stop using the copy of a node, and leave its files");
  addChangeAction(cli, removeCommand.argument("<node>", "the node"), removeNode);
  const recopyCommand = add("recopy", "replace a standby's data by a copy, and keep the old data");
  addChangeAction(cli, withDisk(recopyCommand.argument("<node>", "the standby's node")), recopy);
  const restoreCommand = add("restore", "make a restored backup the database")
    .requiredOption("--from <node>", "the node that has the restored backup")
    .addHelpText("after", RESTORE_HELP);
  addChangeAction(cli, withDisk(restoreCommand), restore);
}

async function restart(
  cli: Cli,
  name: string,
  only: string | undefined,
  flags: WorkFlags,
): Promise<number> {
  const found = await readIdle(cli, name);
  const node = only === undefined ? null : knownNode(only, memberNames(found.status));
  return startWork(cli, planRestart(found, node), flags);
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
  return startWork(cli, planRemoveNode(found, managed, knownNode(typed, managed.nodes)), flags);
}

async function recopy(cli: Cli, name: string, typed: string, flags: DiskFlags): Promise<number> {
  const found = await readIdle(cli, name);
  const { server, name: primitive } = found.database;
  const node = nodeInService(found, typed);
  const [place, copies] = await Promise.all([
    askNode(cli, node, "place", { server, files: [] }),
    (await cli.client()).replication(),
  ]);
  const current = copies
    .filter((one) => one.primitive === primitive && one.state === "current")
    .map((one) => one.node)
    .filter((one) => one !== primaryOf(found));
  const plan = planRecopy(found, { node, place, current, isNewDisk: flags.newDisk === true });
  return startOnDisk(cli, plan, { found, node, flags });
}

async function restore(
  cli: Cli,
  name: string,
  flags: DiskFlags & { readonly from: string },
): Promise<number> {
  const found = await readIdle(cli, name);
  const node = nodeInService(found, flags.from);
  const place = await askNode(cli, node, "place", { server: found.database.server, files: [] });
  const plan = planRestore(found, { node, place, isNewDisk: flags.newDisk === true });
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

async function readIdle(cli: Cli, name: string): Promise<Found> {
  await requireNoRun(cli);
  const found = await readSituation(cli, name);
  return found.holds.length === 0 ? found : refuse(found.holds);
}

function nodeInService({ status }: Found, typed: string): NodeName {
  const name = knownNode(typed, memberNames(status));
  const { online, standby, maintenance, state } = status.nodes.find((one) => one.name === name)!;
  return online && !standby && !maintenance
    ? name
    : refuse([`${name} is ${state}, not in service`]);
}
