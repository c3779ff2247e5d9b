/** Reads a CIB from a file, upgrading an old schema if needed. */
import { type Cib, documentTimeMs, parseCib } from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import type { Cli } from "../cli.ts";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";
import { readInputFile } from "../environment/input-file.ts";
import { countText, issueLine } from "@quorate/terminal";

export interface CibFile {
  readonly cib: Cib;
  /**
   * The document's `execution-date`, as found in Pacemaker's pe-input-* files, or null if it has
   * none.
   */
  readonly atMs: number | null;
}

/**
 * Reads and validates a CIB file. Upgrade notes go to standard error so that they do not mix with
 * the command's output.
 * @throws QuorateError QUORATE_CIB_INVALID
 */
export async function readCibFile(cli: Cli, file: string): Promise<CibFile> {
  const text = await readInputFile(file, cli.environment);
  if (text.startsWith("BZh"))
    throw new CommandFailure(
      EXIT.badData,
      `${file} is compressed. Give its contents on standard input: bzcat FILE | quorate ... -x -`,
    );
  const loaded = parseCib(text);
  const issues = loaded.ok ? loaded.value.issues : loaded.error.issues;
  const name = file === "-" ? "standard input" : file;
  for (const issue of issues) cli.environment.writeError(`${issueLine(name, issue)}\n`);
  if (!loaded.ok)
    throw new QuorateError(
      "QUORATE_CIB_INVALID",
      `${name} is not a valid CIB (${countText(issues)})`,
    );
  const { cib } = loaded.value;
  return { cib, atMs: documentTimeMs(cib) };
}

/**
 * Prints the time for which the scheduler evaluates rules and failure timeouts, because the
 * scheduler's result depends on that time.
 */
export function printEvaluationTime(cli: Cli, atMs: number): void {
  cli.environment.writeError(
    `quorate: evaluated as of ${new Date(atMs).toISOString().slice(0, 19).replace("T", " ")} UTC, the time recorded in the file\n`,
  );
}
