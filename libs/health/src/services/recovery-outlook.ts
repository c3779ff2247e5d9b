/** Reports what the planner does about failures beyond the scheduler's decision. */
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import type { Shortfall } from "./shortfall.ts";

/** The next and the last retry of a top-level resource that does not serve. */
export interface NextTry {
  readonly resource: ResourceId;
  readonly atMs: WallMs;
  readonly lastAtMs: WallMs;
}

/** A node that a primitive has left for its failures, and to which it does not return by itself. */
export interface AvoidedNode {
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly cause: string;
}

export interface RecoveryOutlook {
  readonly nextTries: readonly NextTry[];
  /** The top-level resources whose retry is planned or in progress. */
  readonly triedResources: readonly ResourceId[];
  readonly avoidedNodes: readonly AvoidedNode[];
}

export function withRecovery(
  shortfalls: readonly Shortfall[],
  { nextTries = [], triedResources = [], avoidedNodes = [] }: Partial<RecoveryOutlook>,
): readonly Shortfall[] {
  const tries = new Map(nextTries.map((one) => [one.resource, nextTryText(one)]));
  const isBanned = ({ resource, node }: AvoidedNode): boolean =>
    shortfalls.some((one) => one.resource === resource && one.node === node);
  return [
    ...shortfalls.map((one) => {
      if (one.needs === undefined) return one;
      if (triedResources.includes(one.resource!)) return whileTried(one);
      const next = tries.get(one.resource!);
      return next === undefined ? one : { ...one, cause: `${one.cause}. ${next}` };
    }),
    ...avoidedNodes
      .filter((one) => !isBanned(one))
      .map((one): Shortfall => ({ ...one, name: "resource-banned", id: one.resource })),
  ];
}

/** A retry is less likely to succeed than other planned work, so the outage stands. */
function whileTried({ awaits: _awaits, extraMs: _extraMs, ...outage }: Shortfall): Shortfall {
  const name =
    outage.name === "resource-stopped/waiting" ? "resource-stopped/unplaced" : outage.name;
  return {
    ...outage,
    name,
    cause: `a failed start is being tried again; ${endText(outage.resource!)}`,
  };
}

export function nextTryText({ resource, atMs, lastAtMs }: NextTry): string {
  const when =
    atMs === lastAtMs
      ? `The last try is at ${clockTime(atMs)} UTC`
      : `The next try is at ${clockTime(atMs)} UTC, and the last at ${clockTime(lastAtMs)}`;
  return `${when}; ${endText(resource)}`;
}

function endText(resource: ResourceId): string {
  return `\`quorate resource unmanage ${resource}\` ends the retries`;
}

function clockTime(atMs: WallMs): string {
  return new Date(atMs).toISOString().slice(11, 19);
}
