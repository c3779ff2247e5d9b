/** `quorate notify add` and `remove`: change the recipients that all nodes share. */
import { type Cli, CommandFailure, EXIT, addChangeAction, readInputFile } from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import {
  QuorateError,
  SHARED_SINKS_LEVEL,
  SINKS_DOCUMENT,
  type SharedSink,
  isMaskedSink,
  parseSharedSinks,
  retryStale,
  sharedSinksText,
} from "@quorate/core";
import type { Command } from "commander";

const ADD_HELP = `
FILE holds a recipient or a list of them, written as in notifier.sinks, or is
a whole quorate.yaml. The secret files that it names are read here, and their
contents are stored in the cluster. For example:

  name: pager
  kind: webhook
  form: pagerduty
  url: https://events.pagerduty.com/v2/enqueue
  tokenFile: /root/pagerduty.key`;

export function addSharedRecipientCommands(notify: Command, cli: Cli): void {
  const adding = notify
    .command("add <file>")
    .description("add the recipients in a YAML file (- for standard input) to all nodes")
    .option("--replace", "replace cluster-wide recipients of the same name")
    .addHelpText("after", ADD_HELP);
  addChangeAction(cli, adding, add);
  const removing = notify
    .command("remove <recipient...>")
    .description("remove cluster-wide recipients");
  addChangeAction(cli, removing, remove);
}

async function add(cli: Cli, file: string, options: { readonly replace?: true }): Promise<number> {
  // Imported lazily: the YAML parser and the schemas are slow to load
  const { readRecipientFile } = await import("./recipient-file.ts");
  const added = await readRecipientFile(cli, file, await readInputFile(file, cli.environment));
  const names = added.map(nameOf);
  await changeSharedSinks(cli, (present) => {
    const taken = present.map(nameOf).filter((name) => names.includes(name));
    if (taken.length > 0 && options.replace !== true) {
      const message = `${taken.join(", ")}: already exists. Nothing was changed; use --replace`;
      throw new CommandFailure(EXIT.exists, message);
    }
    return [...present.filter((sink) => !names.includes(nameOf(sink))), ...added];
  });
  cli.note({ recipients: names });
  cli.printText(
    `Added ${names.join(", ")} for all nodes. To try it: quorate notify test ${names.join(" ")}`,
  );
  return EXIT.ok;
}

async function remove(cli: Cli, names: readonly string[]): Promise<number> {
  await changeSharedSinks(cli, (present) => {
    const known = present.map(nameOf);
    const unknown = names.filter((name) => !known.includes(name));
    if (unknown.length === 0) return present.filter((sink) => !names.includes(nameOf(sink)));
    const message =
      `there is no cluster-wide recipient ${unknown.join(", ")} (there are: ` +
      `${known.join(", ") || "none"}). Nothing was changed. Remove any other recipient from ` +
      "notifier.sinks in quorate.yaml, on each node";
    throw new CommandFailure(EXIT.notFound, message);
  });
  cli.note({ recipients: names });
  cli.printText(`Removed ${names.join(", ")} from the cluster-wide recipients.`);
  return EXIT.ok;
}

/** Returns the recipients, which are masked unless the caller may see secrets. */
export async function fetchSharedSinks(
  client: QuorateClient,
): Promise<{ readonly version: number; readonly sinks: readonly SharedSink[] }> {
  const { version = 0, text = null } = (await client.getDocument(SINKS_DOCUMENT)) ?? {};
  return { version, sinks: parseSharedSinks(text) ?? [] };
}

export async function changeSharedSinks(
  cli: Cli,
  change: (present: readonly SharedSink[]) => readonly SharedSink[],
): Promise<void> {
  const client = await cli.client();
  // A node of an older version would store the document unchecked, and show its secrets
  if (((await client.status()).featureLevel ?? 0) < SHARED_SINKS_LEVEL) {
    const message =
      "cluster-wide recipients need a newer feature level: upgrade all nodes, then run " +
      "`quorate upgrade finish`";
    throw new CommandFailure(EXIT.unsafe, message);
  }
  await retryStale(async () => {
    const { version: expected, sinks } = await fetchSharedSinks(client);
    if (sinks.some(isMaskedSink))
      throw new QuorateError(
        "QUORATE_FORBIDDEN",
        "only an administrator may change the recipients",
      );
    const text = sharedSinksText(change(sinks));
    await client.putDocument({ name: SINKS_DOCUMENT, expected, text, by: cli.environment.user });
  });
}

export function nameOf({ settings }: SharedSink): string {
  return settings.name;
}
