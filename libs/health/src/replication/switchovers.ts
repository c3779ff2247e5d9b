/** Decides which copies a planned change of the primary relies on. Source: ADR 0047. */
import type { NodeName, ResourceId } from "@quorate/core";
import type { Decision } from "@quorate/scheduler";
import type { Finding } from "../condition.ts";
import { type Copy, type CopyStatus, unacceptedFindings } from "./judge-copies.ts";

export interface Switchover {
  readonly primitive: ResourceId;
  /** The nodes of the present primaries. */
  readonly from: readonly NodeName[];
  readonly to: NodeName;
}

/** A promotion that replaces no healthy primary is a recovery, and is not listed. */
export function switchoversIn({ state, assignments }: Decision): readonly Switchover[] {
  const primariesOf = (primitive: ResourceId): readonly NodeName[] =>
    state.resources.flatMap(({ configId, role, failed, runningOn }) =>
      configId === primitive && role === "Promoted" && !failed ? runningOn : [],
    );
  return assignments.flatMap(({ resource, role, to }) => {
    if (role !== "Promoted" || to === null) return [];
    const primitive = state.resources.find(({ id }) => id === resource)?.configId ?? resource;
    const from = primariesOf(primitive);
    return from.length === 0 || from.includes(to) ? [] : { primitive, from, to };
  });
}

/** Returns the unaccepted faults of the copies that the switchovers rely on, worst first. */
export function switchoverFindings(
  switchovers: readonly Switchover[],
  copies: readonly CopyStatus[],
): readonly Finding[] {
  // The lag of the successor cannot be measured without an answer from the primary
  const isReliedOn = (copy: Copy): boolean =>
    switchovers.some(
      ({ primitive, from, to }) =>
        copy.primitive === primitive &&
        (copy.node === to || (copy.state === "failed" && from.includes(copy.node))),
    );
  // The primary restarts, and the agent of each standby must load its settings to reconnect
  const others = copies.filter(
    (copy) => !isReliedOn(copy) && switchovers.some((one) => one.primitive === copy.primitive),
  );
  const unloadable = unacceptedFindings(others).filter(({ reason }) => reason === "settings");
  return [...unacceptedFindings(copies.filter(isReliedOn)), ...unloadable];
}
