/** Reads and shares the configuration of a PVFS2 file system. */
import { type Cli, CommandFailure, EXIT, writeWarnings } from "@quorate/cli";
import type { FileCopy, ListedFile } from "@quorate/client";
import { isQuorateError } from "@quorate/core";
import { printSpread, problemLines } from "../files/file-results.ts";
import { NEW_FILE, readShared } from "../files/read-shared.ts";

export interface SharedConf {
  readonly file: FileCopy;
  readonly version: number;
  readonly text: string;
}

/** Keeps every byte, whatever the encoding of the comments. */
const ENCODING = "latin1";
const MIXED_TEXTS =
  "if servers have started with an old file, restart them all: FUSE clients cannot mount while " +
  "servers have read different files";
const NEW_CONF = { ...NEW_FILE, makesDirectory: true };

/** Returns null if the path is not shared. */
export async function readSharedConf(cli: Cli, path: string): Promise<SharedConf | null> {
  const shared = await readShared(cli, path);
  return shared && { ...shared, text: Buffer.from(shared.file.content).toString(ENCODING) };
}

/** Shares this node's file, with its owner and mode. */
export async function shareLocalConf(cli: Cli, path: string): Promise<SharedConf> {
  await (await cli.client()).pushFile({ path, makesDirectory: true, by: cli.environment.user });
  const copies = (await reportCopies(cli, path)).flatMap(({ nodes }) => nodes);
  if (copies.some(({ kept }) => kept !== "")) writeWarnings(cli, [MIXED_TEXTS]);
  return (await readSharedConf(cli, path))!;
}

/** Fails if the shared version is no longer `previous`. Returns when the nodes have written it. */
export async function shareConf(
  cli: Cli,
  { path, text }: { readonly path: string; readonly text: string },
  previous: SharedConf | null,
): Promise<SharedConf> {
  if (text === previous?.text) return previous;
  const file = { ...(previous?.file ?? NEW_CONF), path, content: Buffer.from(text, ENCODING) };
  const request = { file, expected: previous?.version ?? 0, by: cli.environment.user };
  const { version } = await (await cli.client()).shareFile(request).catch((error: unknown) => {
    if (!isQuorateError(error) || error.code !== "QUORATE_CIB_STALE") throw error;
    const message = `somebody else has shared ${path} meanwhile. Run the command again`;
    throw new CommandFailure(EXIT.error, message);
  });
  await reportCopies(cli, path);
  return { file, version, text };
}

/** Describes the running nodes that lack the shared version. Empty if there are none. */
export async function copyFaults(cli: Cli, path: string): Promise<readonly string[]> {
  const lines = (await (await cli.client()).listFiles({ paths: [path] })).flatMap(problemLines);
  return lines.length === 0 ? [] : [`${path}: ${lines.join("\n")}`];
}

async function reportCopies(cli: Cli, path: string): Promise<readonly ListedFile[]> {
  const files = await (await cli.client()).listFiles({ paths: [path] });
  for (const file of files) printSpread(cli, file);
  return files;
}
