/** A configuration as if all its nodes were there and nothing had run yet. Pure. */
import {
  type Cib,
  attribute,
  child,
  children,
  makeCib,
  makeElement,
  withSection,
} from "@quorate/cib";
import { NO_INJECTION, inject } from "../simulate/inject.ts";

export function asFreshCluster(
  cib: Cib,
  nowMs: number,
  nodes: readonly string[] = fullNodes(cib),
): Cib {
  const fresh = makeCib(withSection(cib.root, makeElement("status")));
  const injected = inject(fresh, { ...NO_INJECTION, quorum: true, nodeUp: nodes }, nowMs);
  return injected.ok ? injected.value.cib : fresh;
}

/** Nodes that resources can run on by themselves. */
export function fullNodes({ root }: Cib): readonly string[] {
  const nodes = child(child(root, "configuration") ?? root, "nodes");
  return (nodes === null ? [] : children(nodes, "node"))
    .filter((node) => !["remote", "ping"].includes(attribute(node, "type") ?? ""))
    .flatMap((node) => attribute(node, "uname") ?? []);
}
