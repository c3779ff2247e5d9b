/**
 * Marks the copies whose agents answer "not installed" or "invalid parameter" in the input of
 * `planTransition`, which pins them. The marks are never stored.
 */
import { type Cib, child, configurationOf, makeElement, withAttribute } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { type Refusal, usesOf } from "@quorate/interlock";
import { changeNodeState, configuredId, historyOf, isActive, nodeState } from "@quorate/replica";
import { withConstraint } from "@quorate/scheduler";
import { topOf } from "../resource-state/related-resources.ts";

const MARK = "quorate-unconfirmed";

/** Also keeps new users away from the node, because the copies there may not serve them. */
export function withUnconfirmed(cib: Cib, node: NodeName, resources: readonly ResourceId[]): Cib {
  const marked = changeNodeState(cib, node, (state) =>
    withAttribute(state, MARK, resources.join(" ")),
  );
  const indexed = { cib, index: null };
  const active = historyOf(nodeState(marked, node)!).filter(isActive);
  const staying = new Set(
    [...resources, ...active.map(({ attributes }) => attributes["id"]!)].map((id) =>
      topOf(indexed, id),
    ),
  );
  const users = resources
    .flatMap((id) => usesOf(configurationOf(cib.root), configuredId(id)))
    .flatMap((use) => (use.userRole === "started" ? use.users : []))
    .map((id) => topOf(indexed, id))
    .filter((top) => !staying.has(top));
  if (users.length === 0) return marked;
  const id = `quorate-${node}-has-unconfirmed-resources`;
  const references = [...new Set(users)].map((top) => makeElement("resource_ref", { id: top }));
  const set = makeElement("resource_set", { id: `${id}-set` }, references);
  return withConstraint(makeElement("rsc_location", { id, node, score: "-INFINITY" }, [set]))(
    marked,
  );
}

export function unconfirmedIn({ root }: Cib): readonly Refusal[] {
  return (child(root, "status")?.children ?? []).flatMap(({ attributes }) =>
    (attributes[MARK]?.split(" ") ?? []).map((resource): Refusal => {
      const node = attributes["uname"]!;
      const holders = [{ resource, node, role: "started", basis: "active" } as const];
      return { rule: "unconfirmed", task: "monitor", resource, node, holders };
    }),
  );
}
