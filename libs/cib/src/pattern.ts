/**
 * POSIX extended regular expressions, as Pacemaker uses them in `rsc-pattern` and `target-pattern`:
 * unanchored and leftmost-longest. The matcher simulates an NFA, so its time is bounded by pattern
 * length times text length. JavaScript's RegExp can take exponential time and lacks `[[:digit:]]`.
 * Source: POSIX.1, XBD 9.4; R. Cox, "Regular Expression Matching".
 */
import { readPattern } from "./pattern-syntax.ts";
import type { Instruction } from "./pattern-syntax.ts";

export interface Pattern {
  /**
   * Returns the match and its capture groups ("" for an unused group), or null if there is no
   * match.
   */
  match(text: string): readonly string[] | null;
}

/** Returns null if the pattern is invalid. */
export function compilePattern(
  text: string,
  options: { readonly ignoreCase?: boolean } = {},
): Pattern | null {
  const program = readPattern(text, options.ignoreCase ?? false);
  return program === null
    ? null
    : { match: (subject) => run(program.instructions, program.groups, Array.from(subject)) };
}

/**
 * One thread of the NFA simulation. `marks` holds the start and end offsets of the match and of
 * each group, or -1 if unset.
 */
interface Way {
  readonly at: number;
  readonly marks: readonly number[];
}

function run(
  instructions: readonly Instruction[],
  groups: number,
  text: readonly string[],
): readonly string[] | null {
  let ways: Way[] = [],
    best: readonly number[] | null = null;
  for (let place = 0; place <= text.length; place++) {
    const here = new Reach(instructions, place, text.length);
    for (const way of ways) here.add(way);
    if (best === null)
      here.add({ at: 0, marks: [place, ...Array.from({ length: groups * 2 + 1 }, () => -1)] });
    ways = [];
    for (const { at, marks } of here.ways) {
      const instruction = instructions[at];
      if (instruction === undefined) best = better(best, marks.with(1, place));
      else if (instruction.kind === "character" && instruction.accepts(text[place] ?? ""))
        ways.push({ at: at + 1, marks });
    }
    if (ways.length === 0 && best !== null) break;
  }
  if (best === null) return null;
  const marks = best;
  return Array.from({ length: groups + 1 }, (_, group) =>
    text.slice(marks[group * 2], Math.max(0, marks[group * 2 + 1] ?? 0)).join(""),
  );
}

function better(old: readonly number[] | null, found: readonly number[]): readonly number[] {
  if (old === null || found[0]! < old[0]!) return found;
  return found[0] === old[0] && found[1]! > old[1]! ? found : old;
}

/**
 * The threads that are reachable at one text position without consuming a character. If several
 * reach the same instruction, the first wins.
 */
class Reach {
  readonly ways: Way[] = [];
  readonly #instructions: readonly Instruction[];
  readonly #place: number;
  readonly #end: number;
  readonly #seen = new Set<number>();

  constructor(instructions: readonly Instruction[], place: number, end: number) {
    this.#instructions = instructions;
    this.#place = place;
    this.#end = end;
  }

  add(first: Way): void {
    const open = [first];
    for (let way = open.pop(); way !== undefined; way = open.pop()) {
      const { at, marks } = way;
      if (this.#seen.has(at)) continue;
      this.#seen.add(at);
      const instruction = this.#instructions[at];
      if (instruction === undefined || instruction.kind === "character") this.ways.push(way);
      else if (instruction.kind === "fork")
        open.push(...instruction.to.toReversed().map((to) => ({ at: to, marks })));
      else if (instruction.kind === "mark")
        open.push({ at: at + 1, marks: marks.with(instruction.index, this.#place) });
      else if (this.#place === (instruction.kind === "start" ? 0 : this.#end))
        open.push({ at: at + 1, marks });
    }
  }
}
