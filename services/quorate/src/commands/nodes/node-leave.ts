/**
 * `quorate node stop` makes a node leave the cluster cleanly, and `quorate node start` makes the
 * node rejoin.
 */
import {
  type Cli,
  CommandFailure,
  EXIT,
  addChangeAction,
  pollUntil,
  parseSeconds,
  writeWarnings,
} from "@quorate/cli";
import { type ClusterStatus, type NodeStatus, isWitness } from "@quorate/wire";
import { type Command, Option } from "commander";
import { outagesWithout } from "../../targets/outage-warnings.ts";
import { awaitPeerFailover, awaitVoteHandover } from "./await-two-nodes.ts";
import { awaitDisarmed, armedWarning } from "./await-watchdog-disarmed.ts";
import { isRequested } from "./cluster.ts";
import {
  hasResourcesToStop,
  isReachable,
  isStopped,
  offText,
  quorumWarning,
} from "./cluster-state.ts";
import { leftRunningText } from "./left-running.ts";
import { refuseIfHeld, requestLeave, withdrawLeave } from "./leave-request.ts";

const WAIT_SECONDS = 600;
/**
 * The number of consecutive polls in which a node must be offline before it counts as stopped.
 * These polls take about as long as the DC needs to admit a joining node.
 */
const OFFLINE_POLLS = 4;

const STAYS_OUT = ". It stays out when the cluster starts, until it is rebooted or started";

interface Waiting {
  readonly wait: number;
}

interface StopOptions extends Waiting {
  readonly systemShutdown?: boolean;
}

export function addLeaveCommands(node: Command, cli: Cli): void {
  const wait = (): Option =>
    new Option("--wait <seconds>", "how long to wait; 0 returns at once")
      .argParser(parseSeconds)
      .default(WAIT_SECONDS);
  const leave = node
    .command("stop [node]")
    .description(
      "move all resources off a node and take it out of the cluster, so that it can be " +
        "powered off (default: the connected node)",
    )
    .addOption(wait())
    .option(
      "--system-shutdown",
      "the node's services end regardless: also stop resources that an unmanaged one uses",
    );
  addChangeAction(cli, leave, stop);
  const startCommand = node
    .command("start [node]")
    .description("let a stopped node rejoin the cluster (a reboot also does this)")
    .addOption(wait());
  addChangeAction(cli, startCommand, start);
}

