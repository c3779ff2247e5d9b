/**
 * POSIX extended regular expressions, as Pacemaker uses them in `rsc-pattern` and `target-pattern`:
 * unanchored and leftmost-longest. The matcher simulates an NFA, so its time is bounded by pattern
 * length times text length. JavaScript's RegExp can take exponential time and lacks `[[:digit:]]`.
 * Source: POSIX.1, XBD 9.4; R. Cox, "Regular Expression Matching".
 */
import { readPattern } from "./posix-regex-compiler.ts";
import type { Instruction } from "./posix-regex-compiler.ts";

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
interface Thread {
  readonly at: number;
  readonly marks: readonly number[];
}

function run(
  instructions: readonly Instruction[],
  groups: number,
  text: readonly string[],
): readonly string[] | null {
  let threads: Thread[] = [],
    best: readonly number[] | null = null;
  for (let position = 0; position <= text.length; position++) {
    const here = new ThreadList(instructions, position, text.length);
    for (const thread of threads) here.add(thread);
    if (best === null)
      here.add({ at: 0, marks: [position, ...Array.from({ length: groups * 2 + 1 }, () => -1)] });
    threads = [];
    for (const { at, marks } of here.threads) {
      const instruction = instructions[at];
      if (instruction === undefined) best = better(best, marks.with(1, position));
      else if (instruction.kind === "character" && instruction.accepts(text[position] ?? ""))
        threads.push({ at: at + 1, marks });
    }
    if (threads.length === 0 && best !== null) break;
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
 * The NFA threads that are reachable at one text position without consuming a character. If several
 * threads reach the same instruction, only the first thread is kept.
 */
class ThreadList {
  readonly threads: Thread[] = [];
  readonly #instructions: readonly Instruction[];
  readonly #position: number;
  readonly #end: number;
  readonly #seen = new Set<number>();

  constructor(instructions: readonly Instruction[], position: number, end: number) {
    this.#instructions = instructions;
    this.#position = position;
    this.#end = end;
  }

  add(first: Thread): void {
    const open = [first];
    for (let thread = open.pop(); thread !== undefined; thread = open.pop()) {
      const { at, marks } = thread;
      if (this.#seen.has(at)) continue;
      this.#seen.add(at);
      const instruction = this.#instructions[at];
      if (instruction === undefined || instruction.kind === "character") this.threads.push(thread);
      else if (instruction.kind === "fork")
        open.push(...instruction.to.toReversed().map((to) => ({ at: to, marks })));
      else if (instruction.kind === "mark")
        open.push({ at: at + 1, marks: marks.with(instruction.index, this.#position) });
      else if (this.#position === (instruction.kind === "start" ? 0 : this.#end))
        open.push({ at: at + 1, marks });
    }
  }
}
