/** Reads the input of `quorate notify add`, with the secret files that it names. */
import { type Cli, CommandFailure, EXIT, readInputFile, writeWarnings } from "@quorate/cli";
import { PLAIN_TEXT, type SharedSink, zoneAbbreviationWarning } from "@quorate/core";
import { parseRecipientFile } from "@quorate/runtime";
import { secretFilesOf } from "@quorate/setup";

export async function readRecipientFile(
  cli: Cli,
  file: string,
  text: string,
): Promise<readonly SharedSink[]> {
  const name = file === "-" ? "standard input" : file;
  const { sinks, errors, skipped } = parseRecipientFile(name, text);
  if (errors.length > 0)
    throw new CommandFailure(EXIT.badData, [...errors, "Nothing was changed."].join("\n"));
  for (const line of skipped) cli.printText(`Skipped: ${line}`);
  if (sinks.length === 0)
    throw new CommandFailure(
      EXIT.badData,
      `${name} has no recipient to add. See notify add --help`,
    );
  const shared: SharedSink[] = [];
  for (const config of sinks) {
    const warning = "quiet" in config ? zoneAbbreviationWarning(config.quiet?.timeZone) : null;
    if (warning !== null) writeWarnings(cli, [`${config.name}: quiet.timeZone: ${warning}`]);
    const secrets: Record<string, string> = {};
    for (const path of secretFilesOf(config))
      secrets[path] = (await readInputFile(path, cli.environment, PLAIN_TEXT)).replace(
        /\r?\n$/,
        "",
      );
    shared.push({ settings: { ...config }, secrets });
  }
  return shared;
}
