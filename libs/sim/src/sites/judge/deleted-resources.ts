/** Remembers the last definition of each deleted resource, under which it must stop. */
import type { Primitive, Rules, Tie } from "./rules.ts";

interface LastDefinition {
  readonly primitive: Primitive;
  readonly ties: readonly Tie[];
}

export class DeletedResources {
  readonly #definitions = new Map<string, LastDefinition>();

  /** Returns `after` together with the resources that this change, or an earlier one, has deleted. */
  onChange({ before, after }: { readonly before: Rules; readonly after: Rules }): Rules {
    for (const id of after.primitives.keys()) this.#definitions.delete(id);
    for (const [id, primitive] of before.primitives) {
      if (after.primitives.has(id)) continue;
      const ties = before.ties
        .filter(
          ({ kind, dependent, primaries }) =>
            kind !== "after" && (dependent === id || primaries.includes(id)),
        )
        .map((tie) => (tie.dependent === id ? tie : { ...tie, onlyPrimary: id }));
      this.#definitions.set(id, { primitive: { ...primitive, isDeleted: true }, ties });
    }
    const primitives = new Map(after.primitives);
    for (const [id, { primitive }] of this.#definitions) primitives.set(id, primitive);
    const remembered = [...this.#definitions.values()].flatMap(({ ties }) => ties);
    return { ...after, primitives, ties: [...after.ties, ...remembered] };
  }
}
