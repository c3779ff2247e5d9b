/**
 * Remembers the uses that a change has removed from the configuration. They last until the cluster
 * has carried out the stops that the change causes.
 */
import type { Rules, Tie } from "./rules.ts";

export class UntiedResources {
  #ties: readonly Tie[] = [];

  get ties(): readonly Tie[] {
    return this.#ties;
  }

  onChange(
    { before, after }: { readonly before: Rules; readonly after: Rules },
    nowMs: number,
  ): void {
    const current = new Set(after.ties.map(keyOf));
    const remains = ({ dependent, primaries }: Tie): boolean =>
      [dependent, ...primaries].every((id) => after.primitives.has(id));
    const removed = before.ties
      .filter(({ kind, isAnyOf }) => kind === "stops-before" && isAnyOf !== true)
      .map((tie): Tie => ({ ...tie, untiedAtMs: nowMs }));
    this.#ties = [...this.#ties, ...removed].filter(
      (tie) => remains(tie) && !current.has(keyOf(tie)),
    );
  }

  /**
   * Ends the uses of each primary that the cluster does not work on. Returns true if there were
   * any.
   */
  onSettled(busy: readonly string[]): boolean {
    const { length } = this.#ties;
    this.#ties = this.#ties.filter(({ primaries }) => busy.includes(primaries[0]!));
    return this.#ties.length < length;
  }
}

function keyOf({ kind, dependent, dependentRole, primaries, primaryRole }: Tie): string {
  return [kind, dependent, dependentRole, primaries, primaryRole].join(" ");
}
