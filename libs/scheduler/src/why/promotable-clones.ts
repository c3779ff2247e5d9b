/**
 * Detects a resource that depends on the promotion of a clone that lacks `promotable=true`. Pure.
 */
import type { Cib } from "@quorate/cib";
import type { Decision } from "../types.ts";
import type { Change, ChangeContext } from "./suggested-change-types.ts";
import { type Edit, withMeta, withPromotionScore } from "./cib-edits.ts";
import { needsOf } from "./dependencies.ts";
import type { Relations } from "./related-resources.ts";

/** Returns the id of the enclosing clone if it is not promotable; otherwise null. */
export function plainClone({ state }: Decision, { chain }: Relations): string | null {
  const tree = state.tree.find(({ id }) => chain.includes(id));
  return tree?.kind === "clone" && !tree.promotable ? tree.id : null;
}

export function promotables({ cib, decision, relations }: ChangeContext): Change[] {
  const clones = new Map(
    needsOf(cib, relations).flatMap(({ promoted, relations: needed }) => {
      const clone = promoted ? plainClone(decision, needed) : null;
      return clone === null ? [] : [[clone, needed.primitives] as const];
    }),
  );
  return [...clones].map(([clone, primitives]) => ({
    text: `Make ${clone} promotable, as its constraints require; its agent then sets the promotion scores`,
    command: `quorate resource set-meta ${clone} promotable true`,
    edit: withPromotion(clone, { primitives, nodes: decision.state.nodes.map(({ name }) => name) }),
  }));
}

/** Makes the clone promotable and adds the promotion scores that its agents would set. */
function withPromotion(
  clone: string,
  {
    primitives,
    nodes,
  }: { readonly primitives: readonly string[]; readonly nodes: readonly string[] },
): Edit {
  const edits = nodes.flatMap((node) => primitives.map((one) => withPromotionScore(one, node)));
  const all: readonly Edit[] = [withMeta(clone, "promotable", "true"), ...edits];
  return (cib: Cib) => all.reduce((changed, edit) => edit(changed), cib);
}
