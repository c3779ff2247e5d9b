/** Finds the source and the target of a live migration in progress, for the status. */
import { type Replica, holdersOf, resourceHistory } from "@quorate/replica";
import type { ResourceStatus } from "@quorate/wire";

/** Covers `migrate_to`, `migrate_from`, and the stop that cleans up the source. */
export function runningMigration(
  { id, nodes, failed, unmanaged, pendingTask, pendingNode }: ResourceStatus,
  { cib, ledger, view }: Replica,
): ResourceStatus["migration"] {
  if (failed || (pendingNode === undefined && (unmanaged || nodes.length < 2))) return undefined;
  // Until `migrate_to` has ended, only its grant names the target
  const granted = holdersOf(ledger, id).find((one) => one.grant && one.source === pendingNode);
  if (pendingTask === "Migrating" && granted?.source !== undefined)
    return { source: granted.source, target: granted.node };
  // A stop before the arrival abandons the migration
  if (pendingTask === "Stopping" && nodes.includes(pendingNode!)) return undefined;
  const members = view.members.map(({ node }) => node);
  for (const source of members.filter((node) => node === pendingNode || nodes.includes(node))) {
    const last = resourceHistory(cib, source, id)?.children.find(
      ({ attributes }) => attributes["id"] === `${id}_last_0`,
    );
    const { operation, migrate_target: target = "" } = last?.attributes ?? {};
    if (operation === "migrate_to" && nodes.includes(target) && members.includes(target))
      return { source, target };
  }
  return undefined;
}
