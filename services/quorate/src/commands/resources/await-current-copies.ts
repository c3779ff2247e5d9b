/** Holds a planned switchover until the copy that it would promote is current. */
import type { Cib } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type PollOptions,
  pollUntil,
  writeWarnings,
} from "@quorate/cli";
import { isQuorateError } from "@quorate/core";
import {
  type Finding,
  blocksWork,
  runningCopies,
  switchoverFindings,
  switchoversIn,
} from "@quorate/health";
import { type Decision, readState } from "@quorate/scheduler";

/** Enough for a replica to reconnect after the previous switchover. */
const WAIT_SECONDS_MAX = 15;

/**
 * `decision` is the plan with the move. A promotion that replaces no primary is a recovery, and is
 * never held.
 * @throws CommandFailure, whose message ends with `advice`
 */
export async function awaitCurrentCopies(
  cli: Cli,
  decision: Decision,
  { advice, ...wait }: PollOptions & { readonly advice: string },
): Promise<void> {
  const switchovers = switchoversIn(decision);
  if (switchovers.length === 0) return;
  const client = await cli.client();
  const check = async (): Promise<readonly Finding[]> =>
    switchoverFindings(switchovers, await client.replication());
  let found = await check().catch((error: unknown) => {
    if (!isQuorateError(error) || error.code !== "QUORATE_FORBIDDEN") throw error;
    writeWarnings(cli, [`replication is not checked: ${error.message}`]);
    return [];
  });
  // Only an administrator can end any other fault
  if (found.some(blocksWork) && found.every(({ kind }) => kind === "replication")) {
    cli.printText(`Waiting for replication. ${found[0]!.summary}`);
    const poll = async (): Promise<true | null> => {
      found = await check();
      return found.some(blocksWork) ? null : true;
    };
    await pollUntil(poll, { ...wait, seconds: Math.min(wait.seconds, WAIT_SECONDS_MAX) });
  }
  if (wait.signal?.aborted === true)
    throw new CommandFailure(EXIT.interrupted, "interrupted while waiting for replication");
  const blocker = found.find(blocksWork);
  if (blocker !== undefined) throw new CommandFailure(EXIT.unsafe, `${blocker.summary}. ${advice}`);
  const unchecked = found.map(({ summary }) => summary);
  writeWarnings(cli, unchecked);
}

/** The scheduler carries out a deferred move by itself, and knows nothing of the replication. */
export function warnOfLaterSwitchover(cli: Cli, cib: Cib): void {
  const nodes = readState(cib, cli.environment.wallMs()).nodes.map(({ name }) => name);
  if (runningCopies(cib, nodes).length === 0) return;
  writeWarnings(cli, [
    "replication is not checked for a move that happens later. If it would move a primary, " +
      "clear it, and move after `quorate wait healthy`",
  ]);
}
