/**
 * Decides which of two nodes waits before it fences the other, so that a split leaves one of them
 * running. Safety does not depend on this: if the nodes disagree, both may be powered off.
 */
import {
  type XmlElement,
  attribute,
  child,
  children,
  clusterValue,
  parseScore,
  readNvpairs,
} from "@quorate/cib";
import { type NodeName, type ResourceId, SECOND_ROUND_LEVEL } from "@quorate/core";
import {
  type FenceLevel,
  hasRaceDelays,
  observationMs,
  peerFencingPlan,
  raceDelayRangeMs,
} from "@quorate/fencing-gateway";
import {
  NO_DRILLS,
  type Replica,
  configuredId,
  historyOf,
  isActive,
  nodeState,
  resourceIndex,
} from "@quorate/replica";
import { attemptQuery } from "../fence-state/fence-planning.ts";
import { inRaceOrder } from "../fence-state/level-order.ts";
import { type MeasuredOff, measuredOff } from "../fence-state/off-times.ts";
import { lagMsOf, powerOnsBeforeBoot } from "../fence-state/power-ons.ts";
import { powerPlugs } from "../fence-state/power-plugs.ts";
import { type RaceConditions, headStartMs } from "../fence-state/race-head-start.ts";

/**
 * The pauses after consecutive failed fencings. The last value repeats, and is short because the
 * node that yields must allow for it.
 */
export const RETRY_PAUSES_MS: readonly number[] = [500, 1_000, 2_000, 4_000, 5_000];
const RC_PROMOTED = "8";
const RC_PROMOTED_DEGRADED = "191";

export interface RaceRole {
  /** True for the node that must lose a split. */
  readonly yields: boolean;
  /**
   * How long the node waits after `pause-tolerance` if it yields. 0 if the devices have their own
   * delays, and null if the configuration leaves it to the time of the peer's `off`.
   */
  readonly delayMs: number | null;
  readonly peerOff: MeasuredOff;
  /** How long the peer may wait for a crash, a condition or a current status before it switches. */
  readonly peerObservesMs: number;
  /** The shortest and longest wait of the device with which this node switches its peer. */
  readonly deviceDelaysMs: readonly number[];
}

/** How failed fence devices may have held up the peer's fencing. */
export interface Setback {
  /** How long the peer may spend on the devices that have failed. */
  readonly stuckMs: number;
  /** True if the peer's attempt may fail altogether. */
  readonly needsRetry: boolean;
}

/** The roles of both nodes according to one state of the replica. */
export interface Race {
  readonly own: RaceRole;
  readonly peer: RaceRole;
  /** False while the peer may run a release that does not allow for a second round. */
  readonly hasSecondRound: boolean;
  /** The drill that holds fencing. Its target's wait ends first, whatever the roles are. */
  readonly drillId?: string | undefined;
}

interface Opponents {
  readonly node: NodeName;
  readonly peer: NodeName;
}

interface ActiveResource {
  readonly id: ResourceId;
  readonly isPromoted: boolean;
}

export function raceOf(replica: Replica, { node, peer }: Opponents): Race {
  return {
    own: raceRole(replica, { node, peer }),
    peer: raceRole(replica, { node: peer, peer: node }),
    hasSecondRound: replica.featureLevel >= SECOND_ROUND_LEVEL,
  };
}

/** Returns the role of `node` in a race with `peer`. Exactly one of the two yields. */
export function raceRole(replica: Replica, { node, peer }: Opponents): RaceRole {
  const leadOver = (weigh: (resource: ActiveResource) => number): number => {
    const total = (name: NodeName): number =>
      activeResources(replica, name).reduce((sum, resource) => sum + weigh(resource), 0);
    return total(node) - total(peer);
  };
  const planOf = (target: NodeName): readonly FenceLevel[] => racePlan(replica, target);
  const times = {
    peerOff: measuredOff(replica, { gateway: peer, target: node }),
    peerObservesMs: observationMs(replica.cib, node) + staleOffMs(replica, node, planOf(node)),
    deviceDelaysMs: raceDelayRangeMs(replica.cib, peer, planOf(peer)),
  };
  const priorityDelayMs = clusterValue(replica.cib, "priority-fencing-delay");
  if (priorityDelayMs > 0) {
    const lead = leadOver((resource) => priorityOf(replica, resource));
    if (lead !== 0) return { ...times, yields: lead < 0, delayMs: priorityDelayMs };
  }
  const protectionMs = (target: NodeName): number =>
    raceDelayRangeMs(replica.cib, target, planOf(target)).reduce((sum, ms) => sum + ms, 0);
  const hasDelays = hasRaceDelays(replica.cib, [node, peer], planOf);
  const lead =
    (hasDelays ? protectionMs(node) - protectionMs(peer) : 0) ||
    leadOver(({ isPromoted }) => (isPromoted ? 2 : 1));
  const yields = lead < 0 || (lead === 0 && node > peer);
  return { ...times, yields, delayMs: hasDelays ? 0 : null };
}

