/**
 * Implements `quorate simulate`, which shows what the cluster would do. A node answers the usual
 * questions about the live cluster. For files and the other options, the scheduler runs here.
 */
import {
  type Cib,
  attribute,
  checkCib,
  configuredNodes,
  parseBoolean,
  runtimeWarnings,
  serializeCib,
} from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  callOrFallback,
  collectValues,
  fetchCib,
  fetchTransition,
  parseNumber,
  printEvaluationTime,
  readCibFile,
  spelledNode,
  writeOutputFile,
} from "@quorate/cli";
import { localTimeText, plural } from "@quorate/terminal";
import { maskValue } from "@quorate/core";
import { withFindings } from "@quorate/health";
import {
  type Injection,
  type OperationSpec,
  type SimulationReport,
  inject,
  simulateCib,
} from "@quorate/scheduler";
import type { Graph } from "@quorate/transition";
import { type Command, InvalidArgumentError, Option } from "commander";
import { graphDot } from "./graph-dot.ts";
import { graphSvg } from "./graph-svg.ts";
import { graphXml } from "./graph-xml.ts";
import { parseOperationSpec } from "./op-spec.ts";
import { renderSimulation } from "./render-simulation.ts";
import { simulationXml } from "./render-xml.ts";
import { addReplacedOptions } from "./unsupported-options.ts";
import { nodeIds } from "../mon/view.ts";

interface Options extends Omit<Injection, "quorum"> {
  readonly xmlFile?: string;
  readonly xmlPipe?: boolean;
  readonly liveCheck?: boolean;
  readonly transition?: number;
  readonly quorum?: boolean;
  readonly opFail: readonly OperationSpec[];
  readonly setDatetime?: number;
  readonly run?: boolean;
  readonly simulate?: boolean;
  readonly inPlace?: boolean;
  readonly showScores?: boolean;
  readonly scores?: boolean;
  readonly showUtilization?: boolean;
  readonly showAttrs?: boolean;
  readonly showFailcounts?: boolean;
  readonly reasons?: boolean;
  readonly quiet?: boolean;
  readonly saveInput?: string;
  readonly saveOutput?: string;
  readonly saveGraph?: string;
  readonly saveDotfile?: string;
  readonly saveSvg?: string;
  readonly outputAs: "text" | "json" | "xml";
}

const CALL_OPTIONS: ReadonlySet<string> = new Set<keyof Options>([
  "liveCheck",
  "simulate",
  "nodeFail",
  "nodeDown",
  "nodeUp",
  "showAttrs",
  "showFailcounts",
  "reasons",
  "quiet",
  "outputAs",
]);

