/** `quorate file diff`: the only command that shows the content of a shared file. */
import { isUtf8 } from "node:buffer";
import { type Cli, CommandFailure, EXIT, type OutputAs, writeWarnings } from "@quorate/cli";
import type { FileCopy, QuorateClient } from "@quorate/client";
import { visibleLine } from "@quorate/terminal";
import { FILE_HEADERS_ONLY, createTwoFilesPatch } from "diff";
import { modeText } from "./file-results.ts";

export interface DiffRequest {
  /** Empty for all files. */
  readonly paths: readonly string[];
  readonly node?: string | undefined;
  readonly outputAs: OutputAs;
}

interface Difference {
  readonly path: string;
  readonly node: string;
  readonly lines: readonly string[];
}

const DIFF_TIMEOUT_MS = 5_000;

/** As with diff(1), the exit code is 1 if a copy differs. It is also 1 if one cannot be compared. */
export async function diffFiles(cli: Cli, { paths, node, outputAs }: DiffRequest): Promise<number> {
  const client = await cli.client();
  const files = await client.listFiles({ paths });
  const missing = paths.find((path) => !files.some((file) => file.path === path));
  if (missing !== undefined)
    throw new CommandFailure(EXIT.notFound, `${missing} is not shared: see \`quorate file list\``);
  const differences: Difference[] = [];
  const unchecked: string[] = [];
  for (const { path, nodes } of files) {
    const shared = (await client.readFile({ path })).file!;
    if (node !== undefined) differences.push(...(await compare(client, shared, node)));
    for (const { node: name, state, detail } of node === undefined ? nodes : []) {
      if (state === "differs") differences.push(...(await compare(client, shared, name)));
      else if (state !== "current" && state !== "unused")
        unchecked.push(`${path} was not compared on ${name}: ${detail || "it does not answer"}`);
    }
  }
  writeWarnings(cli, unchecked);
  if (outputAs === "json") cli.printJson(differences);
  // A daemon's account may have written the file, so it must not control the terminal
  else for (const line of differences.flatMap(({ lines }) => lines)) cli.print(escaped(line));
  return differences.length + unchecked.length === 0 ? EXIT.ok : EXIT.error;
}

async function compare(
  client: QuorateClient,
  shared: FileCopy,
  node: string,
): Promise<readonly Difference[]> {
  const { path } = shared;
  const { file: local } = await client.readFile({ path, node });
  const lines =
    local === null
      ? [`${path} does not exist on ${node}`]
      : [...attributeLines(shared, local, node), ...contentLines(shared, local, node)];
  return lines.length === 0 ? [] : [{ path, node, lines }];
}

function attributeLines(shared: FileCopy, local: FileCopy, node: string): readonly string[] {
  const [wanted, found] = [shared, local].map(
    ({ owner, group, mode }) => `${owner}:${group} ${modeText(mode)}`,
  );
  return wanted === found ? [] : [`${shared.path} is ${found} on ${node}, but shared as ${wanted}`];
}

function contentLines(shared: FileCopy, local: FileCopy, node: string): readonly string[] {
  const { path } = shared;
  const [before, after] = [Buffer.from(shared.content), Buffer.from(local.content)];
  if (before.equals(after)) return [];
  const isText = [before, after].every((bytes) => isUtf8(bytes) && !bytes.includes(0));
  const options = { context: 3, timeout: DIFF_TIMEOUT_MS, headerOptions: FILE_HEADERS_ONLY };
  const patch = isText
    ? createTwoFilesPatch(path, path, String(before), String(after), "shared", node, options)
    : undefined;
  if (patch !== undefined) return patch.replace(/\n$/, "").split("\n");
  return [`${path} differs on ${node}: ${isText ? "too many changes to show" : "not UTF-8 text"}`];
}

function escaped(line: string): string {
  return line.split("\t").map(visibleLine).join("\t");
}
