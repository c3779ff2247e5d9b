/**
 * Like Pacemaker's, the scheduler cannot resume the migration of an anonymous clone instance: it
 * takes the instance for active on the source only. The DC therefore probes both ends.
 */
import {
  type Holder,
  type Replica,
  holdersOf,
  lastOperationOf,
  resourceHistory,
  resourceIndex,
} from "@quorate/replica";

export function endsOfInstanceMigrations(
  replica: Replica,
): readonly Pick<Holder, "resource" | "node">[] {
  const { elementOf, primitivesOf } = resourceIndex(replica);
  const cloned = [...primitivesOf].flatMap(([top, ids]) =>
    elementOf.get(top)?.name === "clone" ? ids : [],
  );
  return cloned.flatMap((resource) =>
    holdersOf(replica.ledger, resource).flatMap(({ node }) => {
      const history = resourceHistory(replica.cib, node, resource);
      const last = history === null ? undefined : lastOperationOf(history)?.attributes;
      if (last?.["operation"] !== "migrate_to") return [];
      return [node, last["migrate_target"]!].map((end) => ({ resource, node: end }));
    }),
  );
}