export function addSimulateCommand(program: Command, cli: Cli): void {
  const repeated = <Value>(
    flags: string,
    text: string,
    parse: (text: string, all: readonly Value[]) => readonly Value[],
  ): Option => new Option(flags, `${text}; may be repeated`).default([], "none").argParser(parse);
  const list = (flags: string, text: string): Option =>
    repeated(`${flags} <name>`, text, collectValues);
  const operations = (flags: string, text: string): Option =>
    repeated(`${flags} <opspec>`, text, parseOperations);
  const command = program.command("simulate");
  addReplacedOptions(command);
  command
    .description("show what the cluster would do now or after a hypothetical event")
    .option(
      "-x, --xml-file <file>",
      "use this CIB file instead of the live CIB (- for standard input; old schemas are upgraded)",
    )
    .option("-p, --xml-pipe", "read the CIB from standard input")
    .option("-L, --live-check", "use the live CIB (default without -x and -p)")
    .option(
      "--transition <number>",
      "use the input CIB and time of this stored transition",
      parseNumber,
    )
    .option("-S, --simulate", "simulate the transition and show the resulting state (default)")
    .option("-R, --run", "only compute the transition")
    .option("-X, --in-place", "like --simulate, and write the resulting CIB back to the input file")
    .addOption(list("-u, --node-up", "simulate this node coming online (added if not in the CIB)"))
    .addOption(list("-d, --node-down", "simulate this node leaving cleanly"))
    .addOption(list("-f, --node-fail", "simulate this node failing"))
    .addOption(
      operations(
        "-i, --op-inject",
        "inject an operation result: RESOURCE_TASK_INTERVAL@NODE=RC, interval in ms",
      ),
    )
    .addOption(
      operations("-F, --op-fail", "fail this operation when it runs, which ends the simulation"),
    )
    .addOption(list("-g, --ticket-grant", "simulate granting this ticket"))
    .addOption(list("-r, --ticket-revoke", "simulate revoking this ticket"))
    .addOption(list("-b, --ticket-standby", "simulate putting this ticket in standby"))
    .addOption(list("-e, --ticket-activate", "simulate activating this ticket"))
    .option("-q, --quorum <yes|no>", "simulate having or lacking quorum", parseYesNo)
    .option("-t, --set-datetime <date>", "simulate at this time (ISO 8601)", parseDate)
    .addOption(
      repeated("--set-option <name=value>", "simulate setting this cluster option", parseSetting),
    )
    .option(
      "-s, --show-scores",
      "show the score of every resource on every node, with its components",
    )
    .addOption(new Option("--scores").hideHelp()) // the former name of `--show-scores`
    .option(
      "-U, --show-utilization",
      "show node capacity, resource utilization and remaining capacity",
    )
    .option("-A, --show-attrs", "show the attributes of the nodes")
    .option("-c, --show-failcounts", "show the fail counts")
    .option("--reasons", "show the chain of causes below each action")
    .option("-Q, --quiet", "do not show the states before and after")
    .option("-I, --save-input <file>", "save the scheduler's input CIB")
    .option("-O, --save-output <file>", "save the resulting CIB")
    .option("-G, --save-graph <file>", "save the transition graph in Pacemaker's XML form")
    .option("-D, --save-dotfile <file>", "save the transition graph for graphviz")
    .option("--save-svg <file>", "save the transition graph as an SVG image")
    .addOption(
      new Option("--output-as <format>", "output format")
        .choices(["text", "json", "xml"])
        .default("text"),
    )
    .action(cli.action((options: Options) => simulate(cli, options)));
}

async function simulate(cli: Cli, given: Options): Promise<number> {
  refuseContradictions(given);
  const typed =
    given.inPlace === true && given.xmlFile !== undefined
      ? { ...given, saveOutput: given.xmlFile }
      : given;
  const { cib, atMs } = await readInput(cli, typed);
  const options = withSpelledNodes(typed, cib);
  const nowMs = options.setDatetime ?? atMs ?? cli.environment.wallMs();
  const injected = inject(cib, { ...options, quorum: options.quorum ?? null }, nowMs);
  if (!injected.ok)
    throw new CommandFailure(EXIT.notFound, `nothing was simulated: ${injected.error}`);
  if (injected.value.added.length > 0)
    cli.environment.writeError(
      `quorate: the CIB has no node ${injected.value.added.join(", ")}: added for this simulation\n`,
    );
  if (options.setOption.length > 0) reportOptionIssues(cli, cib, injected.value.cib);
  // Warn about configured features that a live cluster ignores. Without the warning, the simulation
  // would be misleading.
  for (const { message } of runtimeWarnings(injected.value.cib.root))
    cli.environment.writeError(`quorate: ${message}\n`);
  const isScored =
    options.showScores === true || options.scores === true || options.outputAs === "json";
  const simulateHere = async (): Promise<SimulationReport> => {
    const { report, after } = simulateCib(cib, injected.value, {
      nowMs,
      failures: options.opFail,
      run: options.run === true,
      ranked: isScored ? "all" : "acted",
    });
    await saveFiles(cli, options, { input: injected.value.cib, after, report });
    return report;
  };
  const report = await (!isScored && fitsCall(options)
    ? callOrFallback(() => simulateOnNode(cli, options), simulateHere)
    : simulateHere());
  show(cli, options, { report, cib: injected.value.cib });
  const missed =
    report.execution === null
      ? []
      : options.opFail.filter(({ text }) => report.execution?.failure?.operation !== text);
  for (const { text } of missed)
    cli.environment.writeError(`quorate: --op-fail had no effect: ${text} was not executed\n`);
  return EXIT.ok;
}

