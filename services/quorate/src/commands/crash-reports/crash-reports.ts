/** `quorate crash-reports`: lets the nodes send their kernel crashes to each other. */
import { clusterValue } from "@quorate/cib";
import {
  type Cli,
  EXIT,
  type OutputOption,
  addChangeAction,
  addQueryAction,
  fetchCib,
  pollUntil,
} from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import { CRASH_REPORTS_ATTRIBUTE, parseCrashReportStatus } from "@quorate/core";
import type { Command } from "commander";
import { kdumpWarning } from "./kernel-support.ts";
import {
  type CrashReportsState,
  isSettled,
  isWorking,
  renderCrashReports,
} from "../../output/render-crash-reports.ts";
import { performRoutine } from "../../targets/perform-intents.ts";

const NAME = "crash-reports";
const ON_BRIDGE = "crash-reports-on-bridge";
/** A node reports a failed test after three tries. */
const TEST_SECONDS = 20;
const HELP =
  "\nEach node's kernel sends its log to the other nodes through netconsole, to\n" +
  "their UDP heartbeat port. A node that reports a panic or an oops and then falls\n" +
  "silent is fenced without waiting for pause-tolerance, and the alert quotes its\n" +
  "last lines. The lines are neither encrypted nor authenticated.";
const EXIT_HELP = "\nExit code 1: a node's reports do not reach all others, or are not tested yet.";

export function addCrashReportsCommands(program: Command, cli: Cli): void {
  const parent = program
    .command(NAME)
    .description("fail over at once when a node's kernel crashes")
    .addHelpText("after", HELP);
  const enabling = parent
    .command("enable")
    .description("point every node's netconsole at its peers, and test the paths")
    .option("--on-bridge", "also use a bridge; from Linux 6.12 on, no container can attach to it")
    .addHelpText("after", EXIT_HELP);
  addChangeAction(cli, enabling, enable);
  const disabling = parent.command("disable").description("stop sending and using crash reports");
  addChangeAction(cli, disabling, disable);
  const status = parent
    .command("status")
    .description("show which nodes each node's crash reports reach")
    .addHelpText("after", EXIT_HELP);
  addQueryAction(cli, status, async (_, { outputAs }: OutputOption) => {
    const state = await readState(await cli.client());
    if (outputAs === "json") cli.printJson(state);
    else for (const line of renderCrashReports(state)) cli.print(line);
    return isWorking(state) ? EXIT.ok : EXIT.error;
  });
}

async function enable(cli: Cli, { onBridge = false }: { onBridge?: boolean }): Promise<number> {
  const client = await cli.client();
  const { node } = await client.status();
  const changed = await setProperties(cli, onBridge ? [NAME, ON_BRIDGE] : [NAME], true);
  // A node shows its earlier refusal of the bridge until it has tested the path again
  const isFinal = changed.includes(ON_BRIDGE) ? isWorking : isSettled;
  const tested = async (): Promise<CrashReportsState | null> => {
    const state = await readState(client);
    return isFinal(state) ? state : null;
  };
  const state = (await pollUntil(tested, { seconds: TEST_SECONDS })) ?? (await readState(client));
  cli.note({ ...state });
  for (const line of renderCrashReports(state)) cli.print(line);
  const warning = await kdumpWarning(await fetchCib(client), node);
  if (warning !== null) cli.printText(warning);
  return isWorking(state) ? EXIT.ok : EXIT.error;
}

async function disable(cli: Cli): Promise<number> {
  await setProperties(cli, [NAME, ON_BRIDGE], false);
  cli.note({ enabled: false });
  cli.printText("Crash reports are disabled. A crashed node is fenced after pause-tolerance.");
  return EXIT.ok;
}

/** Returns the names of the properties that had another value. */
async function setProperties(
  cli: Cli,
  names: readonly (typeof NAME | typeof ON_BRIDGE)[],
  value: boolean,
): Promise<readonly string[]> {
  const cib = await fetchCib(await cli.client());
  const changed = names.filter((name) => clusterValue(cib, name) !== value);
  const settings = new Map(changed.map((name) => [name, String(value)]));
  if (changed.length > 0) await performRoutine(cli, [{ kind: "property", settings }]);
  return changed;
}

async function readState(client: QuorateClient): Promise<CrashReportsState> {
  const { transientAttribute } = await import("@quorate/replica");
  const [cib, status] = await Promise.all([fetchCib(client), client.status()]);
  const enabled = clusterValue(cib, NAME);
  const nodes = status.nodes.map(({ name, online }) => {
    const result = parseCrashReportStatus(transientAttribute(cib, name, CRASH_REPORTS_ATTRIBUTE));
    return { name, online, test: online && enabled ? result : null };
  });
  return { enabled, nodes };
}