async function stop(cli: Cli, wanted: string | undefined, options: StopOptions): Promise<number> {
  const { wait, systemShutdown = false } = options;
  const client = await cli.client();
  const startedMs = performance.now();
  const before = await awaitPeerFailover(cli, await client.status(), wait);
  // Both waits share one limit, which the timeout of quorate-leave.service exceeds
  const leftSeconds = Math.max(wait - (performance.now() - startedMs) / 1000, Math.min(wait, 1));
  if (isAwaitingBootstrap(before, wanted)) {
    cli.printText("there is no cluster yet, so there is nothing to stop");
    return EXIT.ok;
  }
  const target = nodeOf(before, wanted);
  const { name, online, unclean, pending } = target;
  if (isStopped(before) && !isWitness(target)) {
    const now = before.haveQuorum ? await leaveStoppedCluster(cli, target) : before;
    if (!isStopped(now)) return stop(cli, name, options);
    // If the start came first, the DC may be admitting the node right now
    if (!now.haveQuorum || (await isRequested(cli))) {
      if (now.haveQuorum) await awaitDisarmed(cli, now, { name, seconds: wait });
      cli.printText(
        (await outText(cli, name)) + (now.haveQuorum ? STAYS_OUT : armedWarning(target)),
      );
      return EXIT.ok;
    }
  }
  if (online && before.haveQuorum && !systemShutdown) await refuseIfHeld(cli, before, name);
  if (online && before.haveQuorum && !systemShutdown && target.resourceCount > 0)
    writeWarnings(cli, await outagesWithout(cli, name));
  const warning = isReachable(before, target) ? quorumWarning(before, name) : null;
  if (warning !== null) cli.environment.writeError(`warning: ${warning}\n`);
  if (isWitness(target)) return reportWitness(cli, target);
  let wasOut = !online && !pending;
  if (wasOut) {
    if (unclean) throw new CommandFailure(EXIT.error, lostText(name));
    // The node is already offline, so there is normally nothing to do. The exception is the node to
    // which this command is connected, if that node has quorum: it may be about to join, so it
    // still needs a shutdown request
    if ((name !== before.node && !isStopped(before)) || !before.haveQuorum) {
      if (before.haveQuorum) await awaitSafeToStop(cli, before, { name, seconds: wait });
      cli.printText((await outText(cli, name)) + (before.haveQuorum ? "" : armedWarning(target)));
      return EXIT.ok;
    }
  }
  await requestLeave(cli, target, systemShutdown);
  if (wait === 0) {
    cli.printText(`${name} will leave as soon as its resources have moved`);
    return EXIT.ok;
  }
  let printedCount = -1;
  let offlinePolls = 0;
  let latest = before;
  const outcome = await until(cli, leftSeconds, (status) => {
    latest = status;
    if (isStopped(status) && !wasOut) return outText;
    const node = nodeOf(status, name);
    const isOut = !node.online && !node.pending;
    wasOut &&= isOut;
    if (wasOut && !node.unclean) {
      offlinePolls += 1;
      return offlinePolls < OFFLINE_POLLS ? null : outText;
    }
    // If the node is offline and its `shutdown` attribute is gone, the node was fenced: fencing
    // clears all transient attributes
    if (node.unclean || (isOut && !node.shutdown)) {
      throw new CommandFailure(EXIT.error, lostText(name));
    }
    if (isOut) return leftText;
    if (!hasResourcesToStop(status, node) && isLast(status, name))
      return async () => (await lastText(cli, name)) + armedWarning(node);
    if (node.resourceCount !== printedCount && node.resourceCount > 0) {
      const resources =
        node.resourceCount === 1 ? "1 resource is" : `${node.resourceCount} resources are`;
      cli.printText(`${resources} still active on ${name}`);
    }
    printedCount = node.resourceCount;
    return null;
  });
  if (outcome === null) {
    const message =
      `${name} has not left within ${wait} s, and is still trying: see ` +
      `\`quorate status\` for its ` +
      `active resources. If you power it off now, it will be fenced. ` +
      `To cancel: quorate node start ${name}`;
    throw new CommandFailure(EXIT.timeout, message);
  }
  await awaitSafeToStop(cli, latest, { name, seconds: wait });
  cli.printText(await outcome(cli, name));
  return EXIT.ok;
}

/** Keeps the node out when the cluster starts, and returns the status after that. */
async function leaveStoppedCluster(cli: Cli, target: NodeStatus): Promise<ClusterStatus> {
  const client = await cli.client();
  try {
    await requestLeave(cli, target);
  } catch (error) {
    // The other nodes may be shutting down at the same time
    if ((await client.status()).haveQuorum) throw error;
  }
  return client.status();
}

/** Waits until the services of a node that runs no resources can stop without harm. */
async function awaitSafeToStop(
  cli: Cli,
  status: ClusterStatus,
  node: { readonly name: string; readonly seconds: number },
): Promise<void> {
  if (!isStopped(status))
    await awaitVoteHandover(cli, status, { ...node, isLast: isLast(status, node.name) });
  await awaitDisarmed(cli, status, node);
}

