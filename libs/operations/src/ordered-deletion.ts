/**
 * Decides when resources may be deleted. Pure. The cluster stops a deleted resource in order, but
 * forgets the clone of a primitive that remains. Its instances would stop in any order: a disk
 * under its database, for example, which fails and gets the node fenced. Such resources are
 * disabled first, and the clone is deleted once they have stopped.
 */
import {
  type CibOperation,
  type XmlElement,
  clusterValue,
  compareVersions,
  makeCib,
} from "@quorate/cib";
import { Draft } from "./draft.ts";
import type { Intent } from "./intent.ts";
import { type Observation, currentWork } from "./live-cluster.ts";
import { edit, plan } from "./plan.ts";
import type { Facts, InstanceState } from "./planning.ts";
import { allResources, cloneAround, nodesOf } from "./resources.ts";
import { temporaryStop } from "./temporary-stop.ts";
import { hasHistory, refuseUnorderedStops } from "./unmanaged-deletion.ts";

/** The primitives that must stop, each with the nodes on which it is unmanaged and need not. */
export type Deletion = ReadonlyMap<string, readonly string[]>;

export type DeletionStep =
  | { readonly kind: "disable"; readonly intents: readonly Intent[] }
  | { readonly kind: "wait" | "refuse"; readonly why: string }
  /** Holds only for the observed CIB, so the deletion must be stored with that CIB's version. */
  | { readonly kind: "delete" };

/** True if the intent may delete resources, and waits for their stop. */
export function stopsFirst(intent: Intent): boolean {
  if (intent.kind === "apply") return true;
  if (intent.kind === "define")
    return intent.mode === "apply" || intent.statements.some(({ kind }) => kind === "delete");
  return intent.kind === "delete" && intent.only === undefined && intent.stops !== false;
}

/** True if the intents delete only with `--no-stop`, so that no remaining resource stops. */
export function sparesUsers(intents: readonly Intent[]): boolean {
  const isAsked = intents.some((intent) => intent.kind === "delete" && intent.stops === false);
  return isAsked && !intents.some(stopsFirst);
}

/** Returns the operations that disable resources before the change, for its preview. */
export function stopsBefore(
  intents: readonly Intent[],
  { before, after }: { readonly before: XmlElement; readonly after: XmlElement },
  facts: Facts,
): readonly CibOperation[] {
  const deletion = intents.some(stopsFirst) ? deletionOf(before, after, facts) : null;
  return deletion === null ? [] : plan(edit(before, disabling(deletion), facts)).changes;
}

/**
 * Returns null if the change from `before` to `after` has to wait for no stop.
 * @throws Refusal
 */
export function deletionOf(before: XmlElement, after: XmlElement, facts: Facts): Deletion | null {
  const remaining = clonedById(after);
  // A primitive that outlives its clone loses its instances
  const ids = [...clonedById(before)]
    .filter(([id, wasCloned]) => !remaining.has(id) || (wasCloned && !remaining.get(id)))
    .map(([id]) => id);
  if (ids.length === 0 || !clusterValue(makeCib(after), "stop-orphan-resources")) return null;
  const { resources } = facts.state();
  const deletion = new Map<string, readonly string[]>();
  for (const id of ids) {
    const instances = resources.filter(({ configId }) => configId === id);
    if (instances.some(mustStop))
      deletion.set(id, nodesOf(instances.filter((one) => !mustStop(one))));
  }
  const deleted = ids.map((id) => ({
    id,
    remains: remaining.has(id),
    stopsFirst: deletion.get(id)?.length === 0,
  }));
  refuseUnorderedStops(deleted, before, facts);
  return deletion.size === 0 ? null : deletion;
}

export function deletionStep(
  deletion: Deletion,
  seen: Observation & { readonly hasDisabled: boolean },
): DeletionStep {
  const work = currentWork(seen);
  const instances = seen.facts.state().resources.filter(({ configId }) => deletion.has(configId));
  const enabled = instances.find(({ disabled }) => !disabled);
  if (seen.hasDisabled && enabled !== undefined)
    return { kind: "refuse", why: `${enabled.configId} was enabled again` };
  const active = instances.filter(({ configId, runningOn }) =>
    runningOn.some((node) => !deletion.get(configId)!.includes(node)),
  );
  const busy = work?.resources.find((id) => deletion.has(id));
  // A caller who may not read the history sees nothing running, and has to rely on the DC's work
  const isStopped = active.length === 0 && (enabled === undefined || hasHistory(seen.cib.root));
  if (work !== null && busy === undefined && isStopped) return { kind: "delete" };
  if (enabled !== undefined) return { kind: "disable", intents: disabling(deletion) };
  if (active.length === 0) {
    const why =
      busy === undefined ? "the DC has not decided yet" : `${busy} has an unfinished action`;
    return { kind: "wait", why };
  }
  const ids = [...new Set(active.map(({ configId }) => configId))];
  const what = `${ids.join(", ")} on ${nodesOf(active).join(", ")}`;
  const isFinal =
    work?.isIdle && work.version && compareVersions(work.version, seen.cib.version) === 0;
  return isFinal
    ? { kind: "refuse", why: `the cluster cannot stop ${what} (see \`quorate why ${ids[0]}\`)` }
    : { kind: "wait", why: `the stop of ${what} has not ended` };
}

/**
 * A failed stop also makes a resource unmanaged, but not by anybody's choice. A broken fence device
 * must be replaceable while its stop waits for a fencing.
 */
function mustStop({ managed, blocked, agent }: InstanceState): boolean {
  return (managed || blocked) && agent.class !== "stonith";
}

function disabling(deletion: Deletion): readonly Intent[] {
  return [temporaryStop([...deletion.keys()], "private")];
}

function clonedById(root: XmlElement): ReadonlyMap<string, boolean> {
  const primitives = allResources(new Draft(root)).filter(({ name }) => name === "primitive");
  return new Map(primitives.map((one) => [one.id, cloneAround(one) !== undefined]));
}
