/**
 * Warns of a clone that is ordered after another clone as a whole. Whenever the first clone starts
 * on any node, such as a spare that returns, the second one restarts on all nodes.
 */
import type { Issue } from "@quorate/core";
import { configurationOf } from "../cib.ts";
import { primitivesNamed } from "../constraints/constraint-parts.ts";
import {
  type Dependency,
  type DependencySide,
  dependenciesOf,
  ordersOf,
} from "../constraints/orders.ts";
import { effectiveMeta } from "../options/effective-meta.ts";
import type { Cib, XmlElement } from "../types.ts";
import { attribute, child } from "../xml/element.ts";
import { liveIssue } from "./issue-for-element.ts";

/** Returns at most one warning per clone. An explicit `interleave=false` counts as intended. */
export function interleaveWarnings(cib: Cib): readonly Issue[] {
  const configuration = configurationOf(cib.root);
  if (child(child(configuration, "resources") ?? configuration, "clone") === null) return [];
  const clonesOf = ({ names }: DependencySide): readonly XmlElement[] =>
    primitivesNamed(configuration, names).flatMap(({ top }) => (top.name === "clone" ? top : []));
  const warnings = new Map<XmlElement, Issue>();
  const dependencies = dependenciesOf(ordersOf(configuration)).filter(causesRestarts);
  for (const { order, providers, users } of dependencies) {
    const firsts = clonesOf(providers);
    for (const next of clonesOf(users)) {
      const first = firsts.find((one) => one !== next);
      if (first === undefined) continue;
      const [firstId, id] = [attribute(first, "id")!, attribute(next, "id")!];
      if (warnings.has(next) || effectiveMeta(cib, id, "interleave") !== null) continue;
      const message =
        `${id} and its dependents restart on all nodes whenever ${firstId} starts on any node, ` +
        `even a spare (order ${attribute(order.constraint, "id")}). If it needs ${firstId} only on its own ` +
        `node, run: quorate resource set-meta ${id} interleave true`;
      warnings.set(next, liveIssue("warning", next, message));
    }
  }
  return [...warnings.values()];
}

function causesRestarts({ order }: Dependency): boolean {
  const isAboutStarts = order.first.task === "start" && order.next.task === "start";
  return isAboutStarts && order.isSymmetrical && !order.isAnyOf;
}