async function start(cli: Cli, wanted: string | undefined, { wait }: Waiting): Promise<number> {
  const before = await waitForBootstrap(cli, wanted, wait);
  const target = nodeOf(before, wanted);
  if (isWitness(target)) return reportWitness(cli, target);
  const { name, shutdown, online } = target;
  // If the target is the node to which this command is connected, clear the shutdown request even
  // if the status shows none. Just after a node starts, its status may not show the request yet
  if (shutdown || name === before.node) await withdrawLeave(cli, name);
  if (isStopped(before) && (!before.haveQuorum || (await isRequested(cli)))) {
    cli.printText(`${name} joins when the cluster starts. To start it: quorate cluster start`);
    return EXIT.ok;
  }
  if (!isReachable(before, target)) cli.environment.writeError(`${offText(name)}\n`);
  if (!shutdown) {
    cli.printText(
      `${name} ` +
        `${online ? "is online" : "was not stopped: it will join as soon as its services are running"}`,
    );
    return EXIT.ok;
  }
  if (wait > 0) {
    const isBack = await until(cli, wait, (status) => nodeOf(status, name).online || null);
    if (isBack === null) {
      const message =
        `${name} is allowed to rejoin, but has not within ${wait} ` +
        `s. Are its services running?`;
      throw new CommandFailure(EXIT.timeout, message);
    }
  }
  cli.printText(`${name} may run resources again`);
  return EXIT.ok;
}

function reportWitness(cli: Cli, { name }: NodeStatus): number {
  cli.printText(`${name} is a witness: it runs no resources, and votes while its services run`);
  return EXIT.ok;
}

/**
 * Waits for the cluster to bootstrap and returns its status. On timeout, returns the status that
 * was read before the wait.
 */
async function waitForBootstrap(
  cli: Cli,
  wanted: string | undefined,
  seconds: number,
): Promise<ClusterStatus> {
  const client = await cli.client();
  const first = await client.status();
  if (!isAwaitingBootstrap(first, wanted) || seconds === 0) return first;
  cli.printText(`there is no cluster yet: ${first.warnings[0] ?? "waiting for the other nodes"}`);
  const later = await until(cli, seconds, (status) =>
    isAwaitingBootstrap(status, wanted) ? null : status,
  );
  return later ?? first;
}

/**
 * True if the target is the node to which this command is connected, and that node is still waiting
 * to bootstrap the cluster.
 */
function isAwaitingBootstrap(
  { nodes, node: own, view }: ClusterStatus,
  wanted: string = own,
): boolean {
  return wanted === own && view === null && !nodes.some(({ name }) => name === own);
}

/** Polls the status until the callback returns a value. Returns null on timeout. */
async function until<T>(
  cli: Cli,
  seconds: number,
  poll: (status: ClusterStatus) => T | null,
): Promise<T | null> {
  const client = await cli.client();
  return pollUntil(async () => poll(await client.status()), { seconds });
}

/**
 * True if every other node is offline or shutting down, so that no node remains to record that the
 * node `name` has left.
 */
function isLast({ nodes }: ClusterStatus, name: string): boolean {
  return !nodes.some((node) => node.name !== name && node.online && !node.shutdown);
}

function nodeOf({ nodes, node: own }: ClusterStatus, wanted: string = own): NodeStatus {
  const found = nodes.find(({ name }) => name === wanted);
  if (found !== undefined) return found;
  const message = `the cluster has no node ${wanted}. See \`quorate node list\`.`;
  throw new CommandFailure(EXIT.notFound, message);
}

async function outText(cli: Cli, name: string): Promise<string> {
  const running = await leftRunningText(cli, name);
  if (running !== null) return `${name} is already offline. ${running}`;
  return `${name} is already offline and runs no resources`;
}

async function leftText(cli: Cli, name: string): Promise<string> {
  const running = await leftRunningText(cli, name);
  if (running !== null)
    return `${name} has left the cluster. ${running}. To let it rejoin: quorate node start ${name}`;
  return (
    `${name} has left the cluster and runs no resources. You can power it off or stop its ` +
    "services. It rejoins after a reboot, after `systemctl start quorate.target` if its services " +
    `were stopped, or else with: quorate node start ${name}`
  );
}

async function lastText(cli: Cli, name: string): Promise<string> {
  const running = await leftRunningText(cli, name);
  if (running !== null) return `${name} is the last node. ${running}`;
  return `${name} is the last node and has stopped all resources. You can power it off`;
}

function lostText(name: string): string {
  return (
    `${name} was lost or could not stop its resources, so it is ` +
    `being fenced: see \`quorate status\``
  );
}
