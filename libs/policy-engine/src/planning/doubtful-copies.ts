/**
 * Plans for the copies that the scheduler's input lists as doubtful, and marks the probes that
 * follow maintenance. Source: docs/internals/interlock.md.
 */
import { type Cib, RECHECK_ATTRIBUTE, type XmlElement } from "@quorate/cib";
import { BLOCKS_META, CONFIRMS_META, RECHECK_META, isProbe } from "@quorate/executor";
import { type PossibleCopy, type Refusal, gainOf, usesOf } from "@quorate/interlock";
import { operationDigest } from "@quorate/ocf";
import { configuredId, resourceHistory } from "@quorate/replica";
import { type Amendment, type Decision, unplannedStops } from "@quorate/scheduler";
import { type Action, type Graph, withEdges } from "@quorate/transition";
import { TIMEOUT_DEFAULT_MS, isLowering, isOperation } from "../io/action-to-operation.ts";
import type { ListedCopy } from "../snapshot/possible-copies.ts";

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

export function refusalOfDoubt({ resource, node, detail }: ListedCopy): Refusal {
  const holders = [{ resource, node, role: "started", basis: "active" } as const];
  return { rule: "possible", task: "stop", resource, node, holders, detail };
}

/**
 * Keeps the confirmed copies as they are if the decision would start or promote one. The interlock
 * would refuse that start only after the stop. A clone without roles merely avoids the node.
 */
export function holdsBeside(
  { graph, state }: Decision,
  doubts: readonly Pick<ListedCopy, "resource" | "node">[],
  hasRoom: (primitive: string) => boolean,
): readonly Amendment[] {
  if (doubts.length === 0) return [];
  const gains = Map.groupBy(gainsIn(graph), ({ resource }) => resource);
  return doubts.flatMap(({ resource, node }): Amendment[] => {
    const own = gains.get(resource) ?? [];
    const reason = `it may also run on ${node}`;
    const ban = { kind: "ban", resource, node, reason } as const;
    if (own.length === 0) return [];
    if (hasRoom(configuredId(resource)) && own.every(({ role }) => role === "started"))
      return [ban];
    const places = state.resources
      .filter(({ id, configId, anonymous }) => (anonymous ? configId : id) === resource)
      .flatMap(({ runningOn }) => runningOn);
    const promotions = own.filter(({ role }) => role === "promoted");
    return [
      ban,
      ...places.map((place): Amendment => ({ kind: "pin", resource, node: place, reason })),
      ...promotions.map((one): Amendment => ({ ...ban, kind: "ban-promotion", node: one.node })),
    ];
  });
}

/** An instance that no probe has seen since a maintenance may have been promoted by hand. */
export function bansBesideUnseen(
  { graph }: Decision,
  unconfirmed: readonly Refusal[],
  cib: Cib,
): readonly Amendment[] {
  const unseen = unconfirmed.filter(
    ({ resource, node }) =>
      resourceHistory(cib, node, resource)?.attributes[RECHECK_ATTRIBUTE] !== undefined,
  );
  const promotions =
    unseen.length === 0 ? [] : gainsIn(graph).filter(({ role }) => role === "promoted");
  return promotions.flatMap(({ resource, node }): Amendment[] => {
    const other = unseen.find((one) => configuredId(one.resource) === configuredId(resource));
    if (other === undefined) return [];
    return [
      { kind: "ban-promotion", resource, node, reason: `it may be promoted on ${other.node}` },
    ];
  });
}

function gainsIn({ actions }: Graph): readonly PossibleCopy[] {
  return actions.filter(isOperation).flatMap((action) => gainOf(action) ?? []);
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

/**
 * Tells the executor which probes follow maintenance, and how long a former holder's stop may take.
 */
export function withRecheckMarks(graph: Graph, decision: Decision, cib: Cib): Graph {
  const isRecheck = (action: Action): boolean =>
    isOperation(action) &&
    isProbe(action) &&
    resourceHistory(cib, action.node, action.resource)?.attributes[RECHECK_ATTRIBUTE] !== undefined;
  if (!graph.actions.some(isRecheck)) return graph;
  const stopOf = unplannedStops(decision);
  const unsettled = new Set([
    ...decision.actions.map(({ resource }) => configuredId(resource)),
    ...decision.state.resources
      .filter(
        ({ failed, role, runningOn }) =>
          failed || runningOn.length > 1 || role === "Promoted" || role === "Unpromoted",
      )
      .map(({ configId }) => configId),
  ]);
  const actions = graph.actions.map((action) => {
    if (!isRecheck(action)) return action;
    const stop = stopOf(action.resource!, action.node!);
    const timeoutMs = stop?.isManaged === true ? stop.action.timeoutMs || TIMEOUT_DEFAULT_MS : 0;
    const meta = { ...action.meta, [RECHECK_META]: String(timeoutMs) };
    // Otherwise each copy that runs would cost a new decision
    const confirms = action.targetRc === 0 && !unsettled.has(configuredId(action.resource!));
    return { ...action, meta: confirms ? { ...meta, [CONFIRMS_META]: "true" } : meta };
  });
  return { ...graph, actions };
}
