/**
 * What the cluster knows about one resource on one node: a view of the history, the ledger and its
 * notes. It is never stored, and no command may depend on it. The interlock does not use it, so
 * that it shares none of its mistakes. docs/internals/interlock.md prints `COPY_RULES`.
 * What a failed stop causes is in libs/executor/src/failed-stops.ts.
 */
import { type XmlElement, child } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { OCF_EXIT } from "@quorate/ocf";
import { crashOf, crashedCopies } from "./crashed-copies.ts";
import { doubtfulCopy, hasInconclusiveProbe } from "./doubtful-copies.ts";
import { holderDefinition } from "./holder-definitions.ts";
import type { CrashedCopy, DoubtfulCopy, Place } from "./ledger-notes.ts";
import { isProbeOutdated, outdatedProbes } from "./missing-providers.ts";
import { needsRecheck } from "./rechecks.ts";
import type { Replica } from "./replica.ts";
import { isActive, lastCallOf } from "./resource-activity.ts";
import { historyOf, resourceHistory } from "./status-section.ts";
import { isUnverified } from "./unverified-history.ts";

export interface CopyRule {
  readonly about: string;
  /** Whether the plan counts it as a copy. Better-known copies on other members *outweigh* it. */
  readonly counts: "no" | "yes" | "as last known" | "unless outweighed";
  /** Whether it may serve a user. */
  readonly serves: "no" | "yes" | "unknown";
  /** `later stop`: one that is sent only when another node needs the resource. */
  readonly resolvedBy: "probe" | "stop" | "later stop" | "fencing" | "administrator" | null;
}

export type CopyState =
  | ("absent" | "active" | "crashed" | "unverified" | "provided")
  | (
      | "failedProbe"
      | "failedRecheck"
      | "rejected"
      | "invalid"
      | "cleanedUp"
      | "deferred"
      | "blocked"
      | "failedStop"
    )
  | ("cannotProbe" | "neverRan");

/**
 * Invariants:
 * - `doubt` is set from a failure until an operation succeeds. No state up to `provided` has one.
 * - `crashedAs` is set in `crashed`, and may be set in each state after `provided`.
 * - An outdated copy is neither `absent` nor `active`.
 * - An unconfirmed copy is a holder on a member.
 */
export interface Copy extends Place {
  readonly state: CopyState;
  /** True if its history is older than the end of a maintenance, or of a guest's crash. */
  readonly isOutdated?: true;
  readonly crashedAs?: CrashedCopy["role"];
  readonly doubt?: Doubt;
}

/** The failure that is the only evidence of a copy. */
export interface Doubt extends Pick<DoubtfulCopy, "isUnexpected" | "followsMaintenance"> {
  readonly origin: "failedProbe" | "failedRecheck" | "rejected";
  /** Describes the last failure. */
  readonly detail: string;
  /** The last call, if a change of its parameters may correct it. */
  readonly correctable?: "monitor" | "stop";
}

export const COPY_RULES: Readonly<Record<CopyState, CopyRule>> = {
  absent: rule("no operation shows it", "no", "no", null),
  active: rule("its last operation shows it", "yes", "yes", null),
  crashed: rule("a monitor has found it not running", "yes", "no", "stop"),
  unverified: rule("a probe is due", "as last known", "unknown", "probe"),
  provided: rule("it was probed without a provider that may run now", "no", "no", "probe"),
  failedProbe: possible("its probe has failed", "stop"),
  failedRecheck: possible("the same after a maintenance, without a holder", "stop"),
  rejected: possible("the agent rejects a new definition", "stop"),
  invalid: rule("its probe rejects a parameter", "no", "no", "administrator"),
  cleanedUp: possible("the failure was cleaned up", "probe"),
  blocked: possible("its stop has failed too", "administrator"),
  deferred: possible("the same, and the stop is tried again", "later stop"),
  failedStop: possible("the same, with `on-fail=fence`", "fencing"),
  cannotProbe: {
    ...possible("the probes of a holder exit with 2 or 5", "probe"),
    serves: "unknown",
  },
  neverRan: possible("the same, after a rejected start", "probe"),
};

/** Its CIB must have the last known states: see `lastKnownCib`. */
export type CopySource = Pick<Replica, "cib" | "nodes" | "ledger" | "notes" | "featureLevel">;

const ORIGINS = { always: "failedRecheck", rejection: "rejected" } as const;
const STATE_CODES: readonly number[] = [OCF_EXIT.ok, OCF_EXIT.notRunning, OCF_EXIT.promoted];
const BLOCKING_CODES: readonly number[] = [OCF_EXIT.stopBlocked, OCF_EXIT.neverRun];

