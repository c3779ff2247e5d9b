/**
 * Compiles a regular expression to the instructions that posix-regex.ts runs. Behaviour that POSIX
 * leaves undefined follows glibc. Word boundaries (`\<`, `\b`) and collating symbols (`[.a.]`) are
 * not supported and make the pattern invalid.
 */

export type Instruction =
  | { readonly kind: "character"; readonly accepts: (character: string) => boolean }
  /** Continues matching at each of the instructions in `to`. The first of these has priority. */
  | { readonly kind: "fork"; to: readonly number[] }
  | { readonly kind: "mark"; readonly index: number }
  | { readonly kind: "start" | "end" };

/** Appends the instructions for one part of the pattern to `out`. */
type Part = (out: Instruction[]) => void;

const REPEAT_MAX = 255;
/**
 * The maximum number of instructions in a compiled pattern. Nested repeats multiply the number of
 * instructions.
 */
const LENGTH_MAX = 5_000;
const DEPTH_MAX = 50;

const CLASSES: Readonly<Record<string, RegExp>> = {
  alpha: /^\p{L}$/u,
  digit: /^[0-9]$/,
  alnum: /^[\p{L}\p{Nd}]$/u,
  lower: /^\p{Ll}$/u,
  upper: /^\p{Lu}$/u,
  space: /^\s$/,
  blank: /^[ \t]$/,
  punct: /^[!-/:-@[-`{-~]$/,
  xdigit: /^[0-9A-Fa-f]$/,
  print: /^[^\p{Cc}]$/u,
  graph: /^[^\p{Cc}\s]$/u,
  cntrl: /^\p{Cc}$/u,
};
const ESCAPES: Readonly<Record<string, RegExp>> = {
  w: /^[\p{L}\p{Nd}_]$/u,
  W: /^[^\p{L}\p{Nd}_]$/u,
  s: /^\s$/,
  S: /^\S$/,
};

class InvalidPattern extends Error {}

/**
 * Compiles a pattern, or returns null if the pattern is invalid. In the result, `groups` is the
 * number of capture groups.
 */
export function readPattern(
  text: string,
  ignoreCase: boolean,
): { readonly instructions: readonly Instruction[]; readonly groups: number } | null {
  try {
    const reader = new Reader(text, ignoreCase),
      instructions: Instruction[] = [];
    reader.readWhole()(instructions);
    return { instructions, groups: reader.groups };
  } catch (error) {
    if (error instanceof InvalidPattern) return null;
    throw error;
  }
}

class Reader {
  groups = 0;
  readonly #text: readonly string[];
  readonly #ignoreCase: boolean;
  #at = 0;
  #depth = 0;

  constructor(text: string, ignoreCase: boolean) {
    this.#text = Array.from(text);
    this.#ignoreCase = ignoreCase;
  }

  readWhole(): Part {
    const branches = [this.#readBranch()];
    while (this.#take("|")) branches.push(this.#readBranch());
    return branches.reduceRight((rest, branch) => either(branch, rest));
  }

  #take(character: string): boolean {
    if (this.#text[this.#at] !== character) return false;
    this.#at++;
    return true;
  }

  #readBranch(): Part {
    const parts: Part[] = [];
    for (
      let next = this.#text[this.#at];
      next !== undefined && next !== "|" && !(next === ")" && this.#depth > 0);
      next = this.#text[this.#at]
    )
      parts.push(this.#readPiece());
    return (out) => parts.forEach((part) => part(out));
  }

  #readPiece(): Part {
    const isEdge = /[$^]/.test(this.#text[this.#at] ?? "");
    let part = this.#readAtom();
    if (isEdge && /[*+?{]/.test(this.#text[this.#at] ?? "")) throw new InvalidPattern();
    for (
      let [least, most] = this.#readRepeat();
      most > 0 || least === 0;
      [least, most] = this.#readRepeat()
    )
      part = repeated(part, least, most);
    return part;
  }

  /**
   * Reads a repeat operator such as `*` or `{2,5}` and returns its bounds. If there is no operator,
   * returns the impossible range [1, 0].
   */
  #readRepeat(): readonly [least: number, most: number] {
    if (this.#take("*")) return [0, Infinity];
    if (this.#take("+")) return [1, Infinity];
    if (this.#take("?")) return [0, 1];
    if (!this.#take("{")) return [1, 0];
    const [, first = "", comma, last = ""] =
      /^(\d*)(,?)(\d*)\}/.exec(this.#text.slice(this.#at, this.#at + 10).join("")) ?? [];
    if (comma === undefined || first + comma === "") throw new InvalidPattern();
    this.#at += first.length + comma.length + last.length + 1;
    const least = Number(first),
      most = comma === "" ? least : last === "" ? Infinity : Number(last);
    if (least > REPEAT_MAX || (most !== Infinity && most > REPEAT_MAX) || most < least)
      throw new InvalidPattern();
    return [least, most];
  }

  #readAtom(): Part {
    const character = this.#text[this.#at++]!;
    switch (character) {
      case "(":
        return this.#readGroup();
      case "[":
        return this.#accept(this.#readBracket());
      case ".":
        return this.#accept((one) => one !== "");
      case "^":
        return (out) => void out.push({ kind: "start" });
      case "$":
        return (out) => void out.push({ kind: "end" });
      case "*":
      case "+":
      case "?":
      case "{":
        throw new InvalidPattern();
      case "\\": {
        const escaped = this.#text[this.#at++];
        if (escaped === undefined || /[<>bB`']/.test(escaped)) throw new InvalidPattern();
        const known = Object.hasOwn(ESCAPES, escaped) ? ESCAPES[escaped] : undefined;
        return this.#accept(
          known === undefined ? (one) => one === escaped : (one) => known.test(one),
        );
      }
      default:
        return this.#accept((one) => one === character);
    }
  }

  #readGroup(): Part {
    if (++this.#depth > DEPTH_MAX) throw new InvalidPattern();
    const group = ++this.groups,
      inner = this.readWhole();
    if (!this.#take(")")) throw new InvalidPattern();
    this.#depth--;
    return (out) => {
      out.push({ kind: "mark", index: group * 2 });
      inner(out);
      out.push({ kind: "mark", index: group * 2 + 1 });
    };
  }

  #accept(accepts: (character: string) => boolean): Part {
    const either = (one: string): boolean =>
      accepts(one.toLowerCase()) || accepts(one.toUpperCase());
    return (out) => {
      if (out.length >= LENGTH_MAX) throw new InvalidPattern();
      out.push({ kind: "character", accepts: this.#ignoreCase ? either : accepts });
    };
  }

  /** Reads a bracket expression after its `[`. A leading `]` and any backslash are literals. */
  #readBracket(): (character: string) => boolean {
    const negated = this.#take("^"),
      tests: ((character: string) => boolean)[] = [];
    for (let first = true; first || this.#text[this.#at] !== "]"; first = false) {
      const from = this.#text[this.#at++];
      if (from === undefined || (from === "[" && /[.=]/.test(this.#text[this.#at] ?? "")))
        throw new InvalidPattern();
      if (from === "[" && this.#take(":")) {
        tests.push(this.#readClass());
        continue;
      }
      const isRange = this.#text[this.#at] === "-" && this.#text[this.#at + 1] !== "]";
      const to = isRange ? this.#text[this.#at + 1] : from;
      if (to === undefined || to < from) throw new InvalidPattern();
      if (isRange) this.#at += 2;
      tests.push((one) => one.length > 0 && one >= from && one <= to);
    }
    this.#at++;
    return (one) => one !== "" && tests.some((test) => test(one)) !== negated;
  }

  #readClass(): (character: string) => boolean {
    const end = this.#text.indexOf(":", this.#at),
      name = this.#text.slice(this.#at, end).join("");
    const known = Object.hasOwn(CLASSES, name) ? CLASSES[name] : undefined;
    if (end < 0 || known === undefined || this.#text[end + 1] !== "]") throw new InvalidPattern();
    this.#at = end + 2;
    return (one) => known.test(one);
  }
}

function either(one: Part, other: Part): Part {
  return (out) => {
    const fork: Instruction = { kind: "fork", to: [] },
      leave: Instruction = { kind: "fork", to: [] },
      begin = out.push(fork);
    one(out);
    fork.to = [begin, out.push(leave)];
    other(out);
    leave.to = [out.length];
  };
}

function repeated(part: Part, least: number, most: number): Part {
  return (out) => {
    for (let time = 0; time < least; time++) part(out);
    const again = out.length,
      forks: Extract<Instruction, { kind: "fork" }>[] = [];
    for (let time = least; time < (most === Infinity ? least + 1 : most); time++) {
      if (out.length >= LENGTH_MAX) throw new InvalidPattern();
      const fork: Instruction = { kind: "fork", to: [] };
      fork.to = [out.push(fork)];
      forks.push(fork);
      part(out);
    }
    if (most === Infinity) out.push({ kind: "fork", to: [again] });
    for (const fork of forks) fork.to = [...fork.to, out.length];
  };
}
