/**
 * Computes node health for display only (see libs/scheduler/rules/1-state.md D9). Health affects
 * placement separately, through implicit location constraints.
 */
import { parseScore } from "@quorate/cib";
import type { Cluster } from "../model/cluster.ts";

/**
 * Sets each node's health to its worst `#health` attribute, unless node-health-strategy is none.
 */
export function readHealth(cluster: Cluster): void {
  const { strategy, red, yellow, green } = cluster.options.health;
  if (strategy === "none") return;
  for (const node of cluster.nodes) {
    for (const [name, value] of node.attributes) {
      if (!name.startsWith("#health")) continue;
      const word = value.toLowerCase(),
        score = parseScore(value, { red, yellow, green });
      if (word === "red" || (word !== "yellow" && score <= red)) node.health = "red";
      else if (
        node.health === "green" &&
        (word === "yellow" || (score <= yellow && yellow !== green))
      )
        node.health = "yellow";
    }
  }
}
