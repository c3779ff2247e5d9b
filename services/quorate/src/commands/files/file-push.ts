/** `quorate file push`: shares a node's copy of a file, or the content of standard input. */
import { resolve } from "node:path";
import {
  type Cli,
  CommandFailure,
  EXIT,
  addChangeAction,
  inputFailure,
  writeWarnings,
} from "@quorate/cli";
import type { ListedFile } from "@quorate/client";
import { FILE_BYTES_MAX } from "@quorate/policy-engine";
import { type Command, InvalidArgumentError, Option } from "commander";
import { fileJson, printSpread } from "./file-results.ts";
import { NEW_FILE, readShared } from "./read-shared.ts";

interface PushOptions {
  readonly node?: string;
  readonly force?: true;
  readonly mkdir?: true;
  readonly dryRun?: true;
  readonly stdin?: true;
  readonly owner?: string;
  readonly group?: string;
  readonly mode?: number;
}

interface Pushed {
  readonly isChanged: boolean;
  /** The node from which the file was read. */
  readonly node?: string;
}

export function addPushCommand(file: Command, cli: Cli): void {
  const stdin = new Option("--stdin", "take one file's content from standard input instead");
  const pushing = file
    .command("push <path...>")
    .description("write files on all nodes as this node has them")
    .option("--node <name>", "take them from this node")
    .addOption(stdin.conflicts("node"))
    .option("--owner <name>", "with --stdin; default: as shared, else root")
    .option("--group <name>", "likewise")
    .option("--mode <octal>", "with --stdin; default: as shared, else 0644", parseMode)
    .option("--mkdir", "let the nodes create the directory, if only that is missing")
    .option("--force", "even over a shared version that the node has never had, or empty input")
    .option("--dry-run", "say whether the shared files would change, but change nothing");
  addChangeAction(cli, pushing, push);
}

async function push(cli: Cli, given: readonly string[], options: PushOptions): Promise<number> {
  const misuse = await misuseOf(cli, given, options);
  if (misuse !== null) throw new CommandFailure(EXIT.usage, misuse);
  const share = options.stdin ? shareInput : shareCopy;
  const files: Record<string, unknown>[] = [];
  let exit: number = EXIT.ok;
  for (const path of given.map((one) => resolve(cli.environment.cwd, one))) {
    const { isChanged, node } = await share(cli, path, options);
    const [file] = await (await cli.client()).listFiles({ paths: [path] });
    if (options.dryRun && isChanged) {
      cli.printLine(`${path}: would be pushed`);
      writeWarnings(cli, file === undefined ? [] : editWarnings(file, node));
      files.push({ path, changed: true });
    } else if (file !== undefined) {
      exit = printSpread(cli, file, { source: node, isChanged }) || exit;
      files.push({ ...fileJson(file), changed: isChanged });
    }
    cli.note({ files, changed: files.some((one) => one["changed"]) });
  }
  return exit;
}

async function misuseOf(
  cli: Cli,
  paths: readonly string[],
  options: PushOptions,
): Promise<string | null> {
  if (options.stdin) return paths.length === 1 ? null : "--stdin takes only one path";
  const attribute = (["owner", "group", "mode"] as const).find((one) => one in options);
  if (attribute !== undefined)
    return `--${attribute} needs --stdin. Without it, a push takes the ${attribute} of the file`;
  if (options.node !== undefined || (await cli.address()).startsWith("unix:")) return null;
  return "a push reads the file on a node, not on this machine: use --node NAME or --stdin";
}

async function shareCopy(cli: Cli, path: string, options: PushOptions): Promise<Pushed> {
  const { node, force = false, mkdir: makesDirectory = false, dryRun = false } = options;
  const request = { path, force, makesDirectory, dryRun, by: cli.environment.user };
  return (await cli.client()).pushFile({ ...request, ...(node && { node }) });
}

async function shareInput(cli: Cli, path: string, options: PushOptions): Promise<Pushed> {
  const content = await cli.environment.readInputBytes(FILE_BYTES_MAX).catch((error: unknown) => {
    throw inputFailure("standard input", error);
  });
  // A command that fails at the start of a pipe must not empty the file on every node
  if (content.length === 0 && !options.force)
    throw new CommandFailure(
      EXIT.badData,
      "standard input is empty. If that is meant, add --force",
    );
  const shared = await readShared(cli, path);
  const base = shared?.file ?? NEW_FILE;
  const { owner = base.owner, group = base.group, mode = base.mode, dryRun = false } = options;
  const makesDirectory = options.mkdir ?? base.makesDirectory;
  return (await cli.client()).shareFile({
    file: { path, content, owner, group, mode, makesDirectory },
    expected: shared?.version ?? 0,
    mustBeWritable: true,
    dryRun,
    by: cli.environment.user,
  });
}

function editWarnings({ path, nodes }: ListedFile, source: string | undefined): readonly string[] {
  return nodes
    .filter(({ node, state }) => state === "differs" && node !== source)
    .map(({ node }) => `${node} would keep its local change: see \`quorate file diff ${path}\``);
}

function parseMode(text: string): number {
  if (/^[0-7]{3,4}$/.test(text)) return Number.parseInt(text, 8);
  throw new InvalidArgumentError("Expected three or four octal digits, such as 0640.");
}
