/** `quorate events` and `quorate alarm`: what happened, and telling the cluster about something. */
import { type Cli, EXIT, type OutputAs, addToldChange, withOutputAs } from "@quorate/cli";
import { localTimeText, visibleLine } from "@quorate/terminal";
import {
  EVENT_SEVERITIES,
  type ClusterEvent,
  type EventSeverity,
  QuorateError,
  eventPlace,
  flawOfAlarmType,
} from "@quorate/core";
import type { EventPosition, QuorateClient } from "@quorate/client";
import { type Command, InvalidArgumentError, Option } from "commander";
import { isWanted, readSince } from "./event-filter.ts";

const TYPE_HELP =
  "FAMILY.WHAT-HAPPENED, for example storage.disk-full; " +
  "not one that the cluster itself uses, such as fencing.succeeded";

export function addEventCommands(program: Command, cli: Cli): void {
  withOutputAs(
    program
      .command("events")
      .description("events of the cluster, oldest first (JSON: one CloudEvent per line)"),
  )
    .option("-f, --follow", "stay and print new ones until Ctrl-C")
    .addOption(
      new Option("--from <id>", "only those after the event with this id").argParser(parsePosition),
    )
    .addOption(
      new Option(
        "--since <time>",
        'only those since then: 2h, 14:05, "2026-12-21 14:05"',
      ).argParser(parseSince),
    )
    .option("--type <types...>", "only of these types: node.lost, 'fencing.*'")
    .option("--node <node>", "only those about this node")
    .action(cli.action((options: EventOptions) => printEvents(cli, options)));
  const alarm = program
    .command("alarm")
    .description(
      "put an event of your own on the bus: it is logged, mailed and delivered like the cluster's",
    )
    .requiredOption("--message <text>", "one sentence for people")
    .addOption(new Option("--type <type>", TYPE_HELP).default("resource.alarm"))
    .addOption(
      new Option("--severity <severity>", "how bad it is")
        .choices(EVENT_SEVERITIES)
        .default("error"),
    )
    .option("--node <node>", "node that it is about")
    .option("--resource <resource>", "resource that it is about")
    .addOption(
      new Option("--data <name=value...>", "facts for programs").argParser(addFact).default({}),
    );
  addToldChange(cli, alarm, raiseAlarm);
}

async function raiseAlarm(cli: Cli, options: AlarmOptions): Promise<number> {
  const { type, severity, message, data, node, resource } = options;
  const flaw = flawOfAlarmType(type);
  if (flaw !== null) throw new QuorateError("QUORATE_USAGE", `no alarm was raised: ${flaw}`);
  const place = {
    ...(node === undefined ? {} : { node }),
    ...(resource === undefined ? {} : { resource }),
  };
  await (await cli.client()).raiseAlarm({ type, severity, message, data, ...place });
  return EXIT.ok;
}

interface EventOptions {
  readonly follow?: boolean;
  readonly from?: EventPosition;
  readonly since?: number;
  readonly type?: readonly string[];
  readonly node?: string;
  readonly outputAs: OutputAs;
}

interface AlarmOptions {
  readonly type: string;
  readonly severity: EventSeverity;
  readonly message: string;
  readonly node?: string;
  readonly resource?: string;
  readonly data: Readonly<Record<string, string>>;
}

/**
 * Ends by itself without `--follow`; lost connections are told once each and survived when
 * following.
 */
async function printEvents(
  cli: Cli,
  { follow = false, from, outputAs, ...wanted }: EventOptions,
): Promise<number> {
  const client = await cli.client();
  const lineOf = outputAs === "json" ? await cloudEventLine(client) : eventLine;
  const { since = null, type: types = [], node = null } = wanted;
  const filter = { sinceMs: since, types, node };
  let failure: Error | null = null;
  const stream = client.followEvents({
    live: follow,
    ...(from === undefined ? {} : { from }),
    onEvent: (event) => {
      if (isWanted(event, filter)) cli.print(lineOf(event));
    },
    onGap(next) {
      const since = `before ${eventPlace(next)}`;
      cli.environment.writeError(`quorate: some events ${since} may not be kept any more\n`);
    },
    onError(error, willRetry) {
      if (willRetry) cli.environment.writeError(`quorate: ${error.message}; trying again\n`);
      else failure = error;
    },
  });
  const forget = cli.environment.onInterrupt(() => stream.close());
  await stream.ended;
  forget();
  if (failure !== null) throw failure as Error;
  return EXIT.ok;
}

async function cloudEventLine(client: QuorateClient): Promise<(event: ClusterEvent) => string> {
  const { eventToCloudEvent } = await import("@quorate/wire");
  const { cluster } = await client.status();
  return (event) => JSON.stringify(eventToCloudEvent(event, cluster));
}

/** `ID  time  SEVERITY type: message`. */
export function eventLine(event: ClusterEvent): string {
  const severity = event.severity === "info" ? "" : `${event.severity.toUpperCase()} `;
  const head = `${eventPlace(event)}  ${localTimeText(event.atMs)}  ${severity}`;
  return visibleLine(`${head}${event.type}: ${event.message}`);
}

/**
 * `INDEX.ORDINAL` as printed, the whole id, or INDEX alone: all of that entry and before are known.
 */
function parsePosition(text: string): EventPosition {
  const found = /^(\d{1,15})(?:\.(\d{1,9})(?:-[0-9a-z]{1,16})?)?$/.exec(text);
  if (found?.[1] === undefined) throw new InvalidArgumentError("An event id looks like 128.0.");
  return {
    index: Number(found[1]),
    ordinal: found[2] === undefined ? 2 ** 31 - 1 : Number(found[2]),
  };
}

function parseSince(text: string): number {
  const sinceMs = readSince(text, Date.now());
  if (sinceMs === null)
    throw new InvalidArgumentError('A time looks like 30m, 2h, 14:05 or "2026-12-21 14:05".');
  return sinceMs;
}

function addFact(
  text: string,
  facts: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  const at = text.indexOf("=");
  if (at < 1) throw new InvalidArgumentError("A fact looks like name=value.");
  return { ...facts, [text.slice(0, at)]: text.slice(at + 1) };
}
