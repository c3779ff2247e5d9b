/** The copies of replicated data, and the states that the DC has recorded for them (ADR 0047). */
import {
  COPY_STATES,
  type Copy,
  type CopyId,
  type FaultyCopy,
  LAG_UNITS,
  type RunningCopy,
  databaseCopies,
  databaseFindings,
  findCopy,
  isFaultKind,
  type Finding,
  parseList,
  runningCopies,
  withFaults,
} from "@quorate/health";
import { type Replica, isPromotedOn, transientAttribute } from "@quorate/replica";
import { privateName } from "../node-state/private-attributes.ts";

/** The DC's attribute with the copies that are not current or are blocked, as JSON. */
export const COPIES_ATTRIBUTE: string = privateName("quorate-replication");
/** The DC's attribute with the faults of the databases' copies, running or not, as JSON. */
export const FAULTS_ATTRIBUTE: string = privateName("quorate-copy-faults");

type Source = Pick<Replica, "cib" | "view">;

export function copiesOfMembers({ cib, view }: Source): readonly RunningCopy[] {
  const members = view.members.map(({ node }) => node);
  return runningCopies(cib, members);
}

export function databasesOfMembers({ cib, view }: Source): readonly CopyId[] {
  const members = view.members.map(({ node }) => node);
  return databaseCopies(cib, members);
}

/** A check is outdated once this text has changed. It is empty if no copy runs. */
export function copiesKey(replica: Source): string {
  const copies = copiesOfMembers(replica);
  return copies.map(({ primitive, node, calls }) => `${primitive} ${node} ${calls}`).join("\n");
}

/** Returns all running copies, as of the DC's last periodic check. */
export function recordedCopies(replica: Source): readonly Copy[] {
  const { cib, view } = replica;
  const running = copiesOfMembers(replica);
  if (running.length === 0 || view.dc === null) return [];
  const recorded = parseList<Copy>(transientAttribute(cib, view.dc, COPIES_ATTRIBUTE)).filter(
    ({ state, cause }) => COPY_STATES.includes(state) && typeof cause === "string",
  );
  const copies = running.map((copy) => {
    const { resource, primitive, node } = copy;
    const found = findCopy(recorded, copy);
    const { state = "current", cause = "", lag, isBlocked } = found ?? {};
    return {
      resource,
      primitive,
      node,
      state,
      cause,
      ...(lag && LAG_UNITS.includes(lag.unit) && Number.isFinite(lag.amount) && { lag }),
      // The record outlasts a switchover until the next check
      ...(isBlocked === true && isPromotedOn(cib, primitive, node) && { isBlocked }),
    };
  });
  return withFaults(copies, recordedFaults(replica));
}

/** Returns the databases' conditions, as of the DC's last periodic check. */
export function recordedDatabaseFindings(replica: Source): readonly Finding[] {
  const members = replica.view.members.map(({ node }) => node);
  return databaseFindings(replica.cib, members, recordedFaults(replica));
}

/** Skips the entries that cannot be read. */
export function parseFaults(record: string | null): readonly FaultyCopy[] {
  return parseList<FaultyCopy>(record).map((copy) => ({
    ...copy,
    faults: (Array.isArray(copy.faults) ? copy.faults : []).filter(
      (fault) => isFaultKind(fault?.kind) && typeof fault.cause === "string",
    ),
  }));
}

function recordedFaults(replica: Source): readonly FaultyCopy[] {
  const { cib, view } = replica;
  const copies = databasesOfMembers(replica);
  if (copies.length === 0 || view.dc === null) return [];
  return withFaults(copies, parseFaults(transientAttribute(cib, view.dc, FAULTS_ATTRIBUTE)));
}
