/**
 * The definition under which each holder was last found running. The executor has the complete
 * list; this one serves if the node has lost its store without a reboot, or is the target of a
 * migration. It contains secrets, and no client may read it.
 */
import type { NodeName } from "@quorate/core";
import { type OperationResult, hasHolder, isFailure } from "@quorate/executor";
import { meansActive } from "@quorate/ocf";
import { evidenceOf } from "./holder-evidence.ts";
import { holdersOf, isArrival } from "./holder-ledger.ts";
import type { HolderDefinition } from "./ledger-notes.ts";
import type { Replica } from "./replica.ts";

/** A demotion is called under the held definition, and so shows nothing about its own. */
const SHOWING: ReadonlySet<string> = new Set([
  "start",
  "monitor",
  "migrate_from",
  "reload",
  "reload-agent",
]);

export function holderDefinition(
  replica: Pick<Replica, "nodes" | "ledger" | "notes">,
  { resource, node }: Pick<HolderDefinition, "resource" | "node">,
): HolderDefinition | undefined {
  const known = replica.notes.definitions.get(`${resource} ${node}`);
  return known !== undefined && isHeld(replica, known) ? known : undefined;
}

/** True if the result shows that the resource runs under the definition of its operation. */
export function showsDefinition(result: OperationResult): boolean {
  const { task, intervalMs } = result.operation;
  return intervalMs === 0 && SHOWING.has(task) && !isFailure(result) && meansActive(result.rc);
}

export function noteDefinition(replica: Replica, node: NodeName, result: OperationResult): void {
  const { resource, task, agent, parameters } = result.operation;
  const { definitions } = replica.notes;
  const note = (host: NodeName): void => {
    const bootId = replica.nodes.get(host)?.bootId ?? null;
    definitions.set(`${resource} ${host}`, { resource, node: host, bootId, agent, parameters });
  };
  if (task === "migrate_to")
    for (const holder of holdersOf(replica.ledger, resource))
      if (isArrival(holder) && holder.resource === resource && holder.source === node)
        note(holder.node);
  // A claimed history may repeat an old probe, and lack the stop that has followed it
  const isFreshStart = task === "start" && !hasHolder(result.operation);
  if (evidenceOf(result) === "stopped" || isFreshStart) definitions.delete(`${resource} ${node}`);
  if (showsDefinition(result)) note(node);
}

/** Call after a command that may have ended holders without a result. */
export function pruneDefinitions(replica: Replica): void {
  const { definitions } = replica.notes;
  for (const [key, known] of definitions) if (!isHeld(replica, known)) definitions.delete(key);
}

function isHeld(
  { nodes, ledger }: Pick<Replica, "nodes" | "ledger">,
  { resource, node, bootId }: HolderDefinition,
): boolean {
  const isSameBoot = nodes.get(node)?.bootId === bootId;
  return isSameBoot && holdersOf(ledger, resource).some((holder) => holder.node === node);
}
