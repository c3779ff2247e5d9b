/** `quorate upgrade restart`: restarts this node's services that run an outdated version. */
import { type Cli, CommandFailure, EXIT, pollUntil } from "@quorate/cli";
import { reasonOf } from "@quorate/core";
import type { ResourceStatus } from "@quorate/wire";
import { unmetCondition } from "../status/wait-goal.ts";
import { BUS_UNIT, type LocalServices, type ServiceState } from "./local-services.ts";

const NOTIFIER = "quorate-notifier.service";
const AGENT_UNITS = ["quorate-executor.service", "quorate-node.service"];
const ONLINE_SECONDS = 60;

export interface RestartOptions {
  readonly dryRun?: boolean;
  /** How long to wait for all nodes before each restart. */
  readonly seconds?: number;
}

/** Restarts the outdated services. After an interruption, running it again resumes the work. */
export async function restartOutdated(
  cli: Cli,
  services: LocalServices,
  { dryRun = false, seconds = ONLINE_SECONDS }: RestartOptions,
): Promise<number> {
  const units = unitsToRestart(await services.list());
  cli.note({ services: units });
  if (units.length === 0) {
    cli.printText("No service of this node runs another version than the installed one");
  } else if (dryRun) {
    for (const unit of units) cli.print(`Would restart ${unit}`);
  } else {
    await restartInOrder(cli, services, { units, seconds });
  }
  return EXIT.ok;
}

function unitsToRestart(states: readonly ServiceState[]): readonly string[] {
  const isRunning = states.some(({ unit, state }) => unit !== BUS_UNIT && state !== "stopped");
  if (!isRunning) return [];
  // An interrupted run may have left the notifier stopped
  const isLeftStopped = ({ unit, state, isEnabled }: ServiceState): boolean =>
    unit === NOTIFIER && state === "stopped" && isEnabled;
  return states
    .filter((one) => one.state === "outdated" || isLeftStopped(one))
    .map(({ unit }) => unit);
}

async function restartInOrder(
  cli: Cli,
  services: LocalServices,
  { units, seconds }: { readonly units: readonly string[]; readonly seconds: number },
): Promise<void> {
  const restart = async (unit: string): Promise<void> => {
    await services.control("restart", unit);
    if (unit === BUS_UNIT) await awaitBus(services, seconds);
    cli.print(`Restarted ${unit}`);
  };
  const hasNotifier = units.includes(NOTIFIER);
  await awaitAllNodes(services, seconds);
  // The notifier stops first, so that no event reaches its recipients twice
  if (hasNotifier) await services.control("stop", NOTIFIER);
  try {
    for (const unit of units.filter((one) => one !== NOTIFIER)) {
      if (AGENT_UNITS.includes(unit)) await awaitLocalOperations(services, seconds);
      await restart(unit);
      await awaitAllNodes(services, seconds);
    }
  } finally {
    if (hasNotifier) await restart(NOTIFIER);
  }
  // The new policy-engine may have changed the settings of nats-server, and restarted it again
  if (units.includes(BUS_UNIT)) await awaitBus(services, seconds);
}

/** A node stays online without its nats-server, so `awaitAllNodes` would miss a broken one. */
async function awaitBus(services: LocalServices, seconds: number): Promise<void> {
  const poll = async (): Promise<true | null> => (await services.isBusUp()) || null;
  if ((await pollUntil(poll, { seconds })) !== null) return;
  const message =
    `nats-server does not answer ${seconds} s after its restart. Upgrade no other node yet. ` +
    `Check \`journalctl -u ${BUS_UNIT} -n 50\`, then run this command again`;
  throw new CommandFailure(EXIT.timeout, message);
}

/** An operation that outlasts its executor fails, and a failed stop gets the node fenced. */
async function awaitLocalOperations(services: LocalServices, seconds: number): Promise<void> {
  let running = "the status is unavailable";
  const poll = async (): Promise<true | null> => {
    const { node, resources } = await services.status();
    running = operationsOn(node, resources).join(", ");
    return running === "" || null;
  };
  if ((await pollUntil(poll, { seconds })) !== null) return;
  const message =
    `a restart of the executor would interrupt operations on this node: ${running}. ` +
    "Run this command again when they have ended";
  throw new CommandFailure(EXIT.timeout, message);
}

function operationsOn(node: string, resources: readonly ResourceStatus[]): readonly string[] {
  return resources.flatMap(({ id, pendingNode, pendingTask, children }) =>
    pendingNode === node ? [`${id} (${pendingTask})`] : operationsOn(node, children),
  );
}

/** Waits until all nodes are online and vote, so that a restart cannot cost the quorum for long. */
async function awaitAllNodes(services: LocalServices, seconds: number): Promise<void> {
  let lack = "";
  const poll = async (): Promise<true | null> => {
    const status = await services.status().catch((error: unknown) => {
      lack = reasonOf(error);
      throw error;
    });
    const { present, expected } = status.votes;
    const votes = present < expected ? `only ${present} of ${expected} votes are present` : "";
    const { isInTransition: _ignored, ...rest } = status;
    const ofNodes = { ...rest, resources: [], conditions: [] };
    lack = unmetCondition({ kind: "healthy" }, ofNodes) ?? votes;
    return lack === "" || null;
  };
  if ((await pollUntil(poll, { seconds })) !== null) return;
  const message =
    `services are restarted only while all nodes are online, but after ${seconds} s ${lack}. ` +
    "See `quorate status`, then run this command again";
  throw new CommandFailure(EXIT.timeout, message);
}
