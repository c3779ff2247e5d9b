/**
 * Warns of a clone that is ordered after another clone as a whole. Whenever the first clone starts
 * on any node, such as a spare that returns, the second one restarts on all nodes.
 */
import type { Issue } from "@quorate/core";
import { configurationOf } from "../cib.ts";
import { effectiveMeta, pathTo } from "../options/effective-meta.ts";
import type { Cib, XmlElement } from "../types.ts";
import { attribute, child, children } from "../xml/element.ts";
import { liveIssue } from "./issue-for-element.ts";
import { orderedStarts } from "./order-cycle.ts";
import { parseBoolean } from "../values.ts";

/** Returns at most one warning per clone. An explicit `interleave=false` counts as intended. */
export function interleaveWarnings(cib: Cib): readonly Issue[] {
  const [resources, constraints] = ["resources", "constraints"].map((name) =>
    child(configurationOf(cib.root), name),
  );
  if (!resources || !constraints || child(resources, "clone") === null) return [];
  const cloneOf = (id: string): XmlElement | undefined =>
    pathTo(resources, id)?.find(({ name }) => name === "clone");
  const warnings = new Map<XmlElement, Issue>();
  for (const order of children(constraints, "rsc_order").filter(causesRestarts)) {
    for (const [first, next] of orderedStarts(order).map((pair) => pair.map(cloneOf))) {
      if (first === undefined || next === undefined || first === next) continue;
      const [firstId, id] = [attribute(first, "id")!, attribute(next, "id")!];
      if (warnings.has(next) || effectiveMeta(cib, id, "interleave") !== null) continue;
      const message =
        `${id} and its dependents restart on all nodes whenever ${firstId} starts on any node, ` +
        `even a spare (order ${attribute(order, "id")}). If it needs ${firstId} only on its own ` +
        `node, run: quorate resource set-meta ${id} interleave true`;
      warnings.set(next, liveIssue("warning", next, message));
    }
  }
  return [...warnings.values()];
}

function causesRestarts({ attributes }: XmlElement): boolean {
  const { score, kind = score === "0" ? "Optional" : "Mandatory" } = attributes;
  const isOn = (name: string): boolean => parseBoolean(attributes[name] ?? null) !== false;
  return kind === "Mandatory" && isOn("symmetrical") && isOn("require-all");
}
