/** Finds the pvfs2-server programs that are installed on this machine. */
import { readFile, stat } from "node:fs/promises";
import { resolve } from "node:path";
import type { Cib } from "@quorate/cib";
import type { CliEnvironment } from "@quorate/cli";
import { AGENT_PATH } from "@quorate/ocf";
import { type ServerProgram, clusterParts } from "@quorate/pvfs2";

const DEFAULT_NAME = "pvfs2-server";
const BYTES_MAX = 256 * 1_048_576;

/** A program that is missing or unreadable is null. */
export function readServerPrograms(
  cib: Cib | null,
  { env }: Pick<CliEnvironment, "env">,
): Promise<readonly (ServerProgram | null)[]> {
  const daemons = cib === null ? [] : clusterParts(cib).daemons;
  const names = daemons.map(({ parameters }) => parameters.get("daemon") || DEFAULT_NAME);
  const directories = [...(env["PATH"]?.split(":") ?? []), ...AGENT_PATH.split(":")];
  return Promise.all(
    [...new Set(names.length === 0 ? [DEFAULT_NAME] : names)].map((name) =>
      readFirst(directories.map((directory) => resolve(directory, name))),
    ),
  );
}

async function readFirst(paths: readonly string[]): Promise<ServerProgram | null> {
  for (const path of paths) {
    const found = await stat(path).catch(() => null);
    if (found?.isFile() !== true) continue;
    const bytes = found.size > BYTES_MAX ? null : await readFile(path).catch(() => null);
    return bytes === null ? null : { path, contains: (text) => bytes.includes(text) };
  }
  return null;
}
