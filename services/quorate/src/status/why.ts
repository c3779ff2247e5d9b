/**
 * `quorate why RESOURCE`: explains a resource's placement. To find out what would change the
 * placement, the command runs the scheduler once for each hypothetical change. These runs happen in
 * this process, so they never block a cluster service. Past events come from the cluster's history
 * of scheduler decisions.
 */
import type { Cib } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  fetchCib,
  fetchTransition,
  parseNumber,
  readCibFile,
  printEvaluationTime,
  withOutputAs,
} from "@quorate/cli";
import { localTimeText } from "@quorate/terminal";
import { isQuorateError } from "@quorate/core";
import { explainResource, explanationLines } from "@quorate/scheduler";
import { type Command, InvalidArgumentError, Option } from "commander";

interface Options {
  readonly node?: string;
  readonly xmlFile?: string | undefined;
  readonly transition?: number | undefined;
  readonly trials?: number;
  readonly outputAs: OutputAs;
}

export function addWhyCommand(program: Command, cli: Cli): void {
  withOutputAs(
    program
      .command("why <resource>")
      .description("explain where a resource runs or why it does not, and what would change that"),
  )
    .option("--node <node>", "explain why it does or does not run on this node")
    .option(
      "-x, --xml-file <file>",
      "use this CIB (- for standard input) instead of the running one",
    )
    .addOption(
      new Option(
        "--transition <number>",
        "explain the past decision that started this transition",
      ).argParser(parseNumber),
    )
    .addOption(
      new Option(
        "--trials <count>",
        "maximum number of trial changes; 0 disables the search",
      ).argParser(parseCount),
    )
    .action(cli.action((resource: string, options: Options) => why(cli, resource, options)));
}

async function why(
  cli: Cli,
  resource: string,
  { node, xmlFile, transition, trials, outputAs }: Options,
): Promise<number> {
  if (xmlFile !== undefined && transition !== undefined)
    throw new CommandFailure(EXIT.usage, "--xml-file and --transition are mutually exclusive");
  const subject = { resource, ...(node === undefined ? {} : { node }) };
  const { cib, nowMs, history } = await readAnswer(cli, subject, { xmlFile, transition });
  const explained = explainResource(cib, nowMs, {
    resource,
    node: node ?? null,
    ...(trials === undefined ? {} : { trialsMax: trials }),
  });
  if (!explained.ok) throw new CommandFailure(EXIT.notFound, explained.error);
  if (outputAs === "json") {
    cli.printJson({ ...explained.value, history: history?.json ?? null });
    return EXIT.ok;
  }
  const happened =
    history === null || history.lines.length === 0
      ? []
      : ["  What happened:", ...history.lines.map((line) => `  ${line}`)];
  for (const line of [...explanationLines(explained.value), ...happened]) cli.printLine(line);
  return EXIT.ok;
}

interface Answer {
  readonly cib: Cib;
  readonly nowMs: number;
  /** The past scheduler decisions about the resource, or null if there are none. */
  readonly history: { readonly lines: readonly string[]; readonly json: unknown } | null;
}

async function readAnswer(
  cli: Cli,
  subject: { readonly resource: string; readonly node?: string },
  { xmlFile, transition }: Pick<Options, "transition" | "xmlFile">,
): Promise<Answer> {
  if (xmlFile !== undefined) {
    const { cib, atMs } = await readCibFile(cli, xmlFile);
    if (atMs !== null) printEvaluationTime(cli, atMs);
    return { cib, nowMs: atMs ?? cli.environment.wallMs(), history: null };
  }
  if (transition === undefined) return queryCluster(cli, subject);
  const { cib, decision } = await fetchTransition(await cli.client(), transition);
  const lines = [
    `  It was decided at ${localTimeText(decision.atMs)}, because ${decision.trigger}.`,
  ];
  return { cib, nowMs: decision.atMs, history: { lines, json: decision } };
}

async function queryCluster(
  cli: Cli,
  subject: { readonly resource: string; readonly node?: string },
): Promise<Answer> {
  const client = await cli.client();
  const cib = await fetchCib(client);
  return { cib, nowMs: cli.environment.wallMs(), history: await readHistory(client, subject) };
}

/**
 * Fetches the past scheduler decisions about a resource. Returns null if the history does not
 * include the resource, as with an orphan.
 */
async function readHistory(
  client: Awaited<ReturnType<Cli["client"]>>,
  subject: { readonly resource: string; readonly node?: string },
): Promise<Answer["history"]> {
  try {
    const { lines, json } = await client.why(subject);
    return {
      lines: withoutCandidates(lines.slice(1)),
      json: json === null ? null : (JSON.parse(json) as unknown),
    };
  } catch (error) {
    if (isQuorateError(error) && error.code === "QUORATE_NOT_FOUND") return null;
    throw error;
  }
}

/**
 * Removes the "Candidates" block (node scores) from the description of a past scheduler decision.
 * The command already prints the current scores, and the `--transition` option shows past scores.
 */
function withoutCandidates(lines: readonly string[]): string[] {
  const from = lines.findIndex((line) => line.startsWith("  Candidates"));
  return lines.filter(
    (line, at) => from < 0 || at < from || !(at === from || line.startsWith("    ")),
  );
}

function parseCount(text: string): number {
  if (!/^\d{1,4}$/.test(text)) throw new InvalidArgumentError("Give a number from 0 to 9999.");
  return Number(text);
}
