/**
 * A copy for which the only evidence is a failure must not cost the confirmed one. The scheduler
 * would count both, and stop both. So its input shows the possible copy as stopped, and lists it for
 * `planTransition`. The ledger keeps its holder. Source: docs/internals/interlock.md.
 */
import {
  type Cib,
  RECHECK_ATTRIBUTE,
  type XmlElement,
  child,
  configurationOf,
  makeElement,
  withAttribute,
} from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { limitOf } from "@quorate/interlock";
import { OCF_EXIT } from "@quorate/ocf";
import {
  type DoubtfulCopy,
  type Replica,
  asUnverified,
  changeNodeState,
  changeResourceHistory,
  configuredId,
  doubtfulCopy,
  holdersOf,
  isActive,
  nodeState,
  resourceHistory,
} from "@quorate/replica";

export type CopyState = Pick<Replica, "nodes" | "ledger" | "notes">;

export interface Place {
  readonly resource: ResourceId;
  readonly node: NodeName;
}

/** A copy in doubt, as the scheduler's input lists it. */
export interface ListedCopy extends Place {
  /** What it needs next. `nothing`: the cluster has no means to end the doubt. */
  readonly needs: "probe" | "stop" | "nothing";
  /** True if the input shows it as stopped. */
  readonly isHidden: boolean;
  /** Describes its last failure. */
  readonly detail: string;
  /** The digest of the parameters whose stop is blocked. */
  readonly blockedDigest?: string;
}

const LIST = "quorate-doubtful";
const BLOCKING_CODES: ReadonlySet<number> = new Set([OCF_EXIT.stopBlocked, OCF_EXIT.neverRun]);

export function withPossibleCopies(cib: Cib, replica: CopyState): Cib {
  return [...replica.notes.doubtful.values()].reduce((input, copy) => {
    const history = resourceHistory(cib, copy.node, copy.resource);
    const listed = history === null ? null : assess(copy, history, replica);
    if (listed === null) return input;
    const isHidden = isOutweighed(cib, copy, replica, (one) => isDoubtful(replica, one));
    return isHidden || listed.blockedDigest !== undefined
      ? withListed(input, { ...listed, isHidden })
      : input;
  }, cib);
}

/** Hides the holders whose probes prove nothing, if they cannot all run beside the confirmed copies. */
export function withoutOutweighed(
  cib: Cib,
  unconfirmed: readonly Place[],
  replica: CopyState,
): Cib {
  const isInDoubt = (place: Place): boolean =>
    isDoubtful(replica, place) || unconfirmed.some((one) => isSame(one, place));
  const detail = "its agent there cannot check that";
  return unconfirmed
    .filter((one) => isOutweighed(cib, { ...one, isUnexpected: false }, replica, isInDoubt))
    .reduce(
      (input, { resource, node }) =>
        withListed(input, { resource, node, needs: "probe", isHidden: true, detail }),
      cib,
    );
}

export function listedCopies({ root }: Cib): readonly ListedCopy[] {
  return (child(root, "status")?.children ?? []).flatMap(listOf);
}

export function isHidden(cib: Cib, place: Place): boolean {
  const state = nodeState(cib, place.node);
  return state !== null && listOf(state).some((one) => one.isHidden && isSame(one, place));
}

/** Returns null if the stop has failed in a way that the scheduler must answer, as by fencing. */
function assess(
  { resource, node }: DoubtfulCopy,
  history: XmlElement,
  { nodes }: CopyState,
): Omit<ListedCopy, "isHidden"> | null {
  const condition = nodes.get(node)?.condition;
  if (condition !== "member" && condition !== "left") return null;
  const [last] = history.children
    .filter(({ attributes }) => attributes["interval"] === "0")
    .toSorted((a, b) => Number(b.attributes["call-id"]) - Number(a.attributes["call-id"]));
  const {
    operation,
    "rc-code": rc,
    "exit-reason": reason = "",
    "op-digest": digest,
  } = last?.attributes ?? {};
  const what = operation === "stop" ? "its stop there has failed" : "its probe there has failed";
  const copy = { resource, node, detail: reason === "" ? what : `${what} (${reason})` };
  if (condition === "left") return { ...copy, needs: "nothing" };
  // A cleanup leaves an entry that shows no failure
  const isCleanedUp = operation === "monitor" && ["0", "7", "8"].includes(rc ?? "");
  if (isCleanedUp || history.attributes[RECHECK_ATTRIBUTE] !== undefined)
    return { ...copy, needs: "probe" };
  if (operation !== "stop") return { ...copy, needs: "stop" };
  if (!BLOCKING_CODES.has(Number(rc))) return null;
  return { ...copy, needs: "nothing", ...(digest !== undefined && { blockedDigest: digest }) };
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

function withListed(cib: Cib, copy: ListedCopy): Cib {
  return changeNodeState(cib, copy.node, (state) => {
    const list = [...listOf(state).filter((one) => !isSame(one, copy)), copy];
    const listed = withAttribute(state, LIST, JSON.stringify(list));
    if (!copy.isHidden) return listed;
    return changeResourceHistory(listed, copy.resource, (history) => {
      const absence = history === null ? null : asAbsent(history);
      // The stop takes the place of the probe that the scheduler then plans
      return absence === null || copy.needs === "nothing" ? absence : asUnverified(absence);
    });
  });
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

function listOf({ attributes }: XmlElement): readonly ListedCopy[] {
  return attributes[LIST] === undefined ? [] : (JSON.parse(attributes[LIST]) as ListedCopy[]);
}

function isSame(a: Place, b: Place): boolean {
  return a.resource === b.resource && a.node === b.node;
}
