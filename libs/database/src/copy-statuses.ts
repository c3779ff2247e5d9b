/** Reads the state of a database's copies from the cluster's status. */
import { parseScore } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { CopyStatus } from "./host.ts";

interface Instance {
  readonly id: ResourceId;
  readonly role: string;
  readonly nodes: readonly NodeName[];
  readonly failed: boolean;
  readonly pendingNode?: string;
  readonly children: readonly Instance[];
}

/** The part of the status that is read. */
interface Status {
  readonly nodes: readonly {
    readonly name: NodeName;
    readonly online: boolean;
    readonly attributes: Readonly<Record<string, string>>;
  }[];
  readonly resources: readonly Instance[];
  readonly failedOperations: readonly {
    readonly node: NodeName;
    readonly resource: ResourceId;
    readonly task: string;
    readonly exitReason: string;
  }[];
}

/** Returns an entry for each node that is online. */
export function copyStatuses(status: Status, name: ResourceId): readonly CopyStatus[] {
  const isOurs = (id: ResourceId): boolean => id.split(":")[0] === name;
  const leaves = (one: Instance): readonly Instance[] =>
    one.children.length === 0 ? [one] : one.children.flatMap(leaves);
  const instances = status.resources.flatMap(leaves).filter(({ id }) => isOurs(id));
  return status.nodes
    .filter(({ online }) => online)
    .map(({ name: node, attributes }) => {
      const own = instances.find((one) => one.nodes.includes(node) || one.pendingNode === node);
      const failure = status.failedOperations.find(
        (one) => one.node === node && one.task === "start" && isOurs(one.resource),
      );
      return {
        node,
        role: roleOf(own),
        isPromotable: parseScore(attributes[`master-${name}`] ?? "0") > 0,
        startFailure: failure === undefined ? null : failure.exitReason || "see `quorate health`",
      };
    });
}

function roleOf(instance: Instance | undefined): CopyStatus["role"] {
  if (instance === undefined) return "stopped";
  if (instance.failed || instance.pendingNode !== undefined) return "changing";
  return instance.role === "Promoted" ? "primary" : "standby";
}
