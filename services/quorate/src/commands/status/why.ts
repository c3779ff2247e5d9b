/**
 * `quorate why RESOURCE`: explains a resource's placement, and what would change it. A node answers
 * for the live cluster. For a file, a past transition or `--trials`, the scheduler runs here.
 */
import type { Cib } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  callOrFallback,
  fetchCib,
  fetchTransition,
  parseNumber,
  readCibFile,
  printEvaluationTime,
  withOutputAs,
} from "@quorate/cli";
import { localTimeText } from "@quorate/terminal";
import { isQuorateError } from "@quorate/core";
import type { PublishedExplanation } from "@quorate/scheduler";
import { explainWithHolds } from "@quorate/policy-engine";
import { type Command, InvalidArgumentError } from "commander";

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
    .option(
      "--transition <number>",
      "explain the past decision that started this transition",
      parseNumber,
    )
    .option(
      "--trials <count>",
      "maximum number of trial changes; 0 disables the search",
      parseCount,
    )
    .action(cli.action((resource: string, options: Options) => why(cli, resource, options)));
}

async function why(cli: Cli, resource: string, options: Options): Promise<number> {
  if (options.xmlFile !== undefined && options.transition !== undefined)
    throw new CommandFailure(EXIT.usage, "--xml-file and --transition are mutually exclusive");
  const { explanation, history } = await readAnswer(cli, resource, options);
  const { lines, ...facts } = explanation;
  if (options.outputAs === "json") {
    cli.printJson({ ...facts, history: history?.json ?? null });
    return EXIT.ok;
  }
  const happened =
    history === null || history.lines.length === 0
      ? []
      : ["  What happened:", ...history.lines.map((line) => `  ${line}`)];
  for (const line of [...lines, ...happened]) cli.printLine(line);
  return EXIT.ok;
}

interface PastDecisions {
  readonly decisions?: readonly { readonly reason: { readonly candidates: readonly string[] } }[];
}

interface Answer {
  readonly explanation: PublishedExplanation;
  /** The past scheduler decisions about the resource, or null if there are none. */
  readonly history: { readonly lines: readonly string[]; readonly json: unknown } | null;
}

async function readAnswer(cli: Cli, resource: string, options: Options): Promise<Answer> {
  const { node, xmlFile, transition, trials } = options;
  const explain = (cib: Cib, nowMs = cli.environment.wallMs()): PublishedExplanation => {
    const limit = trials === undefined ? {} : { trialsMax: trials };
    const explained = explainWithHolds(cib, nowMs, { resource, node: node ?? null, ...limit });
    if (!explained.ok) throw new CommandFailure(EXIT.notFound, explained.error);
    return explained.value;
  };
  if (xmlFile !== undefined) {
    const { cib, atMs } = await readCibFile(cli, xmlFile);
    if (atMs !== null) printEvaluationTime(cli, atMs);
    return { explanation: explain(cib, atMs ?? undefined), history: null };
  }
  const client = await cli.client();
  if (transition !== undefined) {
    const { cib, decision } = await fetchTransition(client, transition);
    const lines = [
      `  It was decided at ${localTimeText(decision.atMs)}, because ${decision.trigger}.`,
    ];
    return { explanation: explain(cib, decision.atMs), history: { lines, json: decision } };
  }
  const subject = { resource, ...(node === undefined ? {} : { node }) };
  const here = async (): Promise<PublishedExplanation> => explain(await fetchCib(client));
  const onNode = async (): Promise<PublishedExplanation> => {
    const { json, lines } = await client.explain({ ...subject, withJson: true });
    return { ...JSON.parse(json!), lines };
  };
  const explanation = await (trials === undefined ? callOrFallback(onNode, here) : here());
  return { explanation, history: await readHistory(client, subject) };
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
    const facts: PastDecisions | null = json === null ? null : JSON.parse(json);
    return { lines: withoutCandidates(lines.slice(1), facts), json: facts };
  } catch (error) {
    if (isQuorateError(error) && error.code === "QUORATE_NOT_FOUND") return null;
    throw error;
  }
}

/**
 * Removes the "Candidates" block (node scores) from the description of a past scheduler decision.
 * The command already prints the current scores, and the `--transition` option shows past scores.
 */
function withoutCandidates(lines: readonly string[], facts: PastDecisions | null): string[] {
  const candidates = new Set(facts?.decisions?.flatMap(({ reason }) => reason.candidates));
  const isCandidate = (line = ""): boolean => candidates.has(line.trimStart());
  // The heading stands before the first candidate
  return lines.filter((line, at) => !isCandidate(line) && !isCandidate(lines[at + 1]));
}

function parseCount(text: string): number {
  if (!/^\d{1,4}$/.test(text)) throw new InvalidArgumentError("Give a number from 0 to 9999.");
  return Number(text);
}
