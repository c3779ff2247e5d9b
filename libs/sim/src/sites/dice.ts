/** The kinds of random choice from which a site is drawn. */
import { Prng } from "@quorate/core";
import type { Pairs } from "./site.ts";

export class Dice extends Prng {
  percent(share: number): boolean {
    return this.below(100) < share;
  }

  oneOf<T>(values: readonly T[]): T {
    return values[this.below(values.length)]!;
  }

  /** Gives each name one of its values, with a chance of `share` percent. */
  someOf(share: number, table: Readonly<Record<string, readonly string[]>>): Pairs {
    const chosen = Object.entries(table).filter(() => this.percent(share));
    return Object.fromEntries(chosen.map(([name, values]) => [name, this.oneOf(values)]));
  }
}
