/** Packs text files into a .tar.gz archive that only its owner can read. */
import { mkdir, mkdtemp, open, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CommandFailure, EXIT } from "@quorate/cli";
import type { ReportFile } from "./collect.ts";
import { runSystemProgram } from "../run-system-program.ts";

const TAR_MS = 120_000;

export interface ArchiveOptions {
  /** The archive's absolute path, which must not exist yet. */
  readonly path: string;
  /** The name of the top-level directory inside the archive. */
  readonly directory: string;
  readonly files: readonly ReportFile[];
}

/**
 * Writes the archive.
 * @throws CommandFailure, in which case no partial archive remains.
 */
export async function writeArchive({ path, directory, files }: ArchiveOptions): Promise<void> {
  const place = await open(path, "wx", 0o600).catch((error: NodeJS.ErrnoException) => {
    const { code } = error;
    if (code === "EEXIST") throw new CommandFailure(EXIT.exists, `${path} already exists`);
    throw new CommandFailure(EXIT.cannotCreate, `${path} cannot be written: ${code}`);
  });
  await place.close();
  let work = "";
  try {
    work = await mkdtemp(join(tmpdir(), "quorate-report-"));
    await mkdir(join(work, directory));
    for (const { name, text } of files) await writeFile(join(work, directory, name), text);
    const args = ["-czf", path, "--owner=0", "--group=0", "-C", work, directory];
    const { code, stderr, spawnError } = await runSystemProgram("tar", args, TAR_MS);
    if (code !== 0) throw new Error(spawnError ?? stderr.trim());
  } catch (error) {
    await rm(path, { force: true });
    const why = error instanceof Error ? error.message : String(error);
    throw new CommandFailure(EXIT.cannotCreate, `${path} cannot be written: ${why}`);
  } finally {
    if (work !== "") await rm(work, { recursive: true, force: true });
  }
}
