/** Refuses a planned move whose stop is known to get a node fenced, or to leave a disk mounted. */
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { isQuorateError } from "@quorate/core";
import { blocksWork } from "@quorate/health";
import type { Decision } from "@quorate/scheduler";

const AGENTS = new Set(["nfsserver", "Lustre"]);
const CONDITIONS = new Set(["nfs-setup", "lustre-setup"]);

/** `graph` is the plan with the move. */
export async function refuseUnsafeStop(cli: Cli, { graph }: Decision): Promise<void> {
  const servers = graph.actions
    .filter(({ task, agent }) => task === "stop" && AGENTS.has(agent?.type ?? ""))
    .map(({ resource }) => resource);
  if (servers.length === 0) return;
  const status = await (await cli.client()).status().catch((error: unknown) => {
    // A user may have the right to move a resource, but not to read the status
    if (isQuorateError(error) && error.code === "QUORATE_FORBIDDEN") return null;
    throw error;
  });
  const fault = status?.conditions.find(
    (one) => CONDITIONS.has(one.kind) && blocksWork(one) && servers.includes(one.resource),
  );
  if (fault !== undefined)
    throw new CommandFailure(EXIT.unsafe, `${fault.text}, or use --force. Nothing was changed`);
}
