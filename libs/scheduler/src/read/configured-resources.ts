/** Reads the top-level resources of the configuration (see libs/scheduler/rules/1-state.md E1). */
import type { XmlElement } from "@quorate/cib";
import { type Steps, mapInSteps } from "@quorate/core";
import type { Cluster } from "../model/cluster.ts";
import { readBundle } from "./bundle.ts";
import { readResource } from "./resources.ts";

/**
 * Fills `cluster.resources` with the configured resources in document order, followed by the
 * implicit connection resources of guest nodes. Then sorts the list by priority.
 */
export function* readResources(
  cluster: Cluster,
  section: XmlElement,
  connections: readonly XmlElement[],
): Steps<void> {
  yield* mapInSteps([...section.children, ...connections], (element) => {
    if (element.name === "template") return;
    const resource =
      element.name === "bundle"
        ? readBundle(cluster, element)
        : readResource(cluster, element, null, null);
    if (resource !== null) cluster.resources.push(resource);
    else
      cluster.warnings.push(
        `Resource ${element.attributes["id"] ?? ""} (${element.name}) is incomplete ` +
          "or unsupported, and is ignored",
      );
  });
  cluster.resources.sort((a, b) => b.settings.priority - a.settings.priority);
}
