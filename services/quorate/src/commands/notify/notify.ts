/** `quorate notify`: manages, tests and silences recipients, and retries failed deliveries. */
import type { DeadLetterStatus, QuorateClient, RecipientStatus } from "@quorate/client";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  type OutputOption,
  addChangeAction,
  addQueryAction,
  endOfSpan,
  withJsonFailure,
  writeWarnings,
} from "@quorate/cli";
import { unknownEventTexts } from "@quorate/notifier";
import { LOCAL_TIMES } from "@quorate/terminal";
import type { Command } from "commander";
import { deadLetterLines, recipientLines } from "../../output/render-recipients.ts";
import { addSharedRecipientCommands } from "./shared-recipients.ts";

export function addNotifyCommands(program: Command, cli: Cli): void {
  const notify = program.command("notify").description("manage event notifications");
  const listing = notify
    .command("list")
    .description("list recipients with their filters and delivery state");
  addQueryAction(cli, listing, list);
  addSharedRecipientCommands(notify, cli);
  const testing = notify
    .command("test [recipient...]")
    .description("send a test event to these recipients (default: all) and report the result");
  addQueryAction(cli, testing, (_, names: string[], { outputAs }: OutputOption) =>
    withJsonFailure(cli, outputAs, () => test(cli, names, outputAs)),
  );
  const letters = notify
    .command("deadletters")
    .description("list events whose delivery failed and was given up");
  addQueryAction(cli, letters, printDeadLetters);
  const again = notify
    .command("retry [id...]")
    .description("retry the delivery of dead letters")
    .option("--recipient <recipient...>", "select the dead letters of these recipients")
    .option("--all", "select all dead letters")
    .option("--drop", "discard them instead of retrying");
  addChangeAction(cli, again, retry);
  addSilenceCommand(notify, cli);
}

async function list(cli: Cli, { outputAs }: OutputOption): Promise<number> {
  const recipients = await (await cli.client()).listRecipients();
  if (outputAs === "json") cli.printJson(recipients);
  else if (recipients.length === 0) cli.printText(NO_RECIPIENTS);
  else {
    const nowMs = cli.environment.wallMs();
    for (const line of recipientLines(recipients, LOCAL_TIMES, nowMs)) cli.printLine(line);
  }
  for (const { name, gets } of recipients)
    writeWarnings(
      cli,
      unknownEventTexts(gets.match).map((text) => `${name}: ${text}`),
    );
  return EXIT.ok;
}

const NO_RECIPIENTS =
  "The notifier has not reported its recipients yet. Wait a few seconds after a DC is elected.";

async function test(cli: Cli, names: readonly string[], outputAs: OutputAs): Promise<number> {
  const client = await cli.client();
  const all = await client.listRecipients();
  if (all.length === 0) throw new CommandFailure(EXIT.notFound, NO_RECIPIENTS);
  const meant = namesOf(all, names);
  if (meant.length === 0) {
    throw new CommandFailure(EXIT.notFound, "there are no recipients: see `quorate notify add`");
  }
  const { user: by } = cli.environment;
  const width = Math.max(...meant.map(({ length }) => length));
  const outcomes = await Promise.all(
    meant.map(async (recipient) => {
      const outcome = await client.testRecipient({ recipient, by });
      const { delivered, elapsedMs, reason } = outcome;
      const what = delivered ? `delivered after ${elapsedMs} ms` : `NOT delivered: ${reason}`;
      if (outputAs === "text") cli.printLine(`${recipient.padEnd(width)}  ${what}`);
      return { recipient, ...outcome };
    }),
  );
  if (outputAs === "json") cli.printJson(outcomes);
  return outcomes.every(({ delivered }) => delivered) ? EXIT.ok : EXIT.error;
}

/**
 * Returns the recipients that `names` select. Each name is either a recipient or a notification
 * sink, which selects all recipients of that sink. If `names` is empty, returns all recipients
 * except the recipient that copies events to NATS JetStream.
 */
function namesOf(all: readonly RecipientStatus[], names: readonly string[]): readonly string[] {
  const unknown = names.filter((name) => !all.some((one) => [one.name, one.sink].includes(name)));
  if (unknown.length > 0) {
    const known = all.map(({ name }) => name).join(", ");
    const message = `there is no recipient ${unknown.join(", ")}. Known recipients: ${known}`;
    throw new CommandFailure(EXIT.notFound, message);
  }
  const isMeant = ({ name, sink, kind }: RecipientStatus): boolean =>
    names.length === 0 ? kind !== "jetstream" : names.includes(name) || names.includes(sink);
  return all.filter(isMeant).map(({ name }) => name);
}

async function printDeadLetters(cli: Cli, { outputAs }: OutputOption): Promise<number> {
  const found = await (await cli.client()).listDeadLetters();
  if (outputAs === "json") cli.printJson(found);
  else if (found.length === 0) cli.printText("There are no dead letters.");
  else {
    for (const line of deadLetterLines(found, LOCAL_TIMES.time)) cli.printLine(line);
    cli.printText("\nTo retry a delivery, run `quorate notify retry ID`.");
  }
  return EXIT.ok;
}

interface RetryOptions {
  readonly recipient?: readonly string[];
  readonly all?: boolean;
  readonly drop?: boolean;
}

