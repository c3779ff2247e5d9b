/**
 * Work by hand can leave the members of an unmanaged group on different nodes. The scheduler gives
 * a group one place, and would start a colocated resource beside only some of its members.
 * A resource that has run there since the split may restart on that node, unless it is also ordered
 * after a missing member: its start may need that member, as a database needs its disk.
 */
import {
  type Cib,
  type Colocation,
  INFINITY_SCORE,
  type XmlElement,
  child,
  colocationsOf,
  primitivesNamed,
} from "@quorate/cib";
import { earlierMembers, usesOf } from "@quorate/interlock";
import {
  configuredId,
  lastFailureOf,
  lastOperationOf,
  resourceHistory,
  transitionOf,
} from "@quorate/replica";
import { gainsIn } from "../../io/action-to-operation.ts";
import type { Place } from "../../snapshot/facts.ts";
import type { Draft, Restriction } from "./rule.ts";

/** An unmanaged member of the group `top`, on a node where it runs. */
interface Part extends Place {
  readonly top: XmlElement;
}

export function bansBesideSplitGroups(draft: Draft): readonly Restriction[] {
  const { configuration, decision } = draft;
  const unmanaged = new Map(
    decision.state.resources
      .filter(({ managed, runningOn }) => !managed && runningOn.length > 0)
      .map(({ id, runningOn }) => [id, runningOn]),
  );
  if (unmanaged.size === 0) return [];
  const starts = Map.groupBy(
    gainsIn(decision.graph).filter(({ role }) => role === "started"),
    ({ resource }) => configuredId(resource),
  );
  const binding = colocationsOf(configuration).filter(isBinding);
  return binding.flatMap(({ constraint, dependents, primaries }) => {
    const members = primitivesNamed(configuration, primaries.names).filter(
      ({ top }) => top.name === "group" && isCollocated(top, configuration),
    );
    const parts = members.flatMap(({ id, top }) =>
      (unmanaged.get(id) ?? []).map((node) => ({ resource: id, node, top })),
    );
    return primitivesNamed(configuration, dependents.names)
      .flatMap(({ id }) => starts.get(id) ?? [])
      .flatMap(({ resource, node }): readonly Restriction[] => {
        const absent = missingPart({ resource, node }, parts, draft);
        if (absent === undefined) return [];
        const tie = `colocation ${constraint.attributes["id"]}`;
        const reason = `${tie} needs ${absent.resource}, which runs unmanaged on another node`;
        const ban = { kind: "ban", resource, node, reason, isProvisional: true } as const;
        const home = parts
          .filter(({ top }) => top === absent.top)
          .find((part) => missingPart({ resource, node: part.node }, parts, draft) === undefined);
        return home === undefined ? [ban] : [ban, { ...ban, kind: "beside-part", node: home.node }];
      });
  });
}

/** Returns a member that the dependent would lack beside the other members on its node. */
function missingPart(dependent: Place, parts: readonly Part[], draft: Draft): Part | undefined {
  const here = parts.filter(({ node }) => node === dependent.node);
  const isUsed = ({ resource }: Part): boolean =>
    usesOf(draft.configuration, resource).some(({ users }) =>
      users.includes(configuredId(dependent.resource)),
    );
  return parts
    .filter(({ top }) => here.some((one) => one.top === top))
    .filter(({ resource }) => !here.some((one) => one.resource === resource))
    .find((part) => isUsed(part) || !hasStoppedSince(draft.cib, dependent, part));
}

/** True if the dependent was stopped after a probe had found the member on its other node. */
function hasStoppedSince(cib: Cib, dependent: Place, member: Place): boolean {
  const own = resourceHistory(cib, dependent.node, dependent.resource);
  const other = resourceHistory(cib, member.node, member.resource);
  // The stop after a failed probe or start does not show that it ran
  if (own === null || other === null || lastFailureOf(own)?.attributes["interval"] === "0")
    return false;
  const last = lastOperationOf(own);
  const isStop = last?.attributes["operation"] === "stop";
  return isStop && transitionOf(last) > transitionOf(lastOperationOf(other));
}

/** True if the dependents can always run only on the very node of the primaries. */
function isBinding({ constraint, score, dependents, primaries }: Colocation): boolean {
  return (
    score >= INFINITY_SCORE &&
    [dependents, primaries].every(({ role }) => role === "started") &&
    (constraint.attributes["node-attribute"] ?? "#uname") === "#uname" &&
    child(constraint, "lifetime") === null
  );
}

function isCollocated({ children }: XmlElement, configuration: XmlElement): boolean {
  const last = children.findLast(({ name }) => name === "primitive");
  return earlierMembers(configuration, last?.attributes["id"] ?? "").length > 0;
}
