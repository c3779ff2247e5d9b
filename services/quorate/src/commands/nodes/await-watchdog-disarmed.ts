/**
 * Waits for a node's watchdog to be disarmed, as the last step of `quorate node stop`. Only then is
 * it safe to stop the node's services.
 */
import { WATCHDOG_ATTRIBUTE, isWatchdogArmed } from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, pollUntil } from "@quorate/cli";
import type { ClusterStatus, NodeStatus } from "@quorate/wire";

/**
 * How long to wait for the watchdog to be disarmed. Disarming takes about four seconds (four
 * polls); the remaining time allows for a leader election.
 */
const DISARM_SECONDS_MAX = 30;

/**
 * Waits until the node's watchdog is disarmed. Returns at once if `seconds` is 0, or if the node is
 * not about to disarm its watchdog.
 * @throws CommandFailure if the watchdog is still armed after the timeout.
 */
export async function awaitDisarmed(
  cli: Cli,
  status: ClusterStatus,
  { name, seconds }: { readonly name: string; readonly seconds: number },
): Promise<void> {
  if (seconds === 0 || !isDisarming(status, name)) return;
  cli.printText(`waiting for ${name} to disarm its watchdog`);
  const client = await cli.client();
  const limit = Math.min(seconds, DISARM_SECONDS_MAX);
  const poll = async (): Promise<true | null> => !isDisarming(await client.status(), name) || null;
  if ((await pollUntil(poll, { seconds: limit })) !== null) return;
  const message =
    `${name} has left the cluster, but its watchdog is still armed ` +
    `after ${limit} s and may reset ` +
    "the machine. Disarming needs quorum: see `journalctl -u quorate-watchdog` there";
  throw new CommandFailure(EXIT.timeout, message);
}

/** Returns a warning to append if the node's watchdog is still armed, or else an empty string. */
export function armedWarning(node: NodeStatus): string {
  if (!isArmed(node)) return "";
  return (
    ". Its watchdog is still armed, and will reset the machine if " +
    "quorum is lost or the services stop"
  );
}

/**
 * True if the node has left the cluster, is still reachable, and has not disarmed its watchdog yet.
 * Unreachable nodes are excluded, because such a node may already be powered off and would never
 * report a disarmed watchdog.
 */
function isDisarming({ nodes, node: self }: ClusterStatus, name: string): boolean {
  const node = nodes.find((one) => one.name === name);
  if (node === undefined || node.online || node.pending) return false;
  return isArmed(node) && (name === self || node.links.some(({ up }) => up));
}

function isArmed({ attributes, bootId }: NodeStatus): boolean {
  return isWatchdogArmed(attributes[WATCHDOG_ATTRIBUTE] ?? null, bootId);
}
