/**
 * Parses command lines like getopt_long and GLib: `-1r`, `-rID`, `-r ID`, `--resource=ID`. Pure.
 */
import type { FlagTable, GivenFlag, GivenFlags } from "./tool.ts";

/** An invalid command line. The message names the offending flag. */
export class FlagError extends Error {
  override readonly name = "FlagError";
}

export interface ParsedLine {
  readonly given: GivenFlags;
  /** The positional arguments. */
  readonly words: readonly string[];
}

type Taking = "nothing" | "value" | "perhaps";

interface Spelled {
  readonly name: string;
  readonly takes: Taking;
}

/**
 * Parses `args` according to a tool's flag table.
 * @throws FlagError
 */
export function parseFlags(table: FlagTable, args: readonly string[]): ParsedLine {
  const spellings = spellingsOf(table);
  const all: GivenFlag[] = [];
  const words: string[] = [];
  const left = [...args];
  for (let arg = left.shift(); arg !== undefined; arg = left.shift()) {
    if (arg === "--") {
      words.push(...left.splice(0));
    } else if (arg.startsWith("--")) {
      all.push(readLong(arg, left, spellings));
    } else if (arg.startsWith("-") && arg !== "-") {
      all.push(...readShort(arg, left, spellings));
    } else {
      words.push(arg);
    }
  }
  return { given: givenFlags(all), words };
}

export function givenFlags(all: readonly GivenFlag[]): GivenFlags {
  return {
    all,
    has: (name) => all.some((flag) => flag.name === name),
    value: (name) => all.findLast((flag) => flag.name === name)?.value ?? null,
  };
}

/**
 * Indexes the flags by every spelling, including deprecated ones. For example, `-r, --resource=ID`
 * yields `-r` and `--resource`.
 */
export function spellingsOf(table: FlagTable): ReadonlyMap<string, Spelled> {
  const spellings = new Map<string, Spelled>();
  for (const [name, { spelling, old }] of Object.entries(table)) {
    for (const text of [spelling, old]) {
      const takes = takenBy(text);
      for (const word of text.match(/(?<![\w=-])--?[\w$?!][\w-]*/g) ?? []) {
        spellings.set(word, { name, takes });
      }
    }
  }
  return spellings;
}

function takenBy(spelling: string): Taking {
  if (spelling.includes("[=")) return "perhaps";
  return spelling.includes("=") ? "value" : "nothing";
}

type Spellings = ReadonlyMap<string, Spelled>;

function readLong(arg: string, left: string[], spellings: Spellings): GivenFlag {
  const at = arg.indexOf("=");
  const word = at < 0 ? arg : arg.slice(0, at);
  const { name, takes } = longFlag(word, spellings);
  if (at < 0) return { name, value: valueFrom(word, takes, left) };
  if (takes === "nothing") throw new FlagError(`${word} takes no value`);
  return { name, value: arg.slice(at + 1) };
}

/** Looks up a long flag by its full name or an unambiguous prefix. */
function longFlag(word: string, spellings: Spellings): Spelled {
  const exact = spellings.get(word);
  if (exact !== undefined) return exact;
  const longer = [...spellings].filter(([known]) => known.startsWith(word));
  const [found] = longer;
  if (found === undefined || word.length < 4) throw new FlagError(`Unknown option ${word}`);
  if (new Set(longer.map(([, { name }]) => name)).size === 1) return found[1];
  const choice = longer.map(([known]) => known).join(", ");
  throw new FlagError(`${word} is ambiguous: it matches ${choice}`);
}

function readShort(arg: string, left: string[], spellings: Spellings): GivenFlag[] {
  const found: GivenFlag[] = [];
  for (let at = 1; at < arg.length; at += 1) {
    const word = `-${arg.charAt(at)}`;
    const flag = spellings.get(word);
    if (flag === undefined) throw new FlagError(`Unknown option ${word}`);
    const { name, takes } = flag;
    const rest = arg.slice(at + 1);
    if (takes === "nothing") {
      found.push({ name, value: null });
    } else {
      const value = rest === "" ? valueFrom(word, takes, left) : rest;
      return [...found, { name, value }];
    }
  }
  return found;
}

/**
 * Consumes the next argument as the flag's value. If the value is optional, the next argument is
 * consumed only if it does not start with a dash. `--help` is never a value, so it never acts.
 */
function valueFrom(word: string, takes: Taking, left: string[]): string | null {
  if (takes === "nothing") return null;
  const [next] = left;
  if (takes === "perhaps" && (next === undefined || next.startsWith("-"))) return null;
  if (next === undefined || next === "--help") throw new FlagError(`Missing argument for ${word}`);
  left.shift();
  return next;
}
