/**
 * `quorate budget`: shows the worst-case failover time, any conflicting timeouts, and the duration
 * of the last failover.
 */
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  addQueryAction,
  callOrFallback,
  fetchCib,
  readCibFile,
} from "@quorate/cli";
import { alarmLine, localTimeText } from "@quorate/terminal";
import { type FailoverBudget, type NoticeSettings, budgetOf } from "@quorate/policy-engine";
import type { ClusterEvent } from "@quorate/core";
import { twoNodeGapText } from "@quorate/health";
import type { Command } from "commander";
import { storedEvents } from "../status/stored-events.ts";
import { type MeasuredFailover, renderBudget } from "../../output/render-budget.ts";
import { QuorateError } from "@quorate/core";

interface Options {
  readonly file?: string;
  readonly outputAs: OutputAs;
}

export function addBudgetCommand(program: Command, cli: Cli): void {
  const command = program
    .command("budget [group]")
    .description("show the worst-case failover time and the last measured one")
    .option("-f, --file <file>", "use this CIB (- for standard input) instead of the running one");
  addQueryAction(cli, command, printBudget);
}

async function printBudget(
  cli: Cli,
  group: string | undefined,
  { file, outputAs }: Options,
): Promise<number> {
  const status = file === undefined ? await (await cli.client()).status() : null;
  const { phase = "off", gaps = [] } = status?.twoNodes ?? {};
  const all = await (file === undefined
    ? liveBudget(cli, { isTwoNode: phase !== "off" })
    : fileBudget(cli, file));
  const groups = all.groups.filter(({ id }) => group === undefined || id === group);
  if (group !== undefined && groups.length === 0) {
    const advice = "group members fail over with their group, and clone instances do not fail over";
    throw new CommandFailure(EXIT.notFound, `no group or standalone resource ${group}: ${advice}`);
  }
  const measured = file === undefined ? await lastFailovers(cli) : new Map();
  const budget = { ...all, groups };
  if (outputAs === "json") cli.printJson(asJson(budget, measured));
  else cli.printText(renderBudget(budget, measured, localTimeText));
  if (outputAs === "text") for (const gap of gaps) cli.printText(alarmLine(1, twoNodeGapText(gap)));
  return EXIT.ok;
}

async function liveBudget(cli: Cli, mode: { isTwoNode: boolean }): Promise<FailoverBudget> {
  const client = await cli.client();
  return callOrFallback(
    async () => JSON.parse((await client.budget({ withJson: true })).json!) as FailoverBudget,
    async () => {
      const [cib, settings] = [await fetchCib(client), await runningSettings(cli)];
      return budgetOf(cib, { ...settings, ...mode }, cli.environment.wallMs());
    },
  );
}

async function fileBudget(cli: Cli, file: string): Promise<FailoverBudget> {
  const { cib } = await readCibFile(cli, file);
  return budgetOf(cib, await noticeSettings(cli), cli.environment.wallMs());
}

const DEFAULT_SETTINGS: NoticeSettings = {
  deadTimeMs: 600,
  beatIntervalMs: 100,
  electionMs: 2_000,
};

/**
 * Returns the failure detection timers of the node that the command is connected to. This machine's
 * own settings may differ, because that node may be remote or in another cluster.
 */
async function runningSettings(cli: Cli): Promise<NoticeSettings> {
  const { timers, node } = await (await cli.client()).status();
  if (timers !== undefined) return timers;
  throw new QuorateError("QUORATE_WIRE_INVALID", `the status of ${node} lacks its timers`);
}

/**
 * Returns the failure detection timers to assume for a CIB file. Uses the timers configured on this
 * machine, or the default timers if this machine is not a node.
 */
export async function noticeSettings(cli: Cli): Promise<NoticeSettings> {
  return (await configuredSettings(cli)) ?? DEFAULT_SETTINGS;
}

async function configuredSettings(cli: Cli): Promise<NoticeSettings | null> {
  const { DEFAULT_CONFIG_FILE, detectionTimers, exists, loadConfig } =
    await import("@quorate/runtime");
  const { QUORATE_CONFIG: named = "" } = cli.environment.env;
  const file = named === "" ? DEFAULT_CONFIG_FILE : named;
  if (named === "" && !(await exists(file))) return null;
  return detectionTimers(loadConfig({ file, env: {} }));
}

/**
 * Returns each resource group's most recent failover, as found in the events that the cluster still
 * stores.
 */
async function lastFailovers(cli: Cli): Promise<ReadonlyMap<string, MeasuredFailover>> {
  const last = new Map<string, MeasuredFailover>();
  const filter = { types: ["group.failover-completed"] };
  for (const event of await storedEvents(await cli.client(), filter)) {
    const measured = readFailover(event);
    if (measured !== null && event.resource !== null) last.set(event.resource, measured);
  }
  return last;
}

function readFailover({ data, atMs }: ClusterEvent): MeasuredFailover | null {
  const { from = "", to = "", elapsedMs = "" } = data;
  return /^\d+$/.test(elapsedMs) ? { from, to, elapsedMs: Number(elapsedMs), atMs } : null;
}

function asJson(
  budget: FailoverBudget,
  measured: ReadonlyMap<string, MeasuredFailover>,
): Readonly<Record<string, unknown>> {
  const groups = budget.groups.map((group) => ({ ...group, last: measured.get(group.id) ?? null }));
  return { ...budget, groups };
}