/** True if the Simulate call supports all options that were given. */
function fitsCall(options: Options): boolean {
  return Object.entries(options).every(
    ([name, value]) => CALL_OPTIONS.has(name) || (Array.isArray(value) && value.length === 0),
  );
}

async function simulateOnNode(cli: Cli, options: Options): Promise<SimulationReport> {
  const { nodeFail: failedNodes, nodeDown: stoppedNodes, nodeUp: startedNodes } = options;
  const client = await cli.client();
  const { json } = await client.simulate({
    failedNodes,
    stoppedNodes,
    startedNodes,
    withJson: true,
  });
  return JSON.parse(json!) as SimulationReport;
}

/**
 * Reports invalid names and values given with `--set-option`. An invalid option has no effect, so
 * an unreported typo would give a misleading result.
 */
function reportOptionIssues(cli: Cli, before: Cib, after: Cib): void {
  const known = new Set(checkCib(before.root, { status: false }).map(({ message }) => message));
  for (const { message } of checkCib(after.root, { status: false }))
    if (!known.has(message)) cli.environment.writeError(`quorate: --set-option: ${message}\n`);
}

function refuseContradictions({
  xmlFile,
  xmlPipe = false,
  liveCheck = false,
  transition,
  run = false,
  simulate: whole = false,
  opFail,
  saveOutput,
  inPlace = false,
}: Options): void {
  const sources = [xmlFile !== undefined, xmlPipe, liveCheck, transition !== undefined].filter(
    Boolean,
  ).length;
  if (sources > 1)
    throw new CommandFailure(
      EXIT.usage,
      "give only one of --xml-file, --xml-pipe, --transition and --live-check",
    );
  if (inPlace && (xmlFile === undefined || xmlFile === "-"))
    throw new CommandFailure(
      EXIT.usage,
      "--in-place needs a file to write to: give one with --xml-file. A simulation never changes the live CIB",
    );
  if (inPlace && (run || saveOutput !== undefined))
    throw new CommandFailure(
      EXIT.usage,
      "--in-place cannot be combined with --run or --save-output",
    );
  if (run && whole) throw new CommandFailure(EXIT.usage, "--run and --simulate cannot be combined");
  if (run && (opFail.length > 0 || saveOutput !== undefined))
    throw new CommandFailure(
      EXIT.usage,
      "--run executes nothing, so it cannot be combined with --op-fail or --save-output",
    );
}

/**
 * Returns the input CIB and the time recorded with it. The time is null if the simulation should
 * use the current time.
 */
async function readInput(
  cli: Cli,
  { xmlFile, xmlPipe = false, transition, setDatetime }: Options,
): Promise<{ readonly cib: Cib; readonly atMs: number | null }> {
  if (xmlFile !== undefined || xmlPipe) {
    const read = await readCibFile(cli, xmlFile ?? "-");
    if (read.atMs !== null && setDatetime === undefined) printEvaluationTime(cli, read.atMs);
    return read;
  }
  const client = await cli.client();
  if (transition === undefined) return { cib: await fetchCib(client), atMs: null };
  const { cib, decision } = await fetchTransition(client, transition);
  return { cib, atMs: decision.atMs };
}

interface Outcome {
  readonly input: Cib;
  readonly after: Cib;
  readonly report: SimulationReport;
}

/**
 * Writes the output files that the user requested. Runs before anything is printed, so that a write
 * error is the command's only output.
 */
