/**
 * `quorate recover`: forms a new cluster from this node's data after a permanent loss of quorum.
 */
import type { QuorateClient, RecoveryPlan } from "@quorate/client";
import { type Cli, CommandFailure, EXIT, addChangeAction, pollUntil } from "@quorate/cli";
import { localTimeText } from "@quorate/terminal";
import { QuorateError } from "@quorate/core";
import type { TwoNodesStatus } from "@quorate/wire";
import type { Command } from "commander";

interface Options {
  readonly forceNewCluster?: boolean;
  readonly cluster?: string;
}

const RECOVER_COMMAND = "quorate recover --force-new-cluster";
/** How long to wait for the policy-engine to restart and elect itself leader. */
const WAIT_SECONDS = 30;

export function addRecoverCommand(program: Command, cli: Cli): void {
  const command = program
    .command("recover")
    .description(
      "show how this node could recover from a permanent loss of quorum; " +
        "--force-new-cluster performs the recovery",
    )
    .option("--force-new-cluster", "form a new cluster in which only this node votes")
    .option("--cluster <name>", "confirm with the cluster name instead of at a prompt");
  addChangeAction(cli, command, recover);
}

async function recover(cli: Cli, { forceNewCluster = false, cluster }: Options): Promise<number> {
  const address = await cli.address();
  if (!address.startsWith("unix:")) {
    const message = `run this on the node itself: ${address} is a remote connection`;
    throw new CommandFailure(EXIT.usage, message);
  }
  const client = await cli.client();
  const plan = await client.planRecovery();
  const { options, twoNodes } = await client.status();
  cli.printText(planText(plan, options.stonithEnabled));
  for (const line of twoNodes === undefined ? [] : twoNodeLines(plan, twoNodes))
    cli.printText(line);
  if (!forceNewCluster) {
    const next =
      plan.refused === null
        ? `To recover, run: ${RECOVER_COMMAND}`
        : `Recovery is not possible now: ${plan.refused}`;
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
  const question = "To continue, type the cluster name: ";
  const typed = (await environment.askLine?.(question)) ?? null;
  if (typed !== null) return typed.trim();
  const message = "nothing was changed. Without a terminal, confirm with --cluster NAME";
  throw new CommandFailure(EXIT.usage, message);
}

function planText({ cluster, node, cutOff, newestMs }: RecoveryPlan, isFencing: boolean): string {
  const others = cutOff.length === 0 ? "none" : cutOff.join(", ");
  const known = newestMs === 0 ? "nothing" : `changes up to ${localTimeText(newestMs)}`;
  const disabled = [
    "  * FENCING IS DISABLED: their resources start here at once, even if those nodes still run",
  ];
  return [
    `Recovery forms a new cluster ${cluster} from the data on ${node}, ` +
      `after a permanent loss of quorum:`,
    `  * Stored on ${node}: ${known}. Later changes on other nodes are lost`,
    `  * Excluded nodes: ${others}. If they return, the new cluster ignores their data`,
    "  * Resources that may be running on them start only after those nodes are known to be off",
    ...(isFencing ? [] : disabled),
    "  * Run this on ONE node only, or two clusters will write to the same disks",
  ].join("\n");
}

/** Says what a node that waits for its peer may lose, or that the node needs no recovery. */
function twoNodeLines({ node }: RecoveryPlan, { peer, phase }: TwoNodesStatus): readonly string[] {
  if (phase === "cannot-fence" || phase === "fence-failed") {
    return [
      `  * NOT NEEDED: ${node} has every change. Power ${peer} off, then run: ` +
        `quorate fence confirm ${peer}`,
    ];
  }
  if (phase !== "waiting") return [];
  return [
    `  * DATA MAY BE LOST: ${peer} may have continued alone since then. Its configuration ` +
      `changes are discarded, and replicated data on ${node} (DRBD, databases) may lack its ` +
      "latest writes",
    `  * If ${peer} can still boot, start it instead: the cluster then continues without loss`,
  ];
}

function doneText({ cluster, node, cutOff }: RecoveryPlan, isThere: boolean): string {
  const state = isThere
    ? `${node} leads the new cluster ${cluster}.`
    : `The new cluster ${cluster} is stored, but ${node} is not its leader yet: see quorate status.`;
  return [
    `${state} For each of ${cutOff.join(", ")}:`,
    "  * Unless a fence device handles it, power it off and run: quorate fence confirm NODE",
    "    (watchdogs and SBD cannot fence these nodes)",
    "  * Then re-add it with an empty store (quorate node replace NODE) or remove it " +
      "(quorate node remove NODE)",
  ].join("\n");
}

async function isLeading(client: QuorateClient, node: string): Promise<boolean> {
  const poll = async (): Promise<true | null> => (await client.status()).dc === node || null;
  return (await pollUntil(poll, { seconds: WAIT_SECONDS })) !== null;
}
