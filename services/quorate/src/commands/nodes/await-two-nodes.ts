/**
 * The waits of `quorate node stop` in two-node mode. While both nodes vote, neither can commit
 * without the other, so a node must stay up until only one voter is left.
 */
import { type Cli, CommandFailure, EXIT, pollUntil } from "@quorate/cli";
import type { ClusterStatus } from "@quorate/wire";

/** The DC takes the vote with one log entry. The remaining time allows for a leader election. */
const HANDOVER_SECONDS_MAX = 30;
const TAKING_OVER: ReadonlySet<string> = new Set(["listening", "suspecting", "fencing"]);

/**
 * Waits while the connected node is about to continue alone, because it can commit no request until
 * then. `pause-tolerance` and the devices' timeouts decide how long that takes, so the only limit
 * is `seconds`. Returns the latest status.
 * @throws CommandFailure if the node still has no quorum after that time.
 */
export async function awaitPeerFailover(
  cli: Cli,
  status: ClusterStatus,
  seconds: number,
): Promise<ClusterStatus> {
  const isTakingOver = ({ twoNodes }: ClusterStatus): boolean =>
    TAKING_OVER.has(twoNodes?.phase ?? "");
  if (seconds === 0 || !isTakingOver(status)) return status;
  cli.printText(`waiting for quorum: ${status.twoNodes?.message}`);
  const client = await cli.client();
  const poll = async (): Promise<ClusterStatus | null> => {
    const now = await client.status();
    // A new sole voter lacks quorum until its membership service has the new member list
    const isElecting = !now.haveQuorum && now.votes.expected === 1;
    return isTakingOver(now) || isElecting ? null : now;
  };
  const latest = await pollUntil(poll, { seconds });
  if (latest !== null) return latest;
  const message =
    `${status.node} has no quorum after ${seconds} s, so nothing was stopped. ` +
    "See `quorate status`, and try again when it continues alone";
  throw new CommandFailure(EXIT.timeout, message);
}

export interface Handover {
  /** The node that is being stopped. */
  readonly name: string;
  readonly seconds: number;
  /** True if the other node is stopping too, or has left. The last node may stop in any case. */
  readonly isLast: boolean;
}

/**
 * Waits until one of two nodes has given up its vote. Returns at once if `seconds` is 0, or outside
 * two-node mode.
 * @throws CommandFailure if the node has left the cluster, and still votes after the timeout.
 */
export async function awaitVoteHandover(
  cli: Cli,
  status: ClusterStatus,
  { name, seconds, isLast }: Handover,
): Promise<void> {
  if (seconds === 0 || !isHandingOver(status)) return;
  const client = await cli.client();
  const limit = Math.min(seconds, HANDOVER_SECONDS_MAX);
  const poll = async (): Promise<true | null> => !isHandingOver(await client.status()) || null;
  if ((await pollUntil(poll, { seconds: limit })) !== null || isLast) return;
  const message =
    `${name} has left the cluster, but still has its vote after ${limit} s. If you power it off ` +
    "now, the other node has no quorum until it has fenced it: see `quorate status`";
  throw new CommandFailure(EXIT.timeout, message);
}

/** True if both nodes vote and can reach each other. Without contact no vote can be handed over. */
function isHandingOver({ twoNodes, votes, nodes }: ClusterStatus): boolean {
  if (twoNodes === undefined || twoNodes.phase === "off" || votes.expected !== 2) return false;
  return nodes.some(({ name, links }) => name === twoNodes.peer && links.some(({ up }) => up));
}
