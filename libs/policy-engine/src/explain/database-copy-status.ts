/** Describes a database's server on one node. Pure. */
import type { NodeName } from "@quorate/core";
import {
  type Copy,
  type CopyId,
  type InspectedCopy,
  type KeptData,
  findCopy,
} from "@quorate/health";
import { type Replica, isPromotedOn, transientAttribute } from "@quorate/replica";

export interface CheckedCopies {
  /** The running copies. */
  readonly copies: readonly Copy[];
  readonly inspected: readonly InspectedCopy[];
}

/** A value is null if it is unknown, or does not apply. */
export interface DatabaseCopyStatus {
  readonly node: NodeName;
  readonly role: "primary" | "standby" | "stopped" | "offline" | "copying" | "rewinding";
  readonly state: Copy["state"] | null;
  /** The progress of a copy or a rewind. */
  readonly percent: number | null;
  readonly lagBytes: number | null;
  readonly freePercent: number | null;
  readonly version: string | null;
  readonly installedVersion: string | null;
  readonly pendingRestart: readonly string[];
  readonly kept: readonly KeptData[];
}

export function copyStatus(
  { cib, view }: Pick<Replica, "cib" | "view">,
  checked: CheckedCopies,
  id: CopyId,
): DatabaseCopyStatus {
  const { node, primitive } = id;
  const running = findCopy(checked.copies, id);
  const { server, storage } = findCopy(checked.inspected, id) ?? {};
  const rejoin = transientAttribute(cib, node, `${primitive}-rejoin`) ?? "";
  const [, work, percent] = /^(copy|rewind)(?: (\d{1,3}))?$/.exec(rejoin) ?? [];

  function roleOf(): DatabaseCopyStatus["role"] {
    if (!view.members.some((member) => member.node === node)) return "offline";
    if (running !== undefined && isPromotedOn(cib, primitive, node)) return "primary";
    // A failed start counts as running until it has been stopped
    if (work !== undefined && !server) return work === "copy" ? "copying" : "rewinding";
    return running === undefined ? "stopped" : "standby";
  }

  const role = roleOf();
  const hasPercent = percent !== undefined && (role === "copying" || role === "rewinding");
  const lagBytes = running?.state === "current" ? 0 : (running?.lag?.amount ?? null);
  return {
    node,
    role,
    state: running?.state ?? null,
    percent: hasPercent ? Number(percent) : null,
    lagBytes: role === "standby" ? lagBytes : null,
    freePercent: storage?.freePercent ?? null,
    version: server?.version ?? null,
    installedVersion: server?.installedVersion ?? null,
    pendingRestart: server?.pendingRestart ?? [],
    kept: storage?.kept ?? [],
  };
}
