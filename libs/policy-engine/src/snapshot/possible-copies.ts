/**
 * A copy for which the only evidence is a failure must not cost the confirmed one. The scheduler
 * would count both, and stop both. So its input shows the possible copy as stopped, and lists it
 * among the facts. The ledger keeps its holder. Source: docs/internals/interlock.md.
 */
import {
  type Cib,
  RECHECK_ATTRIBUTE,
  type XmlElement,
  configurationOf,
  makeElement,
} from "@quorate/cib";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import { limitOf } from "@quorate/interlock";
import { OCF_EXIT } from "@quorate/ocf";
import {
  type DoubtfulCopy,
  type Replica,
  asUnverified,
  changeNodeState,
  FENCE_REQUEST,
  historyOf,
  isLost,
  transientAttributes,
  withHistory,
  withTransientAttributes,
  configuredId,
  doubtfulCopy,
  holdersOf,
  isActive,
  resourceHistory,
} from "@quorate/replica";
import { type ListedCopy, type Place, factsOf, placeKey, withFacts } from "./facts.ts";

export type CopyState = Pick<Replica, "nodes" | "ledger" | "notes">;

const STATE_CODES: ReadonlySet<number> = new Set([
  OCF_EXIT.ok,
  OCF_EXIT.notRunning,
  OCF_EXIT.promoted,
]);
const BLOCKING_CODES: ReadonlySet<number> = new Set([OCF_EXIT.stopBlocked, OCF_EXIT.neverRun]);

export function withPossibleCopies(cib: Cib, replica: CopyState): Cib {
  const listed = [...replica.notes.doubtful.values()].flatMap((copy) => {
    const history = resourceHistory(cib, copy.node, copy.resource);
    const found = history === null ? null : assess(cib, copy, history, replica);
    if (found === null) return [];
    const isHidden =
      found.isHidden && isOutweighed(cib, copy, replica, (one) => isDoubtful(replica, one));
    return isHidden || found.rejected !== undefined ? { ...found, isHidden } : [];
  });
  return withListed(cib, listed);
}

/**
 * Hides the holders whose probes prove nothing, if they cannot all run beside the confirmed copies.
 */
export function withoutOutweighed(
  cib: Cib,
  unconfirmed: readonly Place[],
  replica: CopyState,
): Cib {
  const keys = new Set(unconfirmed.map(placeKey));
  const isInDoubt = (place: Place): boolean =>
    isDoubtful(replica, place) || keys.has(placeKey(place));
  const detail = "its agent there cannot check that";
  const listed = unconfirmed
    .filter((one) => isOutweighed(cib, { ...one, isUnexpected: false }, replica, isInDoubt))
    .map(
      ({ resource, node }) => ({ resource, node, needs: "probe", isHidden: true, detail }) as const,
    );
  return withListed(cib, listed);
}

/** Returns a test for the copies that the input shows as stopped. */
export function hiddenIn(cib: Cib): (place: Place) => boolean {
  const keys = new Set(factsOf(cib).doubtful.flatMap((one) => (one.isHidden ? placeKey(one) : [])));
  return (place) => keys.has(placeKey(place));
}

/** In the result, `isHidden` says whether the copy may be hidden. */
function assess(
  cib: Cib,
  { resource, node, isFatal, followsMaintenance }: DoubtfulCopy,
  history: XmlElement,
  { nodes }: CopyState,
): ListedCopy | null {
  const [last] = history.children
    .filter(({ attributes }) => attributes["interval"] === "0")
    .toSorted((a, b) => Number(b.attributes["call-id"]) - Number(a.attributes["call-id"]));
  const {
    operation: task = "",
    "rc-code": code,
    "exit-reason": reason = "",
  } = last?.attributes ?? {};
  const [rc, digest] = [Number(code), last?.attributes["op-digest"] ?? ""];
  const what = `its ${task === "monitor" ? "probe" : task} there has failed`;
  const detail = reason === "" ? what : `${what} (${reason})`;
  // The scheduler reads "invalid parameter" as stopped, and bans the node
  const isBan = task === "monitor" && rc === OCF_EXIT.invalidParameter;
  const copy = {
    resource,
    node,
    detail,
    isHidden: !isBan,
    ...(followsMaintenance && { followsMaintenance }),
  };
  const condition = nodes.get(node)?.condition;
  if (condition === "left") return { ...copy, needs: "nothing" };
  if (isLost({ nodes }, node))
    return isFencingEnabled(cib.root) ? { ...copy, needs: "fencing" } : null;
  if (condition !== "member") return null;
  // A cleanup leaves an entry that shows no failure
  if (task === "monitor" && STATE_CODES.has(rc)) return { ...copy, needs: "probe" };
  const isCorrectable = isBan || (task === "stop" && BLOCKING_CODES.has(rc));
  if (task === "stop" && !isCorrectable && isFatal === true)
    return { ...copy, needs: "nothing", isFatal };
  const listed = { ...copy, ...(isCorrectable && { rejected: { task, digest } }) };
  if (history.attributes[RECHECK_ATTRIBUTE] !== undefined) return { ...listed, needs: "probe" };
  return { ...listed, needs: task === "stop" ? "nothing" : "stop" };
}

