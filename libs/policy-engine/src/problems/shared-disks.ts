/**
 * Finds the file systems that two resources have mounted, although nothing declares them copies.
 */
import { configurationOf } from "@quorate/cib";
import { type Finding, distinct, finding } from "@quorate/health";
import { uuidOf } from "@quorate/ocf";
import { type Replica, allHolders, configuredId, resourceIndex } from "@quorate/replica";
import { diskRuleOf, mountsOf } from "../resource-state/held-mounts.ts";

/** Leaves out lost nodes, whose mounts may be gone, and deleted resources, which may be renamed. */
export function sharedDiskFindings(replica: Replica): readonly Finding[] {
  const mounts = mountsOf(allHolders(replica.ledger))
    .filter(({ basis, node }) => basis === "active" && isPresent(replica, node))
    .filter(({ resource }) => resourceIndex(replica).topOf.has(configuredId(resource)))
    .toSorted((a, b) => (`${a.resource} ${a.node}` < `${b.resource} ${b.node}` ? -1 : 1));
  const rule = diskRuleOf(replica, configurationOf(replica.cib.root));
  const findings = [...Map.groupBy(mounts, ({ disk }) => uuidOf(disk))].flatMap(([uuid, same]) =>
    same.flatMap((one, at) => {
      const other = same.slice(0, at).find((it) => rule.relationOf(one, it) !== "compatible");
      if (other === undefined) return [];
      const values = {
        resource: configuredId(one.resource),
        id: configuredId(other.resource),
        uuid,
      };
      return rule.relationOf(one, other) === "tolerated"
        ? finding("disk-shared/undeclared", values)
        : finding("disk-shared/twice", { ...values, node: one.node, peer: other.node });
    }),
  );
  return distinct(findings);
}

function isPresent({ nodes }: Replica, node: string): boolean {
  return ["member", "left"].includes(nodes.get(node)?.condition ?? "");
}
