/**
 * Work by hand can leave the members of an unmanaged group on different nodes. The scheduler gives
 * a group one place, and would start a colocated resource beside only some of its members.
 */
import { INFINITY_SCORE, colocationsOf, primitivesNamed } from "@quorate/cib";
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
  return colocationsOf(configuration).flatMap(({ constraint, score, dependents, primaries }) => {
    const { id: name, "node-attribute": attribute = "#uname" } = constraint.attributes;
    if (score < INFINITY_SCORE || attribute !== "#uname" || dependents.role !== "started")
      return [];
    const members = primitivesNamed(configuration, primaries.names).filter(
      ({ top }) => top.name === "group",
    );
    return primitivesNamed(configuration, dependents.names)
      .flatMap(({ id }) => starts.get(id) ?? [])
      .flatMap(({ resource, node }): Restriction | [] => {
        const absent = members.find(({ id }) => unmanaged.get(id)?.includes(node) === false);
        if (absent === undefined) return [];
        const reason = `colocation ${name} needs ${absent.id}, which runs unmanaged on another node`;
        return { kind: "ban", resource, node, reason, isProvisional: true };
      });
  });
}
