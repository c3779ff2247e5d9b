/** Finds the services whose failure the cluster would not notice. */
import {
  type Cib,
  child,
  children,
  configurationOf,
  isRecurring,
  memoized,
  readOperationOption,
  referenceResolver,
  resourcesOf,
} from "@quorate/cib";
import { type ClusterState, expandTemplate, parseRole } from "@quorate/scheduler";

/** Returns the managed and enabled primitives that lack a recurring monitor for their role. */
export function unmonitoredServices({ root }: Cib, { resources }: ClusterState): readonly string[] {
  const monitored = monitoredRoles(configurationOf(root));
  const found = resources.filter(({ configId, role, managed, disabled, orphan, agent }) => {
    const roles = monitored.get(configId);
    if (roles === undefined || !managed || disabled || orphan || agent.class === "stonith")
      return false;
    return role === "Stopped" || role === "Unknown" ? roles.length === 0 : !roles.includes(role);
  });
  return [...new Set(found.map(({ configId }) => configId))];
}

/** The active roles in which each primitive is monitored. Source: rule 3-actions M5. */
const monitoredRoles = memoized((configuration): ReadonlyMap<string, readonly string[]> => {
  const resolve = referenceResolver(configuration);
  const section = child(configuration, "resources") ?? configuration;
  const entries = resourcesOf(configuration).map((primitive) => {
    const roles = children(expandTemplate(section, primitive) ?? primitive, "operations")
      .flatMap((list) => resolve(list)?.children ?? [])
      .filter((op) => op.attributes["name"] === "monitor" && isRecurring(op))
      .filter((op) => readOperationOption("enabled", op.attributes["enabled"]))
      .flatMap((op) => parseRole(op.attributes["role"] ?? "") ?? ["Started", "Unpromoted"]);
    return [primitive.attributes["id"] ?? "", roles.filter((role) => role !== "Stopped")] as const;
  });
  return new Map(entries);
});
