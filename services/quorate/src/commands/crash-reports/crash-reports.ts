/** `quorate crash-reports`: lets the nodes send their kernel crashes to each other. */
import { clusterValue } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputOption,
  addChangeAction,
  addQueryAction,
  fetchCib,
  pollUntil,
} from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import {
  CRASH_REPORTS_ATTRIBUTE,
  CRASH_REPORTS_LEVEL,
  parseCrashReportStatus,
} from "@quorate/core";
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

async function enable(cli: Cli): Promise<number> {
  const client = await cli.client();
  const { featureLevel, node } = await client.status();
  if (featureLevel < CRASH_REPORTS_LEVEL) {
    const remedy = "upgrade all nodes, then run `quorate upgrade finish`";
    throw new CommandFailure(EXIT.unsafe, `older versions cannot receive crash reports: ${remedy}`);
  }
  await setEnabled(cli, true);
  const tested = async (): Promise<CrashReportsState | null> => {
    const state = await readState(client);
    return isSettled(state) ? state : null;
  };
  const state = (await pollUntil(tested, { seconds: TEST_SECONDS })) ?? (await readState(client));
  cli.note({ ...state });
  for (const line of renderCrashReports(state)) cli.print(line);
  const warning = await kdumpWarning(await fetchCib(client), node);
  if (warning !== null) cli.printText(warning);
  return isWorking(state) ? EXIT.ok : EXIT.error;
}

async function disable(cli: Cli): Promise<number> {
  await setEnabled(cli, false);
  cli.note({ enabled: false });
  cli.printText("Crash reports are disabled. A crashed node is fenced after pause-tolerance.");
  return EXIT.ok;
}

async function setEnabled(cli: Cli, isEnabled: boolean): Promise<void> {
  if (clusterValue(await fetchCib(await cli.client()), NAME) === isEnabled) return;
  await performRoutine(cli, [{ kind: "property", settings: new Map([[NAME, String(isEnabled)]]) }]);
}

async function readState(client: QuorateClient): Promise<CrashReportsState> {
  const { transientAttribute } = await import("@quorate/replica");
  const [cib, status] = await Promise.all([fetchCib(client), client.status()]);
  const enabled = clusterValue(cib, NAME) && status.featureLevel >= CRASH_REPORTS_LEVEL;
  const nodes = status.nodes.map(({ name, online }) => {
    const result = parseCrashReportStatus(transientAttribute(cib, name, CRASH_REPORTS_ATTRIBUTE));
    return { name, online, test: online && enabled ? result : null };
  });
  return { enabled, nodes };
}
