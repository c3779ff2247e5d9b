/** Seeded random choices for a fault plan. Pure. */
import { Prng } from "@quorate/core";

export class SeededRandom {
  readonly #prng: Prng;

  constructor(seed: number) {
    this.#prng = new Prng(seed);
  }

  below(bound: number): number {
    return this.#prng.below(bound);
  }

  /** Returns an integer in the range, including both ends. */
  between({ least, most }: { readonly least: number; readonly most: number }): number {
    return least + this.below(most - least + 1);
  }

  pick<const T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)]!;
  }

  shuffle<T>(items: readonly T[]): T[] {
    const left = [...items];
    return items.map(() => left.splice(this.below(left.length), 1)[0]!);
  }
}
