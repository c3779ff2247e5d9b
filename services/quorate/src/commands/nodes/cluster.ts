/**
 * `quorate cluster stop` and `start`. Each makes one request and then only watches: the DC does the
 * work. Source: docs/adr/0042-cluster-stop.md.
 */
import { CLUSTER_STOP_DOCUMENT } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  addChangeAction,
  parseSeconds,
  pollUntil,
} from "@quorate/cli";
import { QuorateError, isQuorateError } from "@quorate/core";
import { isOpenRun, runCommand, runTitle } from "@quorate/replica";
import { type ClusterStatus, isWitness } from "@quorate/wire";
import { type Command, Option } from "commander";
import { awaitDisarmed } from "./await-watchdog-disarmed.ts";
import { isReachable, isStopped, offText, stopObstacles } from "./cluster-state.ts";
import { leftRunningText } from "./left-running.ts";

const WAIT_SECONDS = 600;
/** Covers an election, and services that were started a moment ago. */
const DC_SECONDS_MAX = 30;
const STOPPED =
  "The cluster is stopped. You can power off the nodes in any order. It starts again when all " +
  "of them have been off, or with: quorate cluster start";

interface Options {
  readonly wait: number;
  readonly force?: boolean;
}

export function addClusterCommands(program: Command, cli: Cli): void {
  const cluster = program.command("cluster").description("stop and start the whole cluster");
  const wait = (): Option =>
    new Option("--wait <seconds>", "how long to wait; 0 returns at once")
      .argParser(parseSeconds)
      .default(WAIT_SECONDS);
  const stopCommand = cluster
    .command("stop")
    .description("stop all resources and take all nodes out, so that they can be powered off")
    .addOption(wait());
  addChangeAction(cli, stopCommand, stop);
  const startCommand = cluster
    .command("start")
    .description("start a stopped cluster, or cancel its stop")
    .addOption(wait())
    .option("--force", "start although a resource has failed to stop; its node is then fenced");
  addChangeAction(cli, startCommand, start);
}

async function stop(cli: Cli, { wait }: Options): Promise<number> {
  const client = await cli.client();
  const first = await client.status();
  // The other nodes may be off already
  if (isStopped(first) && !first.haveQuorum) {
    cli.printText(`The cluster was stopped when ${first.node} last had quorum`);
    return EXIT.ok;
  }
  const before = await statusWithDc(cli, wait);
  if (!(await isRequested(cli))) {
    failIfAny("nothing was stopped", [...(await runObstacles(cli)), ...stopObstacles(before)]);
  }
  // A repeated request holds nodes that were powered on since the first one
  await request(cli, "stop");
  if (wait === 0) {
    cli.printText("The cluster is stopping. To wait for that, run: quorate cluster stop");
    return EXIT.ok;
  }
  if (!isStopped(before)) cli.printText("Stopping all resources");
  const stopped = await awaitStopped(cli, wait);
  for (const { name } of stopped.nodes) await awaitDisarmed(cli, stopped, { name, seconds: wait });
  cli.printText(STOPPED);
  // A node that was stopped earlier may have kept unmanaged resources
  for (const { name } of before.nodes.filter((node) => !node.online && !isWitness(node))) {
    const running = await leftRunningText(cli, name);
    if (running !== null) cli.environment.writeError(`warning: ${running}\n`);
  }
  return EXIT.ok;
}

/** A rolling run may be installing packages on a node, or cutting its power. */
async function runObstacles(cli: Cli): Promise<readonly string[]> {
  const run = await (await cli.client()).getRun();
  if (run === null || !isOpenRun(run)) return [];
  return [`the ${runTitle(run)} is ${run.state}. Let it finish, or run: ${runCommand(run)} abort`];
}

async function awaitStopped(cli: Cli, seconds: number): Promise<ClusterStatus> {
  const client = await cli.client();
  const poll = async (): Promise<ClusterStatus | null> => {
    const status = await client.status();
    if (!(await isRequested(cli)))
      throw new CommandFailure(EXIT.error, "the stop was cancelled by `quorate cluster start`");
    if (isStopped(status)) return status;
    failIfAny("the stop has halted, and continues once this is fixed", stopObstacles(status));
    return null;
  };
  const stopped = await pollUntil(poll, { seconds });
  if (stopped !== null) return stopped;
  const message =
    `the cluster has not stopped within ${seconds} s, and is still trying: see ` +
    "`quorate status`. A node that is powered off now is fenced. To cancel: quorate cluster start";
  throw new CommandFailure(EXIT.timeout, message);
}