/**
 * True if confirmed copies on other members leave no room for this one. One is enough against an
 * unexpected instance of a clone, whose recovery would restart the clone's dependents.
 */
function isOutweighed(
  cib: Cib,
  { resource, node, isUnexpected }: Place & Pick<DoubtfulCopy, "isUnexpected">,
  { ledger, nodes }: CopyState,
  isInDoubt: (place: Place) => boolean,
): boolean {
  const holders = holdersOf(ledger, resource).filter(
    (one) => one.resource === resource && one.callId !== undefined,
  );
  const confirmed = holders.filter((one) => {
    const history = resourceHistory(cib, one.node, resource);
    const isMember = nodes.get(one.node)?.condition === "member";
    return (
      one.node !== node && isMember && history !== null && isActive(history) && !isInDoubt(one)
    );
  });
  if (confirmed.length === 0) return false;
  const primitive = configuredId(resource);
  if (isUnexpected || primitive !== resource) return true;
  const limit = (role: "started" | "promoted"): number =>
    limitOf(configurationOf(cib.root), primitive, role).total;
  const wasPromoted = holders.some((one) => one.node === node && one.role === "promoted");
  const primaries = confirmed.filter(({ role }) => role === "promoted").length;
  return (
    confirmed.length >= limit("started") ||
    (wasPromoted && primaries > 0 && primaries >= limit("promoted"))
  );
}

function isDoubtful(replica: CopyState, place: Place): boolean {
  return doubtfulCopy(replica, place) !== undefined;
}

function withListed(cib: Cib, copies: readonly ListedCopy[]): Cib {
  if (copies.length === 0) return cib;
  const all = new Map([...factsOf(cib).doubtful, ...copies].map((one) => [placeKey(one), one]));
  return [...Map.groupBy(copies, ({ node }) => node)].reduce(
    (input, [node, local]) => changeNodeState(input, node, (state) => withHidden(state, local)),
    withFacts(cib, { doubtful: [...all.values()] }),
  );
}

function withHidden(state: XmlElement, copies: readonly ListedCopy[]): XmlElement {
  const hidden = new Map(copies.flatMap((one) => (one.isHidden ? [[one.resource, one]] : [])));
  const histories = historyOf(state).map((history) => {
    const needs = hidden.get(history.attributes["id"]!)?.needs;
    if (needs === undefined) return history;
    // The stop takes the place of the probe that the scheduler then plans
    const isProbed = needs === "probe" || needs === "stop";
    return isProbed ? asUnverified(asAbsent(history)) : asAbsent(history);
  });
  const listed = withHistory(state, histories);
  // The scheduler no longer sees the failed stop, for which it would fence the node
  if (![...hidden.values()].some(({ isFatal }) => isFatal)) return listed;
  const attributes = new Map(transientAttributes(listed)).set(FENCE_REQUEST, "true");
  return withTransientAttributes(listed, attributes);
}

function asAbsent(history: XmlElement): XmlElement {
  const { id, class: kind = "", provider, type = "" } = history.attributes;
  const key = `0:0:${OCF_EXIT.notRunning}:00000000-0000-0000-0000-000000000000`;
  const probe = makeElement("lrm_rsc_op", {
    id: `${id}_last_0`,
    operation_key: `${id}_monitor_0`,
    operation: "monitor",
    interval: "0",
    "transition-key": key,
    "transition-magic": `0:${OCF_EXIT.notRunning};${key}`,
    "call-id": "0",
    "rc-code": String(OCF_EXIT.notRunning),
    "op-status": "0",
  });
  const recheck = history.attributes[RECHECK_ATTRIBUTE];
  const attributes = {
    id: id!,
    class: kind,
    type,
    ...(provider !== undefined && { provider }),
    ...(recheck !== undefined && { [RECHECK_ATTRIBUTE]: recheck }),
  };
  return makeElement("lrm_resource", attributes, [probe]);
}
