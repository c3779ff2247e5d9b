/**
 * Adds the actions that end the doubt about a copy which the scheduler's input shows as stopped.
 * Source: docs/internals/interlock.md.
 */
import type { XmlElement } from "@quorate/cib";
import { BLOCKS_META, isProbe } from "@quorate/executor";
import { gainOf, usesOf } from "@quorate/interlock";
import { operationDigest } from "@quorate/ocf";
import { configuredId } from "@quorate/replica";
import { type Decision, unplannedStops } from "@quorate/scheduler";
import { type Action, type Graph, withEdges } from "@quorate/transition";
import { gainsIn, isLowering, isOperation } from "../../io/action-to-operation.ts";
import type { ListedCopy } from "../../snapshot/facts.ts";

/**
 * Returns the listed copies, without the stops that must wait. A stop under a user would restart
 * that user, which is worth it only if the resource has to start or be promoted.
 */
export function withStopsDeferred(
  decision: Decision,
  listed: readonly ListedCopy[],
  configuration: XmlElement,
): readonly ListedCopy[] {
  if (!listed.some(needsStop)) return listed;
  const { graph, state } = decision;
  const stopOf = unplannedStops(decision);
  const gaining = new Set(gainsIn(graph).map(({ resource }) => resource));
  const hasUser = ({ resource, node }: ListedCopy): boolean =>
    usesOf(configuration, configuredId(resource)).some(({ role, users }) =>
      state.resources.some(
        (one) => role === "started" && users.includes(one.configId) && one.runningOn.includes(node),
      ),
    );
  const mayStop = (copy: ListedCopy): boolean =>
    stopOf(copy.resource, copy.node)?.isManaged === true &&
    (gaining.has(copy.resource) || !hasUser(copy));
  return listed.map((one) =>
    !needsStop(one) || mayStop(one) ? one : { ...one, needs: "nothing" },
  );
}

function needsStop({ isHidden, needs }: ListedCopy): boolean {
  return isHidden && needs === "stop";
}

/** Turns the probe of each hidden copy into its stop, which the resource's other changes await. */
export function withStopsOfHidden(decision: Decision, listed: readonly ListedCopy[]): Graph {
  const { graph } = decision;
  const hidden = listed.filter(({ isHidden, needs }) => isHidden && needs !== "probe");
  const due = new Map(hidden.map((one) => [`${one.resource} ${one.node}`, one]));
  if (due.size === 0) return graph;
  const stopOf = unplannedStops(decision);
  const replaced = new Map<number, Action>();
  for (const probe of graph.actions.filter(isOperation).filter(isProbe)) {
    const { id, resource, node, after } = probe;
    const copy = due.get(`${resource} ${node}`);
    if (copy === undefined) continue;
    const stop = copy.needs === "stop" ? stopOf(resource, node) : null;
    const skipped = { ...probe, kind: "pseudo", task: "skipped" } as const;
    // The end of a maintenance must not cost a node while the service runs elsewhere
    const meta = {
      ...stop?.action.meta,
      ...(copy.followsMaintenance && { [BLOCKS_META]: "always" }),
    };
    replaced.set(id, stop === null ? skipped : { ...stop.action, id, after, meta });
  }
  // The scheduler orders the stops of users after probes, and now they must come first
  const actions = graph.actions.map(
    (one) => replaced.get(one.id) ?? { ...one, after: one.after.filter((id) => !replaced.has(id)) },
  );
  const changes = Map.groupBy(
    graph.actions.filter(isOperation).filter((one) => isLowering(one) || gainOf(one) !== null),
    ({ resource }) => resource,
  );
  const edges = [...replaced.values()].flatMap((stop) =>
    (changes.get(stop.resource!) ?? []).map(({ id }) => ({ first: stop.id, next: id })),
  );
  return withEdges({ ...graph, actions }, edges).graph;
}

/**
 * Deletes the history of each rejected call whose parameters have changed, so that a probe follows.
 */
export function withCorrectionsProbed(decision: Decision, listed: readonly ListedCopy[]): Graph {
  const { graph } = decision;
  const blocked = listed.filter(({ rejected }) => rejected !== undefined);
  if (blocked.length === 0) return graph;
  const stopOf = unplannedStops(decision);
  const deletions = blocked
    .flatMap(({ resource, node, rejected }) => {
      const stop = stopOf(resource, node, rejected!.task)?.action;
      return stop === undefined || operationDigest(stop.parameters) === rejected!.digest
        ? []
        : stop;
    })
    .map((stop, at): Action => ({
      ...stop,
      id: graph.actions.length + at,
      kind: "cluster",
      task: "lrm_delete",
      key: `${stop.resource}_lrm_delete_0`,
      parameters: {},
      meta: {},
      agent: null,
      reason: "the definition has changed since the agent rejected it",
    }));
  return { ...graph, actions: [...graph.actions, ...deletions] };
}