async function start(cli: Cli, { wait, force = false }: Options): Promise<number> {
  const client = await cli.client();
  const before = await statusWithDc(cli, wait);
  const wasRequested = await isRequested(cli);
  if (wasRequested && !force && !isStopped(before)) refuseAfterFailedStop(before);
  if (wasRequested) await request(cli, "");
  if (wait === 0) {
    cli.printText(wasRequested ? "The cluster is starting" : "The cluster was not stopped");
    return EXIT.ok;
  }
  const poll = async (): Promise<ClusterStatus | null> => {
    const status = await client.status();
    return (isStopped(status) && !status.haveQuorum) || joining(status).length > 0 ? null : status;
  };
  const after =
    wasRequested || isStopped(before) ? await pollUntil(poll, { seconds: wait }) : before;
  if (after === null) {
    const message = `not all nodes have joined within ${wait} s: see \`quorate status\``;
    throw new CommandFailure(EXIT.timeout, message);
  }
  for (const node of after.nodes.filter((one) => !one.online && !isWitness(one))) {
    if (!isReachable(after, node)) cli.printText(offText(node.name));
    else if (node.shutdown)
      cli.printText(`${node.name} stays out until you run: quorate node start ${node.name}`);
  }
  if (isStopped(after)) {
    const message = "every reachable node was stopped, so the cluster waits for the first to join";
    throw new CommandFailure(EXIT.error, message);
  }
  cli.printText("The cluster is running. To wait for its resources, run: quorate wait healthy");
  return EXIT.ok;
}

function joining(status: ClusterStatus): ClusterStatus["nodes"] {
  return status.nodes.filter(
    (node) => isReachable(status, node) && !node.online && !node.shutdown && !isWitness(node),
  );
}

function refuseAfterFailedStop(status: ClusterStatus): void {
  if (!status.failedOperations.some(({ task }) => task === "stop")) return;
  const outcome =
    "a running cluster fences a node on which a stop has failed (--force accepts that)";
  failIfAny(outcome, stopObstacles(status));
}

function failIfAny(outcome: string, obstacles: readonly string[]): void {
  if (obstacles.length === 0) return;
  const lines = obstacles.map((text) => `  * ${text}`);
  throw new CommandFailure(EXIT.error, [`${outcome}:`, ...lines].join("\n"));
}

/** A node that has a DC also has the latest request. */
async function statusWithDc(cli: Cli, seconds: number): Promise<ClusterStatus> {
  const client = await cli.client();
  let status = await client.status();
  const poll = async (): Promise<true | null> => {
    status = await client.status();
    return status.dc !== null || null;
  };
  if (status.dc === null) await pollUntil(poll, { seconds: Math.min(seconds, DC_SECONDS_MAX) });
  if (status.dc !== null) return status;
  const off = status.nodes.filter((node) => !isReachable(status, node)).map(({ name }) => name);
  const advice =
    off.length === 0
      ? "See `quorate status`"
      : `Power on ${off.join(", ")}, or run \`systemctl start quorate.target\` there`;
  const message = `${status.node} has no ${status.haveQuorum ? "DC" : "quorum"}, so nothing was changed. ${advice}`;
  throw new QuorateError("QUORATE_NO_QUORUM", message);
}

/** True from `quorate cluster stop` until the start is requested. */
export async function isRequested(cli: Cli): Promise<boolean> {
  const document = await (await cli.client()).getDocument(CLUSTER_STOP_DOCUMENT);
  return (document?.text ?? "") !== "";
}

async function request(cli: Cli, text: "stop" | ""): Promise<void> {
  const client = await cli.client();
  const name = CLUSTER_STOP_DOCUMENT;
  const expected = (await client.getDocument(name))?.version ?? 0;
  try {
    await client.putDocument({ name, expected, text, by: cli.environment.user });
  } catch (error) {
    // A power failure may run this command on all nodes at once
    const isRace = isQuorateError(error) && error.code === "QUORATE_CIB_STALE";
    if (!isRace || (await isRequested(cli)) !== (text !== "")) throw error;
  }
}
