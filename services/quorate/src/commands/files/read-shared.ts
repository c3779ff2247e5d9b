/** Reads the version of a shared file that a new content replaces. */
import type { Cli } from "@quorate/cli";
import type { FileCopy } from "@quorate/client";
import { isQuorateError } from "@quorate/core";

export const NEW_FILE: Omit<FileCopy, "path" | "content"> = {
  owner: "root",
  group: "root",
  mode: 0o644,
  makesDirectory: false,
};

/** Returns null if the path is not shared. */
export async function readShared(
  cli: Cli,
  path: string,
): Promise<{ readonly file: FileCopy; readonly version: number } | null> {
  try {
    const { file, version } = await (await cli.client()).readFile({ path });
    return file && { file, version };
  } catch (error) {
    if (isQuorateError(error) && error.code === "QUORATE_NOT_FOUND") return null;
    throw error;
  }
}
