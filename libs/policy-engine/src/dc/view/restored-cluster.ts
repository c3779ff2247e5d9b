/**
 * Recognises a cluster that was restored onto other machines. Its former machines are taken to be
 * gone, because it could otherwise never start. Source: docs/adr/0022-nodes-come-and-go.md.
 */
import { type NodeName, compareMachines } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { Replica } from "@quorate/replica";
import { type HeardBoot, mayBeActive, runningBoots } from "../../node-state/new-boot.ts";

export interface RestoreVerdict {
  /** True if most nodes run on other machines, and none on its recorded one. */
  readonly isRestored: boolean;
  /** The silent nodes that must be heard, or time out, before there is a verdict. */
  readonly awaited: readonly NodeName[];
}

const NOT_RESTORED: RestoreVerdict = { isRestored: false, awaited: [] };

export function judgeRestore(
  replica: Replica,
  report: MembershipReport,
  isColdStart: boolean,
): RestoreVerdict {
  const compare = ({ node, bootId, machine }: HeardBoot): ReturnType<typeof compareMachines> => {
    const record = replica.nodes.get(node);
    return record?.bootId === bootId ? "same" : compareMachines(record?.machine, machine);
  };
  if (compare(report) === "same") return NOT_RESTORED;
  const running = runningBoots(report);
  const changed = running.filter((boot) => compare(boot) === "different");
  if (changed.length === 0 || running.some((boot) => compare(boot) === "same")) return NOT_RESTORED;
  const recorded = [...replica.nodes].flatMap(([node, { machine }]) => (machine ? node : []));
  const silent = recorded.filter((node) => !running.some((boot) => boot.node === node));
  const matters = recorded.some((node) => mayBeActive(replica, node));
  if (isColdStart && matters && silent.length > 0) return { isRestored: false, awaited: silent };
  return { isRestored: 2 * changed.length > recorded.length, awaited: [] };
}
