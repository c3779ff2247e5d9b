/**
 * A copy that is unmanaged, blocked or pinned is not recovered. It still satisfies an order, so the
 * scheduler would start or promote its users although it does not serve them.
 */
import { type XmlElement, dependenciesOf, memoized, ordersOf, primitivesNamed } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import {
  type PossibleCopy,
  type Role,
  type Use,
  earlierMembers,
  oneWayUsesOf,
  usesOf,
} from "@quorate/interlock";
import { COPY_RULES, configuredId, isUnconfirmed } from "@quorate/replica";
import type { ResourceState } from "@quorate/scheduler";
import { gainsIn } from "../../io/action-to-operation.ts";
import type { Draft, Restriction } from "./rule.ts";

interface IdleCopy {
  readonly copy: ResourceState;
  /** True if the cluster would recover it, but may not. Otherwise it is unmanaged or blocked. */
  readonly isPinned: boolean;
  readonly state: string;
}

interface Situation extends Draft {
  readonly gains: readonly PossibleCopy[];
  readonly idle: readonly IdleCopy[];
}

/**
 * Bans each start or promotion of a user beside such a copy, so that the user goes to another node.
 * If no other copy serves, the user gains that role nowhere. A service that has outlived the
 * failure of an unmanaged copy can evidently run without it, and may still restart and move.
 */
export function bansBesideFailed(draft: Draft): readonly Restriction[] {
  const gains = gainsIn(draft.decision.graph);
  const idle = gains.length === 0 ? [] : idleCopies(draft, gains);
  const situation = { ...draft, gains, idle };
  return idle.flatMap((provider) => {
    const { copy, isPinned } = provider;
    const uses = neededUses(copy, draft)
      .filter((use) => isPinned || use.alternatives.length === 0)
      .filter((use) => isPinned || use.role === "started" || copy.role === "Promoted");
    return gains.flatMap((gain) => {
      const user = configuredId(gain.resource);
      const needs = uses.filter(
        (use) => use.users.includes(user) && ["started", gain.role].includes(use.userRole),
      );
      if (needs.length === 0) return [];
      const mayRunElsewhere = needs.every((use) => isSatisfied(use, provider, user, situation));
      const nodes = mayRunElsewhere
        ? copy.runningOn.filter((node) => node === gain.node)
        : nodesWithoutRole(gain, situation);
      return nodes.map((node) => banOf({ ...gain, node }, provider, draft.configuration));
    });
  });
}

/** An asymmetrical order only asks that the copy has started. */
function neededUses({ configId, runningOn }: ResourceState, draft: Draft): readonly Use[] {
  const { configuration, facts } = draft;
  const neverServes = facts.copies
    .filter((copy) => isUnconfirmed(copy) && COPY_RULES[copy.state].serves === "no")
    .some(({ resource, node }) => configuredId(resource) === configId && runningOn.includes(node));
  const oneWay = neverServes ? oneWayUsesOf(configuration, configId) : [];
  return [...usesOf(configuration, configId), ...oneWay];
}

function idleCopies(draft: Draft, gains: readonly PossibleCopy[]): readonly IdleCopy[] {
  const { decision, restrictions, configuration } = draft;
  const refusals = restrictions.flatMap(({ refusal }) => refusal ?? []);
  const active = decision.state.resources.filter(({ runningOn }) => runningOn.length > 0);
  const willRun = (id: ResourceId, node: NodeName): boolean =>
    active.some((copy) => copy.configId === id && copy.runningOn.includes(node)) ||
    gains.some((gain) => configuredId(gain.resource) === id && gain.node === node);
  return active.flatMap((copy): readonly IdleCopy[] => {
    const { configId, failed, managed, runningOn } = copy;
    if (failed && !managed) return [{ copy, isPinned: false, state: "has failed" }];
    const refusal = refusals.find(
      ({ resource, node }) => configuredId(resource) === configId && runningOn.includes(node),
    );
    if (refusal === undefined) return [];
    const pinned = { copy, isPinned: true };
    if (failed) return [{ ...pinned, state: "has failed" }];
    if (refusal.rule === "unconfirmed") return [{ ...pinned, state: "may have failed" }];
    const missing = earlierMembers(configuration, configId).find(
      (id) => !willRun(id, refusal.node),
    );
    return missing === undefined ? [] : [{ ...pinned, state: `lacks ${missing}` }];
  });
}

function isSatisfied(use: Use, provider: IdleCopy, user: ResourceId, at: Situation): boolean {
  const { configId } = provider.copy;
  const serves = (copy: ResourceState): boolean =>
    !copy.failed && !at.idle.some((idle) => idle.copy === copy);
  const isServed =
    use.alternatives.length > 0 ||
    copiesIn(configId, use.role, at).some(serves) ||
    at.gains.some((gain) => configuredId(gain.resource) === configId && gain.role === use.role);
  if (isServed || provider.isPinned) return isServed;
  const failures = at.decision.state.failedOperations.filter(
    ({ resource }) => configuredId(resource) === configId,
  );
  const hasOutlived = at.facts.lostRoles.some(
    ({ resource, role, atMs }) =>
      resource === user &&
      role === use.userRole &&
      failures.some((failure) => failure.atMs !== null && failure.atMs <= atMs),
  );
  return hasOutlived || copiesIn(user, use.userRole, at).length > 0;
}

/** A ban from the node on which the user has the role would end that role. */
function nodesWithoutRole(gain: PossibleCopy, at: Situation): readonly NodeName[] {
  const own = copiesIn(configuredId(gain.resource), gain.role, at);
  const kept = own.flatMap(({ runningOn }) => runningOn);
  return at.decision.state.nodes
    .map(({ name }) => name)
    .filter((node) => node === gain.node || !kept.includes(node));
}

function copiesIn(id: ResourceId, role: Role, { decision }: Draft): readonly ResourceState[] {
  return decision.state.resources.filter(
    (copy) =>
      copy.configId === id &&
      copy.runningOn.length > 0 &&
      (role === "started" || copy.role === "Promoted"),
  );
}

function banOf(
  { resource, node, role }: PossibleCopy,
  { copy, isPinned, state }: IdleCopy,
  configuration: XmlElement,
): Restriction {
  const { configId, runningOn } = copy;
  const tie = tieBetween(configId, configuredId(resource), configuration);
  const reason = `${tie} needs ${configId}, which ${state} on ${runningOn.join(", ")}, and is not recovered`;
  const holders = runningOn.map((place): PossibleCopy => ({
    resource: configId,
    node: place,
    role: "started",
    basis: "active",
  }));
  return {
    kind: role === "started" ? "ban" : "ban-promotion",
    resource,
    node,
    reason,
    isProvisional: true,
    // The pin has a condition of its own
    ...(!isPinned && { provider: { holders, detail: reason } }),
  };
}

function tieBetween(provider: ResourceId, user: ResourceId, configuration: XmlElement): string {
  const tie = dependenciesByUser(configuration)
    .get(user)
    ?.find(({ providers }) =>
      primitivesNamed(configuration, providers.names).some(({ id }) => id === provider),
    );
  return tie === undefined ? "it" : `order ${tie.order.constraint.attributes["id"]}`;
}

const dependenciesByUser = memoized((configuration) =>
  Map.groupBy(
    dependenciesOf(ordersOf(configuration)).flatMap((dependency) =>
      primitivesNamed(configuration, dependency.users.names).map(({ id }) => ({
        ...dependency,
        user: id,
      })),
    ),
    ({ user }) => user,
  ),
);
