/** Finds the file system whose id and handle ranges `quorate pvfs2 generate` must keep. */
import { type Cli, CommandFailure, EXIT, readInputFile } from "@quorate/cli";
import {
  PVFS2_CONF_TEXT,
  type FileSystemDescription,
  type ConfFile,
  type FileSystemLayout,
  droppedOptions,
  keptLayout,
} from "@quorate/pvfs2";
import { visibleLine } from "@quorate/terminal";

/**
 * Reads the given configuration, or else the one at `path`. Returns null if none is installed.
 * @throws CommandFailure
 */
export async function readExisting(
  cli: Cli,
  path: string,
  given?: string,
): Promise<ConfFile | null> {
  if (given === undefined && !(await isInstalled(cli, path))) return null;
  const name = given ?? path;
  return { name, text: await readInputFile(name, cli.environment, PVFS2_CONF_TEXT) };
}

/** A file that cannot be read still counts as installed. */
function isInstalled({ environment }: Cli, path: string): Promise<boolean> {
  return environment.readFile(path).then(
    () => true,
    (error: NodeJS.ErrnoException) => error.code !== "ENOENT",
  );
}

/** @throws CommandFailure if the description does not fit the existing file system. */
export function keepLayout(
  cli: Cli,
  description: FileSystemDescription,
  existing: ConfFile,
): FileSystemLayout {
  const kept = keptLayout(description, existing);
  if (kept.ok) return kept.value;
  for (const problem of kept.error) {
    cli.environment.writeError(`${visibleLine(`${existing.name}: ${problem}`)}\n`);
  }
  throw new CommandFailure(
    EXIT.badData,
    "the description does not fit the existing file system: nothing was written. " +
      "Correct it, or add --new to generate an unrelated, empty file system",
  );
}

/** Prints only the names of the options, because a value may be a secret key. */
export function warnOfDroppedOptions(cli: Cli, existing: ConfFile, generated: string): void {
  for (const { line, name } of droppedOptions({ existing: existing.text, generated })) {
    const text = `${existing.name}:${line}: warning: the new file changes or omits ${name}`;
    cli.environment.writeError(`${visibleLine(text)}\n`);
  }
}
