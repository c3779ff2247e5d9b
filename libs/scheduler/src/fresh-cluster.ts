/** Gives a CIB the status of a new cluster: all nodes online and no resources started. Pure. */
import {
  type Cib,
  attribute,
  child,
  children,
  hasSelfFencing,
  makeCib,
  makeElement,
  withSection,
} from "@quorate/cib";
import { NO_INJECTION, inject } from "./inject-events.ts";

export function asFreshCluster(
  cib: Cib,
  nowMs: number,
  nodes: readonly string[] = fullNodes(cib),
): Cib {
  const fresh = makeCib(withSection(cib.root, makeElement("status")));
  // Nodes normally report their watchdogs in the status section, which was just removed. Set the
  // `have-watchdog` option instead
  const setOption = hasSelfFencing(cib.root) ? [{ name: "have-watchdog", value: "true" }] : [];
  const injected = inject(
    fresh,
    { ...NO_INJECTION, quorum: true, nodeUp: nodes, setOption },
    nowMs,
  );
  return injected.ok ? injected.value.cib : fresh;
}

/** Returns the names of the full cluster nodes, excluding remote and ping nodes. */
export function fullNodes({ root }: Cib): readonly string[] {
  const nodes = child(child(root, "configuration") ?? root, "nodes");
  return (nodes === null ? [] : children(nodes, "node"))
    .filter((node) => !["remote", "ping"].includes(attribute(node, "type") ?? ""))
    .flatMap((node) => attribute(node, "uname") ?? []);
}
