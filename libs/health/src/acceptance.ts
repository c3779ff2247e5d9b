/** The replicated document of accepted conditions, and its effect on their severity. */
import type { WallMs } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import type { Condition, Finding } from "./condition.ts";
import { CATALOGUE, entryName, entryOf } from "./finding.ts";

export const ACCEPTED_DOCUMENT = "accepted-conditions";

export interface Acceptance {
  readonly kind: string;
  /** A node or a resource. Null for all of them. */
  readonly subject: string | null;
  readonly by: string;
  readonly untilMs: WallMs | null;
  /** Set for a state that an upgrade found. It covers that subject only, and ends with it. */
  readonly isInherited?: true;
  /** The one case of the kind that an inherited acceptance covers. Absent in older documents. */
  readonly reason?: string;
}

type State = Pick<Replica, "documents">;

/** Returns the acceptances that are in force. A damaged entry accepts nothing. */
export function parseAcceptances(text: string | undefined, wallMs: WallMs): readonly Acceptance[] {
  return parseList<Acceptance>(text ?? null).filter(
    ({ kind, subject, by, untilMs }) =>
      [kind, by, subject === null ? "" : subject].every((one) => typeof one === "string") &&
      (untilMs === null || (Number.isSafeInteger(untilMs) && untilMs > wallMs)),
  );
}

/** Returns the objects in a JSON list. The caller must check their fields. */
export function parseList<Item>(text: string | null): readonly Item[] {
  try {
    const list: unknown = text === null ? [] : JSON.parse(text);
    return Array.isArray(list) ? list.filter((one) => typeof one === "object" && one !== null) : [];
  } catch {
    return [];
  }
}

export function covers(acceptance: Acceptance, found: Finding): boolean {
  const { kind, subject, isInherited, reason = found.reason } = acceptance;
  if (kind !== found.kind || found.severity === "critical") return false;
  if (isInherited === true)
    return reason === found.reason && subject === (found.resource ?? found.node);
  const isNamed = subject === null || subject === found.node || subject === found.resource;
  return isNamed && entryOf(found).accept !== undefined;
}

export function acceptanceOf(found: Finding, state: State, wallMs: WallMs): Acceptance | undefined {
  const all = parseAcceptances(state.documents.get(ACCEPTED_DOCUMENT)?.text, wallMs);
  return all.find((one) => covers(one, found));
}

/** Sets the severity that applies now: `info` if accepted, or within the grace period. */
export function weigh<One extends Condition>(condition: One, state: State, wallMs: WallMs): One {
  const entry = CATALOGUE.get(entryName(condition));
  const acceptance = acceptanceOf(condition, state, wallMs);
  if (acceptance !== undefined) {
    const { by, untilMs } = acceptance;
    return { ...condition, severity: "info", accepted: { by, untilMs } };
  }
  if (entry?.accept === undefined || condition.severity === "critical") return condition;
  const isEarly = wallMs - (condition.sinceMs ?? wallMs) < (entry.graceMs ?? -Infinity);
  return { ...condition, severity: isEarly ? "info" : "warning" };
}
