/** `quorate recover`: a new cluster of this node's data, when the majority is lost for good. */
import { setTimeout as sleep } from "node:timers/promises";
import type { QuorateClient, RecoveryPlan } from "@quorate/client";
import { type Cli, CommandFailure, EXIT, addToldChange } from "@quorate/cli";
import { localTimeText } from "@quorate/terminal";
import { QuorateError, isQuorateError } from "@quorate/core";
import type { Command } from "commander";

interface Options {
  readonly forceNewCluster?: boolean;
  readonly cluster?: string;
}

const DOING = "quorate recover --force-new-cluster";
/** The policy-engine begins again, and elects itself. */
const WAIT_MS = 30_000;
const LOOK_MS = 250;

export function addRecoverCommand(program: Command, cli: Cli): void {
  const command = program
    .command("recover")
    .description(
      "say what would become of this node's data if the majority were lost for good; " +
        "with --force-new-cluster go on with them alone",
    )
    .option("--force-new-cluster", "make a new cluster in which only this node votes")
    .option("--cluster <name>", "name of the cluster, instead of being asked for it");
  addToldChange(cli, command, recover);
}

async function recover(cli: Cli, { forceNewCluster = false, cluster }: Options): Promise<number> {
  const address = await cli.address();
  if (!address.startsWith("unix:")) {
    const message = `run this on the node itself: ${address} is reached over the network`;
    throw new CommandFailure(EXIT.usage, message);
  }
  const client = await cli.client();
  const plan = await client.planRecovery();
  const { options } = await client.status();
  cli.printText(planText(plan, options.stonithEnabled));
  if (!forceNewCluster) {
    const next =
      plan.refused === null ? `To do it: ${DOING}` : `It cannot be done now: ${plan.refused}`;
    cli.printText(`Nothing was changed. ${next}`);
    return EXIT.ok;
  }
  if (plan.refused !== null) throw new QuorateError("QUORATE_UNSAFE", plan.refused);
  const typed = cluster ?? (await askName(cli));
  await client.recover({ cluster: typed, by: cli.environment.user });
  cli.printText(doneText(plan, await isLeading(client, plan.node)));
  return EXIT.ok;
}

async function askName({ environment }: Cli): Promise<string> {
  const question = "To go on, type the name of the cluster: ";
  const typed = (await environment.askLine?.(question)) ?? null;
  if (typed !== null) return typed.trim();
  const message =
    "nothing was changed. Without a terminal give the name of the cluster with --cluster";
  throw new CommandFailure(EXIT.usage, message);
}

function planText({ cluster, node, cutOff, newestMs }: RecoveryPlan, isFencing: boolean): string {
  const others = cutOff.length === 0 ? "none" : cutOff.join(", ");
  const known = newestMs === 0 ? "nothing" : `up to ${localTimeText(newestMs)}`;
  const disabled = [
    "  * FENCING IS DISABLED: the resources of the others start here at once, off or not",
  ];
  return [
    `A new cluster ${cluster} of the data of ${node}, for a majority that is lost for good:`,
    `  * Known on ${node}: ${known}. What the others did later is gone`,
    `  * Cut off: ${others}. Their stores have no part in the new cluster, if they come back`,
    "  * Nothing that may run there is started before each of them is known to be off",
    ...(isFencing ? [] : disabled),
    "  * Do this on ONE node only: two that do it are two clusters, and write to the same disks",
  ].join("\n");
}

function doneText({ cluster, node, cutOff }: RecoveryPlan, isThere: boolean): string {
  const state = isThere
    ? `${node} leads the new cluster ${cluster}.`
    : `The new cluster ${cluster} is stored, and ${node} does not lead it yet: see quorate status.`;
  return [
    `${state} For each of ${cutOff.join(", ")}:`,
    "  * Switch it off, unless a fence device does it, and vouch for it: quorate fence confirm NODE",
    "  * Then take it in again with an empty store, or for good out: quorate node replace NODE, or remove",
  ].join("\n");
}

async function isLeading(client: QuorateClient, node: string): Promise<boolean> {
  const untilMs = performance.now() + WAIT_MS;
  while (performance.now() < untilMs) {
    try {
      if ((await client.status()).dc === node) return true;
    } catch (error) {
      if (!isQuorateError(error)) throw error; // it is away for a moment
    }
    await sleep(LOOK_MS);
  }
  return false;
}