/**
 * Returns the delay of a node in this role. Failed devices lengthen it, so that the peer has its
 * full head start after it has given up on them.
 */
export function raceDelayMs(role: RaceRole, setback: Setback, race: RaceConditions): number {
  const { yields, delayMs, peerOff, peerObservesMs } = role;
  if (!yields) return 0;
  const heldUpMs = peerObservesMs + setback.stuckMs;
  const isOrderly = race.isOrderly && setback.stuckMs === 0 && !setback.needsRetry;
  const derivedMs = headStartMs(peerOff, { ...race, isOrderly });
  if (!setback.needsRetry) return heldUpMs + (delayMs ?? derivedMs);
  // The devices' own delays precede only the first try of a command, and may have run out
  return (
    heldUpMs + RETRY_PAUSES_MS.at(-1)! + (delayMs === 0 || delayMs === null ? derivedMs : delayMs)
  );
}

/**
 * Returns the plan whose first device decides the race. Without readings it is the configured plan,
 * as for a peer of the previous release, which does not allow for a drill's quarantine either.
 */
function racePlan(replica: Replica, target: NodeName): readonly FenceLevel[] {
  const { devices } = attemptQuery({ ...replica, drills: NO_DRILLS }, target);
  return inRaceOrder(replica, target, peerFencingPlan(replica.cib, target, devices));
}

/**
 * The peer's `off` may be skipped while this node's device shows an "off" from before its boot.
 * Only evidence of that counts: a device that is merely unread usually shows "on" to the peer.
 */
function staleOffMs(replica: Replica, node: NodeName, plan: readonly FenceLevel[]): number {
  const showingOff = powerPlugs(replica, node, plan.flat(2)).filter(
    ({ reading }) => reading?.isOn === false && reading.isEarly && reading.bootId !== null,
  );
  const lagging = [...powerOnsBeforeBoot(replica, node), ...showingOff];
  return Math.max(0, ...lagging.map(({ device }) => lagMsOf(replica, device)));
}

function activeResources({ cib }: Replica, node: NodeName): readonly ActiveResource[] {
  const state = nodeState(cib, node);
  return (state === null ? [] : historyOf(state))
    .filter((history) => attribute(history, "class") !== "stonith" && isActive(history))
    .map((history) => ({
      id: configuredId(attribute(history, "id") ?? ""),
      isPromoted: isPromotedIn(history),
    }));
}

function isPromotedIn({ children: operations }: XmlElement): boolean {
  const callId = (operation: XmlElement): number => Number(attribute(operation, "call-id"));
  const newest = operations.toSorted((a, b) => callId(b) - callId(a))[0]!;
  const rc = attribute(newest, "rc-code");
  if (rc === RC_PROMOTED_DEGRADED) return true;
  return rc === RC_PROMOTED || (rc === "0" && attribute(newest, "operation") === "promote");
}

/**
 * Returns the `priority` of the primitive, of the nearest parent that has one, or of the resource
 * defaults. Rules are not evaluated, because both nodes must reach the same result. As in the
 * scheduler, a promoted instance with a priority counts 1 more.
 */
function priorityOf(replica: Replica, { id, isPromoted }: ActiveResource): number {
  const { elementOf, primitivesOf } = resourceIndex(replica);
  // The index lists a resource before its parents
  const lineage = [...primitivesOf].filter(([, primitives]) => primitives.includes(id));
  const configuration = child(replica.cib.root, "configuration");
  const defaults = configuration === null ? null : child(configuration, "rsc_defaults");
  const [text = "0"] = [...lineage.map(([name]) => elementOf.get(name) ?? null), defaults]
    .flatMap((owner) => (owner === null ? [] : children(owner, "meta_attributes")))
    .flatMap((set) => readNvpairs(set).get("priority") ?? []);
  const priority = parseScore(text) ?? 0;
  return priority === 0 ? 0 : priority + Number(isPromoted);
}
