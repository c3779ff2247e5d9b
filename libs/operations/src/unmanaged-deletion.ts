/**
 * Refuses the deletion of an unmanaged primitive that the cluster would then stop under its
 * dependents. Such a primitive cannot be stopped beforehand, and as an orphan it loses both its
 * constraints and the meta attributes that made it unmanaged.
 */
import { type XmlElement, child, clusterValue, effectiveMeta, makeCib } from "@quorate/cib";
import type { Facts, InstanceState } from "./planning.ts";
import { refuse } from "./refusal.ts";
import { nodesOf } from "./resources.ts";
import { SWITCHES } from "./set-attributes.ts";
import { stopDependents } from "./stop-dependents.ts";

export interface DeletedPrimitive {
  readonly id: string;
  /** True if only its clone is deleted. */
  readonly remains: boolean;
  /** True if all its instances are stopped before the deletion. */
  readonly stopsFirst: boolean;
}

const ADVICE = "or use `quorate resource delete --no-stop`";

/** @throws Refusal */
export function refuseUnorderedStops(
  deleted: readonly DeletedPrimitive[],
  root: XmlElement,
  facts: Facts,
): void {
  const { resources, nodes } = facts.state();
  const isKnown = hasHistory(root);
  const mayRun = ({ runningOn }: InstanceState): boolean => runningOn.length > 0 || !isKnown;
  const byId = new Map(deleted.map((one) => [one.id, one]));
  const unmanaged = resources.filter(
    (one) => byId.has(one.configId) && isUnmanagedByChoice(one) && mayRun(one),
  );
  refuseUniqueInstances(
    unmanaged.filter((one) => byId.get(one.configId)!.remains && !one.anonymous),
  );

  const maintained = new Set(nodes.flatMap(({ name, maintenance }) => (maintenance ? name : [])));
  const stoppedAtOnce = unmanaged
    .filter(({ configId }) => !byId.get(configId)!.remains)
    .filter(({ runningOn }) => !isKnown || runningOn.some((node) => !maintained.has(node)));
  if (stoppedAtOnce.length === 0 || areOrphansUnmanaged(root)) return;
  // The history does not show a start that is still running
  const active = resources
    .filter((one) => mayRun(one) || (one.managed && !one.disabled))
    .filter(({ configId }) => byId.get(configId)?.stopsFirst !== true);
  const activeIds = new Set(active.map(({ configId }) => configId));
  const dependentsOf = stopDependents(root);
  for (const { configId: id } of stoppedAtOnce) {
    const dependent = dependentsOf(id).find((one) => activeIds.has(one));
    if (dependent === undefined) continue;
    refuse(
      "unsafe",
      `nothing was deleted: ${id} is unmanaged, but once deleted it would be stopped at once, ` +
        `under ${dependent}. Manage ${id} or disable ${dependent} first, ${ADVICE}`,
    );
  }
}

/** False for a caller who may not read the history, and therefore sees nothing running. */
export function hasHistory(root: XmlElement): boolean {
  return child(root, "status")?.children.some((node) => child(node, "lrm") !== null) ?? false;
}

/** Without their clone, `web:0` and `web:1` would also stop while `web` starts beside them. */
function refuseUniqueInstances(instances: readonly InstanceState[]): void {
  const id = instances[0]?.configId;
  if (id === undefined) return;
  const nodes = nodesOf(instances.filter(({ configId }) => configId === id));
  const where = nodes.length === 0 ? "may run unmanaged" : `run unmanaged on ${nodes.join(", ")}`;
  refuse(
    "unsafe",
    `nothing was deleted: unique instances of ${id} ${where}, and would later stop in no ` +
      `order. End the maintenance or manage them first, ${ADVICE}`,
  );
}

function isUnmanagedByChoice({ managed, blocked, agent }: InstanceState): boolean {
  return !managed && !blocked && agent.class !== "stonith";
}

function areOrphansUnmanaged(root: XmlElement): boolean {
  const cib = makeCib(root);
  // No resource has the empty id, so these are the values of `rsc_defaults`
  const isOffByDefault = ["is-managed", "maintenance"].some((name) =>
    SWITCHES.get(name)!(effectiveMeta(cib, "", name)),
  );
  return clusterValue(cib, "maintenance-mode") || isOffByDefault;
}
