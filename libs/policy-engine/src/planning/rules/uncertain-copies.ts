/**
 * The rules for the copies that snapshot/copy-facts.ts lists. None of them may cost a copy that is
 * known to run. A node is fenced only for a stop that has failed there.
 * Source: docs/internals/interlock.md.
 */
import { isSingle, relationsOf, topIdOf } from "@quorate/cib";
import { BLOCKS_META, CONFIRMS_META, RECHECK_META, RETRY_META, isProbe } from "@quorate/executor";
import { type Refusal, limitOf, usesOf } from "@quorate/interlock";
import { operationDigest } from "@quorate/ocf";
import { configuredId, isUnconfirmed, lastCallOf, resourceHistory } from "@quorate/replica";
import { type Amendment, unplannedStops } from "@quorate/scheduler";
import type { Action, Graph } from "@quorate/transition";
import { TIMEOUT_DEFAULT_MS, gainsIn, isOperation } from "../../io/action-to-operation.ts";
import { activeOn } from "../../resource-state/active-resources.ts";
import { topOf } from "../../resource-state/related-resources.ts";
import { type ListedCopy, type Place, placeKey, placesOf } from "../../snapshot/facts.ts";
import type { Draft, Mark, Restriction, Ruling, Snapshot } from "./rule.ts";

/** Tells the scheduler how to count each copy, and which ones to probe. */
export function assumeCopies({ facts }: Pick<Snapshot, "facts">): readonly Amendment[] {
  return facts.copies.flatMap(({ resource, node, assumed, needs, isOutdated }) => {
    const amendments: Amendment[] = [];
    const add = (kind: Amendment["kind"], reason = ""): void =>
      void amendments.push({ kind, resource, node, reason });
    if (assumed !== undefined) add(assumed === "stopped" ? "assumeStopped" : "assumeActive");
    if (needs === "probe") add(isOutdated ? "recheck" : "probe");
    if (needs === "fencing") add("fence", `the stop of ${resource} has failed there`);
    return amendments;
  });
}

/** Keeps new users away from an unconfirmed copy, because it may not serve them. */
export function bansBesideUnconfirmed(snapshot: Snapshot): readonly Amendment[] {
  const { cib, configuration, resources, facts } = snapshot;
  const byNode = Map.groupBy(facts.copies.filter(isUnconfirmed), ({ node }) => node);
  return [...byNode].flatMap(([node, copies]) => {
    const present = [...copies.map(({ resource }) => resource), ...activeOn(cib, node)];
    const staying = new Set(present.map((id) => topOf(resources, id)));
    return copies.flatMap(({ resource }) => {
      const reason = `${resource} may not serve there`;
      return usesOf(configuration, configuredId(resource))
        .flatMap((use) => (use.userRole === "started" ? use.users : []))
        .map((id) => topOf(resources, id))
        .filter((top) => !staying.has(top))
        .map((top): Amendment => ({ kind: "ban", resource: top, node, reason }));
    });
  });
}

/**
 * Stops each outweighed copy. A stop under a user would restart that user, which is worth it only
 * if the resource has to start or be promoted.
 */
export function stopsOfOutweighed(draft: Draft): readonly Restriction[] {
  const { unrestricted, configuration } = draft;
  const due = judged(draft).filter(({ needs }) => needs === "stop");
  if (due.length === 0) return [];
  const stopOf = unplannedStops(unrestricted);
  const gaining = new Set(gainsIn(unrestricted.graph).map(({ resource }) => resource));
  const hasUser = ({ resource, node }: Place): boolean =>
    usesOf(configuration, configuredId(resource)).some(({ role, users }) =>
      unrestricted.state.resources.some(
        ({ configId, runningOn }) =>
          role === "started" && users.includes(configId) && runningOn.includes(node),
      ),
    );
  return due
    .filter(({ resource, node }) => stopOf(resource, node)?.isManaged === true)
    .filter((copy) => gaining.has(copy.resource) || !hasUser(copy))
    .map(({ resource, node }) => ({ kind: "stop", resource, node, reason: "a failed probe" }));
}

