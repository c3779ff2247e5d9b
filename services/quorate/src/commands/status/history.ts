/** `quorate history`: lists, shows, replays and compares past scheduler decisions. */
import { maskSecrets, serializeXml } from "@quorate/cib";
import {
  type Cli,
  EXIT,
  type FetchedDecision,
  type OutputAs,
  type OutputOption,
  addQueryAction,
  fetchDecision,
  parseNumber,
} from "@quorate/cli";
import { localTimeText, visibleLine } from "@quorate/terminal";
import {
  type DecisionOutline,
  type OutlineDifference,
  compareOutlines,
  outlineOf,
} from "@quorate/scheduler";
import type { KeptDecision } from "@quorate/wire";
import { planTransition } from "@quorate/policy-engine";
import type { Command } from "commander";

const LISTED = 20;

export function addHistoryCommand(program: Command, cli: Cli): void {
  const history = program
    .command("history")
    .description("inspect past scheduler decisions (each node stores those it made as DC)");
  const listing = history
    .command("list")
    .description("list recent decisions, newest first")
    .option("-n, --count <count>", "how many to list; 0 lists all", parseNumber, LISTED);
  addQueryAction(cli, listing, list);
  const showing = history
    .command("show")
    .description("show a decision or its input")
    .argument("<id>", "decision id", parseNumber)
    .option("--order", "also show the order of the actions")
    .option("--cib", "print the input CIB instead, with secrets masked");
  addQueryAction(cli, showing, show);
  const replaying = history
    .command("replay")
    .argument("<id>", "decision id", parseNumber)
    .description("recompute a decision with this version; exit 1 if the result differs");
  addQueryAction(cli, replaying, replay);
  const comparison = history
    .command("diff")
    .argument("<id>", "decision id", parseNumber)
    .argument("[other]", "second decision to compare with", parseNumber)
    .description(
      "compare a decision with its replay or with another decision; exit 1 if they differ",
    );
  addQueryAction(cli, comparison, diff);
}

interface ListOptions {
  readonly count: number;
  readonly outputAs: OutputAs;
}

async function list(cli: Cli, { count, outputAs }: ListOptions): Promise<number> {
  const { decisions, node, dc } = await (await cli.client()).listDecisions({ limit: count });
  if (outputAs === "json") {
    cli.printJson({ node, dc, decisions });
    return EXIT.ok;
  }
  cli.print(
    `Decisions stored on ${node}${dc === null || dc === node ? "" : ` (the current DC, ${dc}, stores its own)`}:`,
  );
  if (decisions.length === 0) cli.print("  none");
  for (const decision of decisions) cli.printLine(headLine(decision));
  return EXIT.ok;
}

function headLine({ id, atMs, transition, actions, fencing, trigger }: KeptDecision): string {
  const what =
    transition === null
      ? "nothing to do"
      : `transition ${transition}: ${actions} action${actions === 1 ? "" : "s"}${fencing.length === 0 ? "" : `, fencing of ${fencing.join(", ")}`}`;
  return `  ${String(id).padStart(6)}  ${localTimeText(atMs)}  ${what}, because ${trigger}`;
}

interface ShowOptions {
  readonly order?: boolean;
  readonly cib?: boolean;
  readonly outputAs: OutputAs;
}

async function show(
  cli: Cli,
  id: number,
  { cib: wholeCib = false, order = false, outputAs }: ShowOptions,
): Promise<number> {
  const { decision, cib, outline } = await fetchDecision(await cli.client(), id);
  const shown = maskSecrets(cib.root);
  if (wholeCib) cli.environment.write(serializeXml(shown, { indent: true }));
  else if (outputAs === "json") cli.printJson({ ...decision, outline, cib: serializeXml(shown) });
  else {
    cli.printLine(headLine(decision));
    printOutline(cli, order ? outline : { ...outline, graph: [] });
  }
  return EXIT.ok;
}

const TITLES: Readonly<Record<keyof DecisionOutline, string>> = {
  fencing: "Fencing",
  actions: "Actions",
  places: "Placement",
  graph: "Action order",
  warnings: "Warnings",
};

function printOutline(cli: Cli, outline: DecisionOutline): void {
  for (const part of Object.keys(TITLES) as (keyof DecisionOutline)[]) {
    if (outline[part].length === 0) continue;
    cli.print(`  ${TITLES[part]}:`);
    for (const line of outline[part]) cli.printLine(`    * ${line}`);
  }
}

/**
 * Reruns the scheduler with the stored input and time, and returns the differences from the stored
 * result. Differences can occur only if a different Quorate version made the stored decision.
 */
function replayDecision({ cib, decision, outline }: FetchedDecision): OutlineDifference[] {
  return compareOutlines(outline, outlineOf(planTransition(cib, decision.atMs)));
}

async function replay(cli: Cli, id: number, { outputAs }: OutputOption): Promise<number> {
  const differences = replayDecision(await fetchDecision(await cli.client(), id));
  const same = differences.length === 0;
  if (outputAs === "json") cli.printJson({ id, same, differences });
  else
    cli.print(
      same
        ? `Decision ${id} is the same with this version.`
        : `Decision ${id} differs with this version: ${differences.map(countText).join("; ")}. ` +
            `See quorate history diff ${id}`,
    );
  return same ? EXIT.ok : EXIT.error;
}

function countText({ part, gone, come }: OutlineDifference): string {
  return `${TITLES[part].toLowerCase()}: ${gone.length} removed, ${come.length} added`;
}

/** Without `other`, the scheduler decision `id` is compared with a replay of itself. */
async function diff(
  cli: Cli,
  id: number,
  other: number | undefined,
  { outputAs }: OutputOption,
): Promise<number> {
  const client = await cli.client();
  const made = await fetchDecision(client, id);
  const differences =
    other === undefined
      ? replayDecision(made)
      : compareOutlines(made.outline, (await fetchDecision(client, other)).outline);
  if (outputAs === "json") cli.printJson({ id, other: other ?? null, differences });
  else if (differences.length === 0)
    cli.print(
      other === undefined
        ? `Decision ${id} is the same with this version.`
        : `Decisions ${id} and ${other} are the same.`,
    );
  else {
    cli.print(`--- decision ${id}, as recorded`);
    cli.print(
      other === undefined ? "+++ replayed with this version" : `+++ decision ${other}, as recorded`,
    );
    for (const { part, gone, come } of differences) {
      cli.print(`@@ ${TITLES[part]}`);
      for (const line of gone) cli.print(visibleLine(`-${line}`));
      for (const line of come) cli.print(visibleLine(`+${line}`));
    }
  }
  return differences.length === 0 ? EXIT.ok : EXIT.error;
}