export function copyAt(source: CopySource, { resource, node }: Place): Copy {
  const place = { resource, node };
  const history = resourceHistory(source.cib, node, resource);
  const isOutdated = history !== null && isOutdatedOn(source, node, history);
  const crashedAs = crashOf(source, place)?.role;
  const note = doubtfulCopy(source, place);
  const failure = note && failureOf(note, history);
  const stateOf = (): CopyState => {
    if (hasInconclusiveProbe(source, place)) {
      const hasRun = note?.blocks !== "rejection" || holderDefinition(source, place) !== undefined;
      return hasRun ? "cannotProbe" : "neverRan";
    }
    if (failure !== undefined) return failure.state;
    if (crashedAs !== undefined) return "crashed";
    if (history === null) return "absent";
    if (isOutdated || isUnverified(history)) return "unverified";
    if (isProbeOutdated(source, place)) return "provided";
    return isActive(history) ? "active" : "absent";
  };
  return {
    resource,
    node,
    state: stateOf(),
    ...(isOutdated && { isOutdated }),
    ...(crashedAs && { crashedAs }),
    ...(failure && { doubt: failure.doubt }),
  };
}

/** Returns the places about which the notes know more than the history. Some may repeat. */
export function notedPlaces(source: CopySource): readonly Place[] {
  const { doubtful, inconclusive } = source.notes;
  const noted = [...doubtful.values(), ...inconclusive.values(), ...crashedCopies(source)];
  return [...noted, ...outdatedPlaces(source), ...outdatedProbes(source)];
}

/** True for a holder whose probes prove nothing, and whose stop would fail in the same way. */
export function isUnconfirmed({ state }: Copy): boolean {
  return state === "cannotProbe" || state === "neverRan";
}

function outdatedPlaces(source: CopySource): readonly Place[] {
  const { primitives, nodes, departures } = source.notes.rechecks;
  if (primitives.size + nodes.size + departures.size === 0) return [];
  return (child(source.cib.root, "status")?.children ?? []).flatMap((state) => {
    const node = state.attributes["uname"] ?? "";
    return historyOf(state)
      .filter((history) => isOutdatedOn(source, node, history))
      .map(({ attributes }) => ({ resource: attributes["id"]!, node }));
  });
}

function isOutdatedOn({ notes }: CopySource, node: NodeName, history: XmlElement): boolean {
  return history.children.length > 0 && needsRecheck(notes.rechecks, node, history);
}

function failureOf(
  { isUnexpected, followsMaintenance, blocks, isFatal, isDeferred }: DoubtfulCopy,
  history: XmlElement | null,
): { readonly state: CopyState; readonly doubt: Doubt } {
  const last = history === null ? undefined : lastCallOf(history);
  const { operation: task = "monitor", "exit-reason": reason = "" } = last?.attributes ?? {};
  const rc = Number(last?.attributes["rc-code"]);
  const what = `its ${task === "monitor" ? "probe" : task} there has failed`;
  const doubt: Doubt = {
    origin: blocks === null ? "failedProbe" : ORIGINS[blocks],
    detail: reason === "" ? what : `${what} (${reason})`,
    isUnexpected,
    ...(followsMaintenance && { followsMaintenance }),
  };
  // A cleanup leaves an entry that shows no failure
  if (task === "monitor" && STATE_CODES.includes(rc)) return { state: "cleanedUp", doubt };
  if (task === "monitor" && rc === OCF_EXIT.invalidParameter)
    return { state: "invalid", doubt: { ...doubt, correctable: task } };
  if (task !== "stop") return { state: doubt.origin, doubt };
  if (isDeferred === true) {
    const detail = `${doubt.detail}, and is tried again when another node needs the resource`;
    return { state: "deferred", doubt: { ...doubt, detail, correctable: task } };
  }
  if (BLOCKING_CODES.includes(rc))
    return { state: "blocked", doubt: { ...doubt, correctable: task } };
  return { state: isFatal === true ? "failedStop" : "blocked", doubt };
}

function rule(
  about: string,
  counts: CopyRule["counts"],
  serves: CopyRule["serves"],
  resolvedBy: CopyRule["resolvedBy"],
): CopyRule {
  return { about, counts, serves, resolvedBy };
}

function possible(about: string, resolvedBy: CopyRule["resolvedBy"]): CopyRule {
  return rule(about, "unless outweighed", "no", resolvedBy);
}
