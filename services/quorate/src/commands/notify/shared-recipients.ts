/** `quorate notify add` and `remove`: change the recipients that all nodes share. */
import {
  type Cli,
  CommandFailure,
  EXIT,
  addChangeAction,
  readInputFile,
  writeWarnings,
} from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import {
  QuorateError,
  SINKS_DOCUMENT,
  type SharedSink,
  isMaskedSink,
  parseSharedSinks,
  retryStale,
  sharedSinksText,
} from "@quorate/core";
import { unknownEventTexts } from "@quorate/notifier";
import type { Command } from "commander";
import { CHAT_FILTER, chatFilterAdvice } from "./chat-filter.ts";

const ADD_HELP = `
FILE holds a recipient or a list of them, written as in notifier.sinks, or is
a whole quorate.yaml. The secret files that it names are read here, and their
contents are stored in the cluster. For example:

  name: pager
  kind: webhook
  form: pagerduty
  url: https://events.pagerduty.com/v2/enqueue
  tokenFile: /root/pagerduty.key

A recipient without a filter gets every event. For a chat or for mail, add:

  ${CHAT_FILTER}`;

export function addSharedRecipientCommands(notify: Command, cli: Cli): void {
  const adding = notify
    .command("add <file>")
    .description("add the recipients in a YAML file (- for standard input) to all nodes")
    .option("--replace", "replace cluster-wide recipients of the same name")
    .option("--force", "accept an event type that resembles the cluster's, as one of your own")
    .addHelpText("after", ADD_HELP);
  addChangeAction(cli, adding, add);
  const removing = notify
    .command("remove <recipient...>")
    .description("remove cluster-wide recipients");
  addChangeAction(cli, removing, remove);
}

interface AddOptions {
  readonly replace?: true;
  readonly force?: true;
}

async function add(cli: Cli, file: string, options: AddOptions): Promise<number> {
  // Imported lazily: the YAML parser and the schemas are slow to load
  const { readRecipientFile } = await import("./recipient-file.ts");
  const { YAML_TEXT } = await import("@quorate/runtime");
  const text = await readInputFile(file, cli.environment, YAML_TEXT);
  const added = await readRecipientFile(cli, file, text);
  const names = added.map(nameOf);
  const unknown = added.flatMap(unknownEventsOf);
  await changeSharedSinks(cli, (present) => {
    const taken = present.map(nameOf).filter((name) => names.includes(name));
    if (taken.length > 0 && options.replace !== true) {
      const message = `${taken.join(", ")}: already exists. Nothing was changed; use --replace`;
      throw new CommandFailure(EXIT.exists, message);
    }
    const known = present.flatMap(unknownEventsOf);
    const mistakes = unknown.filter((text) => !known.includes(text));
    if (mistakes.length > 0 && options.force !== true) {
      const advice =
        "Nothing was changed. For a type that you raise with `quorate alarm`, use --force";
      throw new CommandFailure(EXIT.badData, [...mistakes, advice].join("\n"));
    }
    return [...present.filter((sink) => !names.includes(nameOf(sink))), ...added];
  });
  writeWarnings(cli, unknown);
  cli.note({ recipients: names });
  cli.printText(
    `Added ${names.join(", ")} for all nodes. To try it: quorate notify test ${names.join(" ")}`,
  );
  for (const line of added.flatMap(chatFilterAdvice)) cli.printText(line);
  return EXIT.ok;
}

/** A sink has a filter, and each of its recipients may have one. */
function unknownEventsOf(sink: SharedSink): readonly string[] {
  const patternsIn = (value: unknown): readonly string[] => {
    if (typeof value !== "object" || value === null) return [];
    return Object.entries(value).flatMap(([key, inner]) =>
      key === "match" && Array.isArray(inner) ? inner.map(String) : patternsIn(inner),
    );
  };
  return unknownEventTexts(patternsIn(sink.settings)).map((text) => `${nameOf(sink)}: ${text}`);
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