async function saveFiles(
  cli: Cli,
  options: Options,
  { input, after, report }: Outcome,
): Promise<void> {
  const { graph, state } = report.decision;
  const files: [string | undefined, () => string][] = [
    [options.saveInput, () => serializeCib(input)],
    [options.saveOutput, () => serializeCib(after)],
    [
      options.saveGraph,
      () =>
        graphXml(graph, {
          options: state.options,
          featureSet: attribute(input.root, "crm_feature_set"),
        }),
    ],
    [options.saveDotfile, () => graphDot(graph)],
    [options.saveSvg, () => graphSvg(graph, titleOf(report))],
  ];
  for (const [file, content] of files)
    if (file !== undefined) await writeOutputFile(file, content(), cli.environment);
}

function titleOf({ decision }: SimulationReport): string {
  const real = decision.graph.actions.filter(({ kind }) => kind !== "pseudo").length;
  return `Transition: ${plural(real, "action")}, ${plural(decision.fencing.length, "fencing")}`;
}

function show(
  cli: Cli,
  options: Options,
  { report, cib }: { readonly report: SimulationReport; readonly cib: Cib },
): void {
  const {
    showScores = false,
    scores = showScores,
    showUtilization: utilization = false,
    reasons = false,
    quiet = false,
    showAttrs: attributes = false,
    showFailcounts: failCounts = false,
    outputAs,
  } = options;
  const shown = {
    scores,
    utilization,
    reasons,
    quiet,
    attributes,
    failCounts,
    time: localTimeText,
  };
  switch (outputAs) {
    case "json":
      return cli.printJson({
        ...report,
        decision: {
          ...withFindings(report.decision),
          graph: withoutSecrets(report.decision.graph),
        },
      });
    case "xml":
      return cli.environment.write(
        simulationXml(report, {
          ...shown,
          request: "quorate simulate",
          nodeIds: nodeIds(cib),
          dc: attribute(cib.root, "dc-uuid"),
        }),
      );
    case "text":
      return cli.printText(renderSimulation(report, shown));
  }
}

/** Masks secret action parameters, such as fence device passwords. */
function withoutSecrets(graph: Graph): Graph {
  const masked = (parameters: Readonly<Record<string, string>>): Record<string, string> =>
    Object.fromEntries(
      Object.entries(parameters).map(([name, value]) => [name, maskValue(name, value).text]),
    );
  return {
    ...graph,
    actions: graph.actions.map((action) => ({ ...action, parameters: masked(action.parameters) })),
  };
}

function parseOperations(text: string, all: readonly OperationSpec[]): readonly OperationSpec[] {
  const spec = parseOperationSpec(text);
  if (spec === null)
    throw new InvalidArgumentError(
      "An operation looks like RESOURCE_TASK_INTERVAL@NODE=RC, for example web_monitor_10000@node1=7.",
    );
  return [...all, spec];
}

function parseYesNo(text: string): boolean {
  const answer = parseBoolean(text);
  if (answer !== null) return answer;
  throw new InvalidArgumentError("Give yes or no.");
}

function parseDate(text: string): number {
  const ms = Date.parse(text);
  if (Number.isNaN(ms)) throw new InvalidArgumentError("A date looks like 2026-01-31 12:00:00Z.");
  return ms;
}

function parseSetting(text: string, all: Injection["setOption"]): Injection["setOption"] {
  const at = text.indexOf("=");
  if (at < 1) throw new InvalidArgumentError("An option looks like name=value.");
  return [...all, { name: text.slice(0, at), value: text.slice(at + 1) }];
}

function withSpelledNodes(options: Options, { root }: Cib): Options {
  const known = configuredNodes(root).flatMap((node) => attribute(node, "uname") ?? []);
  const spell = (name: string): string => spelledNode(name, known);
  const onNode = (spec: OperationSpec): OperationSpec => ({ ...spec, node: spell(spec.node) });
  return {
    ...options,
    nodeUp: options.nodeUp.map(spell),
    nodeDown: options.nodeDown.map(spell),
    nodeFail: options.nodeFail.map(spell),
    opInject: options.opInject.map(onNode),
    opFail: options.opFail.map(onNode),
  };
}
