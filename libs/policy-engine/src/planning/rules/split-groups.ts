/**
 * Work by hand can leave the members of an unmanaged group on different nodes. The scheduler gives
 * a group one place, and would start a colocated resource beside only some of its members.
 */
import {
  type Colocation,
  INFINITY_SCORE,
  type XmlElement,
  child,
  colocationsOf,
  primitivesNamed,
} from "@quorate/cib";
import { earlierMembers } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import { gainsIn } from "../../io/action-to-operation.ts";
import type { Draft, Restriction } from "./rule.ts";

export function bansBesideSplitGroups({ configuration, decision }: Draft): readonly Restriction[] {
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
    return primitivesNamed(configuration, dependents.names)
      .flatMap(({ id }) => starts.get(id) ?? [])
      .flatMap(({ resource, node }): Restriction | [] => {
        const here = members.filter(({ id }) => unmanaged.get(id)?.includes(node) === true);
        const absent = members.find(
          ({ id, top }) =>
            unmanaged.get(id)?.includes(node) === false && here.some((one) => one.top === top),
        );
        if (absent === undefined) return [];
        const tie = `colocation ${constraint.attributes["id"]}`;
        const reason = `${tie} needs ${absent.id}, which runs unmanaged on another node`;
        return { kind: "ban", resource, node, reason, isProvisional: true };
      });
  });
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
