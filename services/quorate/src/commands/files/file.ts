/** `quorate file`: manages the files that all nodes share. */
import { resolve } from "node:path";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputOption,
  addChangeAction,
  addQueryAction,
} from "@quorate/cli";
import type { ListedFile } from "@quorate/client";
import type { Command } from "commander";
import { alignColumns } from "../../output/align-columns.ts";
import { diffFiles } from "./file-diff.ts";
import { addPushCommand } from "./file-push.ts";
import { fileJson, modeText, printSpread, problemLines } from "./file-results.ts";

interface NodeOption {
  readonly node?: string;
}

export function addFileCommands(program: Command, cli: Cli): void {
  const file = program.command("file").description("share configuration files between the nodes");
  addPushCommand(file, cli);
  const listing = file
    .command("list [path...]")
    .description("list the shared files, and the nodes that lack them");
  addQueryAction(cli, listing, list);
  const comparing = file
    .command("diff [path...]")
    .description("show how the nodes' copies differ from the shared files; exits 1 if any does")
    .option("--node <name>", "only on this node");
  addQueryAction(cli, comparing, (on, paths: string[], options: NodeOption & OutputOption) =>
    diffFiles(on, { ...options, paths: absolute(on, paths) }),
  );
  const restoring = file
    .command("restore <path>")
    .description("replace changed copies with the shared file, and keep the old ones")
    .option("--node <name>", "only on this node");
  addChangeAction(cli, restoring, restore);
  const forgetting = file
    .command("forget <path>")
    .description("stop sharing a file; every node keeps its copy");
  addChangeAction(cli, forgetting, forget);
}

async function list(cli: Cli, given: readonly string[], options: OutputOption): Promise<number> {
  const paths = absolute(cli, given);
  const files = await (await cli.client()).listFiles({ paths });
  const missing = paths.find((path) => !files.some((file) => file.path === path));
  if (missing !== undefined) throw new CommandFailure(EXIT.notFound, `${missing} is not shared`);
  if (options.outputAs === "json") cli.printJson(files.map(fileJson));
  else if (files.length === 0)
    cli.printText("There are no shared files. Add one with `quorate file push PATH`.");
  else for (const line of listLines(files)) cli.printLine(line);
  return EXIT.ok;
}

function listLines(files: readonly ListedFile[]): readonly string[] {
  const rows = files.map(({ path, owner, group, mode, nodes }) => {
    const others = nodes.flatMap(({ node, state }) =>
      state === "current" ? [] : `${node} ${state}`,
    );
    return [path, `${owner}:${group}`, modeText(mode), others.join(", ") || "all current"];
  });
  const problems = files.flatMap((file) => {
    const lines = problemLines(file).map((line) => `  ${line}`);
    return lines.length === 0 ? [] : ["", `${file.path}:`, ...lines];
  });
  return [...alignColumns([["PATH", "OWNER", "MODE", "NODES"], ...rows]), ...problems];
}

async function restore(cli: Cli, given: string, { node }: NodeOption): Promise<number> {
  const path = resolve(cli.environment.cwd, given);
  const client = await cli.client();
  await client.restoreFile({ path, by: cli.environment.user, ...(node && { node }) });
  const files = (await client.listFiles({ paths: [path] })).map((file) => ({
    ...file,
    nodes: file.nodes.filter((one) => node === undefined || one.node === node),
  }));
  cli.note({ files: files.map(fileJson) });
  return files[0] === undefined ? EXIT.notFound : printSpread(cli, files[0]);
}

async function forget(cli: Cli, given: string): Promise<number> {
  const path = resolve(cli.environment.cwd, given);
  await (await cli.client()).forgetFile({ path, by: cli.environment.user });
  cli.printLine(`${path} is no longer shared. Every node keeps its copy.`);
  cli.note({ path });
  return EXIT.ok;
}

function absolute({ environment }: Cli, paths: readonly string[]): readonly string[] {
  return paths.map((path) => resolve(environment.cwd, path));
}