async function retry(cli: Cli, ids: readonly string[], options: RetryOptions): Promise<number> {
  const { recipient: recipients = [], all = false, drop: forget = false } = options;
  const ways = [ids.length > 0, recipients.length > 0, all].filter(Boolean).length;
  if (ways !== 1) {
    throw new CommandFailure(
      EXIT.usage,
      "select dead letters by ids, --recipient NAME or --all (only one of these)",
    );
  }
  const client = await cli.client();
  const present = await client.listDeadLetters();
  const taken = selectDeadLetters(present, { ids, recipients });
  if (taken.length === 0) {
    cli.printText("There are no matching dead letters.");
    return EXIT.ok;
  }
  const { user: by } = cli.environment;
  await client.takeDeadLetters({ ids: taken.map(({ id }) => id), forget, by });
  const names = [...new Set(taken.map(({ recipient }) => recipient))].join(", ");
  const what = taken.length === 1 ? "1 event" : `${taken.length} events`;
  cli.printText(forget ? `Discarded ${what} for ${names}.` : `Retrying ${what} for ${names}.`);
  return EXIT.ok;
}

function selectDeadLetters(
  letters: readonly DeadLetterStatus[],
  { ids, recipients }: { readonly ids: readonly string[]; readonly recipients: readonly string[] },
): readonly DeadLetterStatus[] {
  const unknown = ids.filter((id) => !letters.some((letter) => String(letter.id) === id));
  if (unknown.length > 0) {
    const message =
      `there is no dead letter ${unknown.join(", ")}. Nothing was done. See \`quorate ` +
      `notify deadletters\``;
    throw new CommandFailure(EXIT.notFound, message);
  }
  if (ids.length > 0) return letters.filter(({ id }) => ids.includes(String(id)));
  if (recipients.length === 0) return letters;
  const isOf = (letter: DeadLetterStatus): boolean =>
    recipients.some((name) => letter.recipient === name || letter.recipient.startsWith(`${name}/`));
  return letters.filter(isOf);
}

interface SilenceOptions {
  readonly for?: string;
  readonly type?: readonly string[];
  readonly node?: readonly string[];
  readonly resource?: readonly string[];
  readonly reason?: string;
  readonly all?: boolean;
  readonly end?: boolean;
}

function addSilenceCommand(notify: Command, cli: Cli): void {
  const command = notify
    .command("silence [recipient...]")
    .description("pause notifications for these recipients; they get a summary afterwards")
    .option("--for <duration>", "how long: 30min, 2h, 1d")
    .option("--reason <text>", "reason to show to other administrators")
    .option("--type <types...>", "only these event types: resource.failed, 'fencing.*'")
    .option("--node <node...>", "only events about these nodes")
    .option("--resource <resource...>", "only events about these resources or groups")
    .option("--all", "all recipients")
    .option("--end", "end the silence now");
  addChangeAction(cli, command, async (on, names: readonly string[], options: SilenceOptions) => {
    if (names.length > 0 === (options.all === true)) {
      throw new CommandFailure(EXIT.usage, "give either recipient names or --all");
    }
    const client = await on.client();
    return options.end === true
      ? endSilences(on, client, names)
      : silence(on, client, { ...options, names });
  });
}

async function endSilences(
  cli: Cli,
  client: QuorateClient,
  recipients: readonly string[],
): Promise<number> {
  await client.endSilences({ recipients, by: cli.environment.user });
  const who = recipients.length === 0 ? "all recipients" : recipients.join(", ");
  cli.printText(`Resumed notifications for ${who}.`);
  return EXIT.ok;
}

async function silence(
  cli: Cli,
  client: QuorateClient,
  options: SilenceOptions & { readonly names: readonly string[] },
): Promise<number> {
  const {
    for: span,
    reason,
    type: match = [],
    node: nodes = [],
    resource: resources = [],
  } = options;
  if (span === undefined || reason === undefined) {
    throw new CommandFailure(
      EXIT.usage,
      "a silence needs a duration and a reason: add --for 2h --reason TEXT",
    );
  }
  const nowMs = cli.environment.wallMs();
  const endMs = endOfSpan(span, nowMs);
  if (endMs === null) {
    const message = `--for ${span}: expected a duration such as 30min, 2h, 1d or PT8H`;
    throw new CommandFailure(EXIT.usage, message);
  }
  // The `--all` option omits the recipient that copies events to NATS JetStream, because that
  // stream is read by programs and not by people
  const people = async (): Promise<readonly string[]> => {
    const all = await client.listRecipients();
    return [
      ...new Set(
        all
          .filter(({ kind }) => !["jetstream", "heartbeat"].includes(kind))
          .map(({ sink }) => sink),
      ),
    ];
  };
  const recipients = options.all === true ? await people() : options.names;
  const events = { match, severityMin: "info", nodes, resources } as const;
  const request = { recipients, forMs: endMs - nowMs, events, reason };
  const untilMs = await client.silenceRecipients({ ...request, by: cli.environment.user });
  cli.note({ recipients, until: new Date(untilMs).toISOString() });
  const end = options.all === true ? "--all" : recipients.join(" ");
  const until = LOCAL_TIMES.moment(untilMs, nowMs);
  cli.printText(
    `${recipients.join(", ")}: silenced until ${until}. To end it early: quorate notify ` +
      `silence --end ${end}`,
  );
  return EXIT.ok;
}
