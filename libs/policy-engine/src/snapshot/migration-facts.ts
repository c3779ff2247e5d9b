/** Reads the state of the live migrations from the holder ledger and its notes. */
import { type Holder, type Replica, isArrival, isLost } from "@quorate/replica";
import type { FailedDeparture, LedgerFacts } from "./facts.ts";

type MigrationState = Pick<Replica, "nodes" | "notes">;

/** The pause before a failed target is tried again. It doubles with each round. */
const RETRY = { minMs: 60_000, maxMs: 3_600_000 };

export function migrationFacts(
  replica: MigrationState,
  holders: readonly Holder[],
): Pick<LedgerFacts, "arrivals" | "openMigrations" | "failedDepartures"> {
  return {
    arrivals: holders.flatMap(({ node, grant, source }) =>
      grant === undefined || source === undefined
        ? []
        : { node, source, isSourceLost: isLost(replica, source) },
    ),
    openMigrations: holders
      .filter(isArrival)
      .map(({ resource, source, node }) => ({ resource, source: source!, target: node })),
    failedDepartures: failedDepartures(replica, holders),
  };
}

function failedDepartures(
  { nodes, notes }: MigrationState,
  holders: readonly Holder[],
): readonly FailedDeparture[] {
  return Array.from(notes.failedMigrations.values(), (failure) => {
    const { resource, node, targets, rounds, atMs, exitReason } = failure;
    const what = `its migration to ${targets.at(-1)!.node} has failed`;
    const own = holders.filter((one) => one.resource === resource);
    return {
      resource,
      node,
      // A target that has rebooted gets a new chance
      targets: targets.flatMap((one) =>
        nodes.get(one.node)?.bootId === one.bootId ? one.node : [],
      ),
      retryAtMs: atMs + Math.min(RETRY.minMs * 2 ** (rounds - 1), RETRY.maxMs),
      detail: exitReason === "" ? what : `${what} (${exitReason})`,
      onlyHolder: own.length === 1 ? own[0]!.node : null,
    };
  });
}