/** The stop of such a copy would fail, and get its node fenced. */
export function pinsOfUnconfirmed({ facts }: Draft): readonly Restriction[] {
  return facts.copies.filter(isUnconfirmed).map(({ resource, node }) => {
    const refusal = refusalOf({ resource, node }, { rule: "unconfirmed", task: "monitor" });
    return { kind: "pin", resource, node, reason: "it may still run there", refusal };
  });
}

/**
 * Keeps the known copies as they are if the decision would start or promote one. The interlock
 * would refuse that start only after the stop. A clone without roles merely avoids the node.
 */
export function pinsBesideDoubts(draft: Draft): readonly Restriction[] {
  const { configuration, decision, mayPin } = draft;
  const doubts = [
    ...lastingDoubts(draft).filter((copy) => !yieldsToRecovery(copy, draft)),
    ...judged(draft).filter(
      (copy) => copy.assumed === "stopped" && isUnconfirmed(copy) && mayPin(copy.node),
    ),
  ];
  if (doubts.length === 0) return [];
  const gains = Map.groupBy(gainsIn(decision.graph), ({ resource }) => resource);
  return doubts.flatMap(({ resource, node }): Restriction[] => {
    const own = gains.get(resource) ?? [];
    const reason = `it may also run on ${node}`;
    const ban = { kind: "ban", resource, node, reason } as const;
    if (own.length === 0) return [];
    const hasRoom = limitOf(configuration, configuredId(resource), "started").total === Infinity;
    if (hasRoom && own.every(({ role }) => role === "started")) return [ban];
    const places = decision.state.resources
      .filter(({ id, configId, anonymous }) => (anonymous ? configId : id) === resource)
      .flatMap(({ runningOn }) => runningOn);
    const promotions = own.filter(({ role }) => role === "promoted");
    return [
      ban,
      ...places.map((place): Restriction => ({ kind: "pin", resource, node: place, reason })),
      ...promotions.map((gain): Restriction => ({
        ...ban,
        kind: "ban-promotion",
        node: gain.node,
      })),
    ];
  });
}

/** An instance that no probe has seen since a maintenance may have been promoted by hand. */
export function bansBesideUnseen({ facts, decision, mayPin }: Draft): readonly Restriction[] {
  const unseen = facts.copies.filter(
    (copy) => copy.isOutdated && isUnconfirmed(copy) && mayPin(copy.node),
  );
  if (unseen.length === 0) return [];
  return gainsIn(decision.graph).flatMap(({ resource, node, role }): Restriction[] => {
    const other = unseen.find((copy) => configuredId(copy.resource) === configuredId(resource));
    if (role !== "promoted" || other === undefined) return [];
    const reason = `it may be promoted on ${other.node}`;
    return [{ kind: "ban-promotion", resource, node, reason }];
  });
}

/** Ends the doubts that an operation can end, and reports those that need an administrator. */
export function resolveDoubts({ actions }: Graph, draft: Draft): Ruling {
  // The end of a maintenance must not cost a node while the service runs elsewhere
  const spared = placesOf(
    judged(draft).filter(({ needs, doubt }) => needs === "stop" && doubt?.followsMaintenance),
  );
  const retried = placesOf(judged(draft).filter(({ needs }) => needs === "later stop"));
  const marks = actions.filter(isOperation).flatMap((action): readonly Mark[] => {
    if (action.task !== "stop") return [];
    if (spared.has(action)) return [{ action: action.id, meta: { [BLOCKS_META]: "always" } }];
    return retried.has(action) ? [{ action: action.id, meta: { [RETRY_META]: "true" } }] : [];
  });
  const refusals = lastingDoubts(draft).map((copy) => ({
    ...refusalOf(copy, { rule: "possible", task: "stop" }),
    detail: copy.doubt!.detail,
  }));
  return { marks, refusals, steps: corrections(draft) };
}

