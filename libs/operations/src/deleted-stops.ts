/**
 * The cluster stops deleted resources in order, so a deletion is one write.
 * These functions judge the stops before that write and after it. Pure.
 */
import { type XmlElement, compareVersions } from "@quorate/cib";
import { Draft } from "./draft.ts";
import { type Observation, currentWork } from "./live-cluster.ts";
import type { Deletion } from "./ordered-deletion.ts";
import type { Facts } from "./planning.ts";
import { refuse } from "./refusal.ts";
import { allResources, nodesOf } from "./resources.ts";
import { stopDependents } from "./stop-dependents.ts";

export interface UnfinishedStop {
  readonly why: string;
  /** True if waiting longer does not help. */
  readonly isFinal: boolean;
}

/** False if a primitive only loses its clone. The cluster does not remember that clone. */
export function removesAll(deletion: Deletion, root: XmlElement): boolean {
  return !allResources(new Draft(root)).some(({ id }) => deletion.has(id));
}

/** @throws Refusal if a stop is blocked, or is held by a dependent that the cluster may not stop */
export function refuseBlockedStops(
  deletion: Deletion,
  { before, after }: { readonly before: XmlElement; readonly after: XmlElement },
  facts: Facts,
): void {
  const active = facts.state().resources.filter(({ runningOn }) => runningOn.length > 0);
  if (active.every(({ managed }) => managed)) return;
  const remaining = new Set(allResources(new Draft(after)).map(({ id }) => id));
  const fixed = active.filter(
    (one) => one.blocked || (!one.managed && remaining.has(one.configId)),
  );
  const dependentsOf = stopDependents(before);
  for (const [id, exempt] of deletion) {
    const own = active.filter(({ configId }) => configId === id);
    const nodes = nodesOf(own).filter((node) => !exempt.includes(node));
    const stopped = new Set(nodes.length === 0 ? [] : [id]);
    for (const one of stopped) for (const dependent of dependentsOf(one)) stopped.add(dependent);
    const obstacle = fixed.find(
      ({ configId, blocked, runningOn }) =>
        stopped.has(configId) && (blocked || runningOn.some((node) => nodes.includes(node))),
    );
    if (obstacle === undefined) continue;
    refuse(
      "unsafe",
      `nothing was deleted: the cluster cannot stop ${id} on ${nodes.join(", ")}, because ` +
        `${obstacle.configId} is ${obstacle.blocked ? "blocked" : "unmanaged"} ` +
        `(see \`quorate why ${obstacle.configId}\`). ` +
        "`quorate resource delete --no-stop` deletes it anyway",
    );
  }
}

/** Returns null once the deleted primitives have stopped. */
export function unfinishedStop(deletion: Deletion, seen: Observation): UnfinishedStop | null {
  if (!removesAll(deletion, seen.cib.root))
    return { why: "a deleted resource was created again", isFinal: true };
  const work = currentWork(seen);
  const active = seen.facts.state().resources.filter(({ configId, runningOn }) => {
    const exempt = deletion.get(configId.replace(/:\d+$/, ""));
    return exempt !== undefined && runningOn.some((node) => !exempt.includes(node));
  });
  if (active.length === 0) {
    if (work === null) return { why: "the DC has not decided yet", isFinal: false };
    const busy = work.resources.find((id) => deletion.has(id));
    return busy === undefined ? null : { why: `${busy} has an unfinished action`, isFinal: false };
  }
  const what = `${active.map(({ configId }) => configId).join(", ")} on ${nodesOf(active).join(", ")}`;
  return work?.isIdle && work.version && compareVersions(work.version, seen.cib.version) === 0
    ? { why: `the cluster cannot stop ${what}`, isFinal: true }
    : { why: `the stop of ${what} has not ended`, isFinal: false };
}
