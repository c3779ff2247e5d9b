/**
 * `quorate node stop` and `quorate node start`: a node leaves the cluster in good order, and takes
 * part again.
 */
import {
  type Cli,
  CommandFailure,
  EXIT,
  addToldChange,
  lookUntil,
  parseSeconds,
} from "@quorate/cli";
import { type ClusterStatus, type NodeStatus, isWitness } from "@quorate/wire";
import { type Command, Option } from "commander";
import { awaitDisarmed, armedWarning } from "./await-disarmed.ts";

/** As Pacemaker calls it, with the time at which it was asked for. */
const REQUEST = "shutdown";
const WAIT_SECONDS = 600;
/** In a row, of a node that was out before: for about as long as it takes a DC to let it in. */
const LOOKS_OUT = 4;

interface Waiting {
  readonly wait: number;
}

export function addLeaveCommands(node: Command, cli: Cli): void {
  const wait = (): Option =>
    new Option("--wait <seconds>", "how long to wait for it; 0: not at all")
      .argParser(parseSeconds)
      .default(WAIT_SECONDS);
  const leave = node
    .command("stop [node]")
    .description(
      "move all resources away and let the node leave the cluster, so that it can be switched off " +
        "(default: the node that answers)",
    )
    .addOption(wait());
  addToldChange(cli, leave, stop);
  const comeBack = node
    .command("start [node]")
    .description(
      "let a node that was stopped take part again; a restart of the machine does so too",
    )
    .addOption(wait());
  addToldChange(cli, comeBack, start);
}

async function stop(cli: Cli, wanted: string | undefined, { wait }: Waiting): Promise<number> {
  const client = await cli.client();
  const before = await client.status();
  if (isUnfounded(before, wanted)) {
    cli.printText("there is no cluster yet: nothing runs here");
    return EXIT.ok;
  }
  const target = nodeOf(before, wanted);
  if (isWitness(target)) return reportWitness(cli, target);
  const { name, online, unclean, pending } = target;
  let wasOut = !online && !pending;
  if (wasOut) {
    if (unclean) throw new CommandFailure(EXIT.error, lostText(name));
    // A node that answers may be on its way in: only a wish that follows in the log keeps it out
    if (name !== before.node || !before.haveQuorum) {
      if (before.haveQuorum) await awaitDisarmed(cli, before, { name, seconds: wait });
      cli.printText(outText(name) + (before.haveQuorum ? "" : armedWarning(target)));
      return EXIT.ok;
    }
  }
  const value = String(Math.floor(cli.environment.wallMs() / 1000));
  await client.setAttribute({ node: name, name: REQUEST, value });
  if (wait === 0) {
    cli.printText(`${name} leaves as soon as its resources have moved`);
    return EXIT.ok;
  }
  let told = -1;
  let looksOut = 0;
  let latest = before;
  const said = await until(cli, wait, (status) => {
    latest = status;
    const node = nodeOf(status, name);
    const isOut = !node.online && !node.pending;
    wasOut &&= isOut;
    if (wasOut && !node.unclean) {
      looksOut += 1;
      return looksOut < LOOKS_OUT ? null : outText(name);
    }
    // Fencing takes the wish away with all else that was known of the node
    if (node.unclean || (isOut && !node.shutdown)) {
      throw new CommandFailure(EXIT.error, lostText(name));
    }
    if (isOut) return leftText(name);
    if (node.resourceCount === 0 && isLast(status, name))
      return lastText(name) + armedWarning(node);
    if (node.resourceCount !== told && node.resourceCount > 0) {
      const resources =
        node.resourceCount === 1 ? "1 resource is" : `${node.resourceCount} resources are`;
      cli.printText(`${resources} still active on ${name}`);
    }
    told = node.resourceCount;
    return null;
  });
  if (said === null) {
    const message =
      `${name} has not left within ${wait} s, and goes on trying: \`quorate status\` shows what ` +
      `is still active there. If it is switched off now, it is fenced. To keep it in the cluster: quorate node start ${name}`;
    throw new CommandFailure(EXIT.timeout, message);
  }
  await awaitDisarmed(cli, latest, { name, seconds: wait });
  cli.printText(said);
  return EXIT.ok;
}

async function start(cli: Cli, wanted: string | undefined, { wait }: Waiting): Promise<number> {
  const client = await cli.client();
  const before = await founded(cli, wanted, wait);
  const target = nodeOf(before, wanted);
  if (isWitness(target)) return reportWitness(cli, target);
  const { name, shutdown, online } = target;
  // A node that has just started may not know yet that it was stopped
  if (shutdown || name === before.node) {
    await client.setAttribute({ node: name, name: REQUEST, value: null });
  }
  if (!shutdown) {
    cli.printText(
      `${name} ${online ? "takes part" : "was not stopped: it takes part as soon as its services run"}`,
    );
    return EXIT.ok;
  }
  if (wait > 0) {
    const isBack = await until(cli, wait, (status) => nodeOf(status, name).online || null);
    if (isBack === null) {
      const message = `${name} may take part again, and has not joined within ${wait} s. Do its services run?`;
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

/** The state of the cluster as soon as there is one, or the last one before the time was over. */
async function founded(
  cli: Cli,
  wanted: string | undefined,
  seconds: number,
): Promise<ClusterStatus> {
  const client = await cli.client();
  const first = await client.status();
  if (!isUnfounded(first, wanted) || seconds === 0) return first;
  cli.printText(`there is no cluster yet: ${first.warnings[0] ?? "the other nodes are awaited"}`);
  const later = await until(cli, seconds, (status) =>
    isUnfounded(status, wanted) ? null : status,
  );
  return later ?? first;
}

/** The node that answers waits for the others to make the cluster with it. */
function isUnfounded({ nodes, node: own, view }: ClusterStatus, wanted: string = own): boolean {
  return wanted === own && view === null && !nodes.some(({ name }) => name === own);
}

/** Null when the time is over. */
async function until<T>(
  cli: Cli,
  seconds: number,
  look: (status: ClusterStatus) => T | null,
): Promise<T | null> {
  const client = await cli.client();
  return lookUntil(async () => look(await client.status()), { seconds });
}

/** Nobody is left who could let it go. */
function isLast({ nodes }: ClusterStatus, name: string): boolean {
  return !nodes.some((node) => node.name !== name && node.online && !node.shutdown);
}

function nodeOf({ nodes, node: own }: ClusterStatus, wanted: string = own): NodeStatus {
  const found = nodes.find(({ name }) => name === wanted);
  if (found !== undefined) return found;
  const message = `the cluster has no node ${wanted}. \`quorate node list\` shows the nodes.`;
  throw new CommandFailure(EXIT.notFound, message);
}

function outText(name: string): string {
  return `${name} is not in the cluster: nothing of it runs`;
}

function leftText(name: string): string {
  return (
    `${name} has left the cluster, and nothing of it runs: it can be switched off, or its services ` +
    `stopped. It takes part again when the machine restarts, or with: quorate node start ${name}`
  );
}

function lastText(name: string): string {
  return `${name} is the last node, and runs nothing any more: it can be switched off`;
}

function lostText(name: string): string {
  return `${name} is lost, or could not stop its resources, and is fenced for it: see \`quorate status\``;
}