/** Marks the probes of outdated copies with the time that the stop of a former holder may take. */
export function markRechecks({ actions }: Graph, { facts, unrestricted }: Draft): Ruling {
  const outdated = placesOf(facts.copies.filter(({ isOutdated }) => isOutdated));
  const rechecks = actions.filter(isOperation).filter((op) => isProbe(op) && outdated.has(op));
  if (rechecks.length === 0) return {};
  const stopOf = unplannedStops(unrestricted);
  const unsettled = new Set([
    ...unrestricted.actions.map(({ resource }) => configuredId(resource)),
    ...unrestricted.state.resources
      .filter(
        ({ failed, role, runningOn }) =>
          failed || runningOn.length > 1 || role === "Promoted" || role === "Unpromoted",
      )
      .map(({ configId }) => configId),
  ]);
  const marks = rechecks.map(({ id, resource, node, targetRc }): Mark => {
    const stop = stopOf(resource, node);
    const mayStop = stop !== null && (stop.isManaged || stop.isStranded);
    const timeoutMs = mayStop ? stop.action.timeoutMs || TIMEOUT_DEFAULT_MS : 0;
    // Otherwise each copy that runs would cost a new decision
    const confirms = targetRc === 0 && !unsettled.has(configuredId(resource));
    return {
      action: id,
      meta: { [RECHECK_META]: String(timeoutMs), ...(confirms && { [CONFIRMS_META]: "true" }) },
    };
  });
  return { marks };
}

/** Deletes the history of each rejected call whose parameters have changed, so a probe follows. */
export function corrections(draft: Draft): readonly Action[] {
  const { cib, unrestricted } = draft;
  const rejected = judged(draft).filter(
    ({ doubt, node }) =>
      doubt?.correctable !== undefined &&
      unrestricted.state.nodes.some(({ name, online }) => name === node && online),
  );
  if (rejected.length === 0) return [];
  const callOf = unplannedStops(unrestricted);
  return rejected.flatMap(({ resource, node, doubt }): Action[] => {
    const call = callOf(resource, node, doubt!.correctable)?.action;
    const history = resourceHistory(cib, node, resource);
    if (call === undefined || history === null) return [];
    if (operationDigest(call.parameters) === lastCallOf(history)?.attributes["op-digest"])
      return [];
    const deletion = { kind: "cluster", task: "lrm_delete", agent: null } as const;
    const reason = "the definition has changed since the agent rejected it";
    const key = `${call.resource}_lrm_delete_0`;
    return [{ ...call, ...deletion, key, parameters: {}, meta: {}, reason }];
  });
}

/** Returns the outweighed copies that neither a probe nor a stop of this plan resolves. */
function lastingDoubts(draft: Draft): readonly ListedCopy[] {
  const isStopped = (copy: Place): boolean =>
    draft.restrictions.some((other) => other.kind === "stop" && placeKey(other) === placeKey(copy));
  return judged(draft).filter(
    (copy) => copy.needs !== undefined && copy.needs !== "probe" && !isStopped(copy),
  );
}

/**
 * True for a deferred stop whose resource is tied to one that has failed. A pin would hold that
 * recovery. So the confirmed copy stops, and the next plan tries the deferred stop again.
 */
function yieldsToRecovery({ resource, needs }: ListedCopy, draft: Draft): boolean {
  if (needs !== "later stop") return false;
  const { configuration, unrestricted } = draft;
  const setOf = (id: string): string =>
    relationsOf(configuration).mandatory(topIdOf(configuration, id));
  const unclean = unrestricted.state.nodes.filter((node) => node.unclean).map(({ name }) => name);
  const { resources } = unrestricted.state;
  const homes = resources
    .filter(({ configId }) => configId === configuredId(resource))
    .flatMap(({ runningOn }) => runningOn);
  // An instance of a clone on another node recovers by itself
  const concerns = (id: string, node: string): boolean =>
    homes.includes(node) || isSingle(configuration, topIdOf(configuration, id));
  return resources.some(
    ({ configId, failed, managed, runningOn }) =>
      managed &&
      configId !== configuredId(resource) &&
      runningOn.some((node) => (failed || unclean.includes(node)) && concerns(configId, node)) &&
      setOf(configId) === setOf(resource),
  );
}

/** A node without quorum resolves no doubt. */
export function judged({ facts, unrestricted }: Draft): readonly ListedCopy[] {
  return unrestricted.state.haveQuorum ? facts.copies : [];
}

function refusalOf({ resource, node }: Place, refused: Pick<Refusal, "rule" | "task">): Refusal {
  const holders = [{ resource, node, role: "started", basis: "active" } as const];
  return { ...refused, resource, node, holders };
}
