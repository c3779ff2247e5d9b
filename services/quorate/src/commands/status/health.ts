/** `quorate health`: lists the cluster's conditions, and accepts deliberate ones. */
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputOption,
  addChangeAction,
  columnsOf,
  parseDuration,
  withOutputAs,
} from "@quorate/cli";
import { retryStale } from "@quorate/core";
import {
  ACCEPTED_DOCUMENT,
  type Acceptance,
  CATALOGUE,
  covers,
  parseAcceptances,
  verdictOf,
} from "@quorate/health";
import { renderHealth } from "@quorate/status-view";
import { localMomentText } from "@quorate/terminal";
import type { ResourceStatus } from "@quorate/wire";
import { type Command, InvalidArgumentError } from "commander";
import { NAGIOS } from "../../compat/pacemaker/mon/simple-status.ts";

const DURATION_MS_MAX = 3_650 * 86_400_000;

export function addHealthCommands(program: Command, cli: Cli): void {
  const health = withOutputAs(program.command("health"))
    .description("list what is wrong, with the remedies")
    .addHelpText("after", "\nExit codes: 0 OK, 1 warning, 2 critical.")
    .action(cli.action((options: OutputOption) => list(cli, options)));
  // Commander gives an option to the outermost command that has it
  health.hook("preSubcommand", (_, inner) => {
    inner.setOptionValue("outputAs", health.opts<OutputOption>().outputAs);
  });
  addChangeAction(
    cli,
    health
      .command("accept <kind> [subject]")
      .description("record that a warning is deliberate, for one node or resource or for all")
      .option("--for <duration>", "how long: 90min, 8h, 7d (default: until revoked)", parseTime),
    (on, kind: string, subject: string | undefined, options: { readonly for?: number }) =>
      accept(on, { kind, subject: subject ?? null }, options.for),
  );
  addChangeAction(
    cli,
    health.command("revoke <kind> [subject]").description("let an accepted warning count again"),
    revoke,
  );
}

async function list(cli: Cli, { outputAs }: OutputOption): Promise<number> {
  const client = await cli.client();
  const status = await client.status();
  const acceptances = parseAcceptances(
    (await client.getDocument(ACCEPTED_DOCUMENT))?.text,
    status.atMs,
  );
  const { conditions } = status;
  const verdict = verdictOf(conditions);
  const unused = acceptances.filter((one) => !conditions.some((found) => covers(one, found)));
  const moment = (atMs: number): string => localMomentText(atMs, status.atMs);
  const layout = { columns: columnsOf(cli.environment), moment };
  if (outputAs === "json") cli.printJson({ verdict, conditions, acceptances });
  else for (const line of renderHealth(conditions, unused, layout)) cli.print(line);
  return NAGIOS[verdict];
}

async function accept(
  cli: Cli,
  { kind, subject }: Pick<Acceptance, "kind" | "subject">,
  forMs: number | undefined,
): Promise<number> {
  const kinds = new Set(
    [...CATALOGUE].flatMap(([name, one]) => (one.accept ? name.split("/")[0]! : [])),
  );
  if (!kinds.has(kind))
    throw new CommandFailure(
      EXIT.usage,
      `${kind} cannot be accepted. Expected one of: ${[...kinds].sort().join(", ")}`,
    );
  const { conditions, nodes, resources, atMs } = await (await cli.client()).status();
  if (
    subject !== null &&
    ![...nodes.map(({ name }) => name), ...resources.flatMap(idsIn)].includes(subject)
  )
    throw new CommandFailure(EXIT.notFound, `the cluster has no node or resource ${subject}`);
  const untilMs = forMs === undefined ? null : Math.round(atMs + forMs);
  const added = { kind, subject, by: cli.environment.user, untilMs };
  await change(cli, (all) => [
    ...all.filter((one) => one.kind !== kind || one.subject !== subject),
    added,
  ]);
  const what = `${kind} ${subject ?? ""}`.trimEnd();
  const until = untilMs === null ? "" : ` until ${localMomentText(untilMs, atMs)}`;
  const note = conditions.some((one) => covers(added, one))
    ? ""
    : ", although there is no such warning now";
  cli.printText(`Accepted ${what}${until}${note}. To undo: quorate health revoke ${what}`);
  return EXIT.ok;
}

async function revoke(cli: Cli, kind: string, subject: string | undefined): Promise<number> {
  const what = `${kind} ${subject ?? ""}`.trimEnd();
  await change(cli, (all) => {
    const kept = all.filter((one) => one.kind !== kind || (subject ?? one.subject) !== one.subject);
    if (kept.length < all.length) return kept;
    throw new CommandFailure(
      EXIT.notFound,
      `no acceptance of ${what} is recorded: see \`quorate health\``,
    );
  });
  cli.printText(`${what} counts again`);
  return EXIT.ok;
}

async function change(
  cli: Cli,
  edit: (all: readonly Acceptance[]) => readonly Acceptance[],
): Promise<void> {
  const { environment } = cli;
  const client = await cli.client();
  await retryStale(async () => {
    const { version: expected = 0, text: old } =
      (await client.getDocument(ACCEPTED_DOCUMENT)) ?? {};
    const text = JSON.stringify(edit(parseAcceptances(old, environment.wallMs())));
    await client.putDocument({ name: ACCEPTED_DOCUMENT, expected, text, by: environment.user });
  });
}

function idsIn({ id, children }: ResourceStatus): readonly string[] {
  return [id, id.replace(/:\d+$/, ""), ...children.flatMap(idsIn)];
}

function parseTime(text: string): number {
  const ms = parseDuration(text, { bareUnitMs: 1_000 }) ?? 0;
  if (ms > 0 && ms <= DURATION_MS_MAX) return ms;
  throw new InvalidArgumentError("A duration looks like 90min, 8h or 7d, and is at most 3650d.");
}
