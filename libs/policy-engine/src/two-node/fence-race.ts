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
import type { NodeName, ResourceId } from "@quorate/core";
import { hasRaceDelays } from "@quorate/fencing-gateway";
import {
  type Replica,
  configuredId,
  historyOf,
  isActive,
  nodeState,
  resourceIndex,
} from "@quorate/replica";

/** The head start of the node with more at stake. Power switches and BMCs act within seconds. */
export const RACE_DELAY_MS = 10_000;
const RC_PROMOTED = "8";

interface ActiveResource {
  readonly id: ResourceId;
  readonly isPromoted: boolean;
}

/** Returns how long `node` waits, after `pause-tolerance`, before it fences `peer`. */
export function raceDelayMs(
  replica: Replica,
  { node, peer }: { readonly node: NodeName; readonly peer: NodeName },
): number {
  const leadOver = (weigh: (resource: ActiveResource) => number): number => {
    const total = (name: NodeName): number =>
      activeResources(replica, name).reduce((sum, resource) => sum + weigh(resource), 0);
    return total(node) - total(peer);
  };
  const priorityDelayMs = clusterValue(replica.cib, "priority-fencing-delay");
  if (priorityDelayMs > 0) {
    const lead = leadOver((resource) => priorityOf(replica, resource));
    if (lead !== 0) return lead > 0 ? 0 : priorityDelayMs;
  }
  if (hasRaceDelays(replica.cib, [node, peer])) return 0;
  const lead = leadOver(({ isPromoted }) => (isPromoted ? 2 : 1));
  return lead > 0 || (lead === 0 && node < peer) ? 0 : RACE_DELAY_MS;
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
