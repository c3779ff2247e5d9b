/** Reads the words of `quorate resource create`, `clone` and `promotable` as intents. Pure. */
import { CommandFailure, EXIT } from "@quorate/cli";
import type { CloneSpec, CreateIntent } from "@quorate/operations";

const CLONE_WORDS: readonly string[] = ["clone", "promotable", "master"];
/** These flags of pcs only control how it validates, prompts and waits. */
const IGNORED = /^--(?:force|wait(?:=\S*)?|no-default-ops|future|agent-validation)$/;

export type Definition = Pick<CreateIntent, "parameters" | "meta" | "operations" | "clone">;

/**
 * Reads `[NAME=VALUE ...] [op ACTION NAME=VALUE ...] [meta NAME=VALUE ...] [clone ...]`.
 * @throws CommandFailure that ends with `usage`
 */
export function readDefinition(words: readonly string[], usage: string): Definition {
  const fail = (problem: string): never => {
    throw new CommandFailure(EXIT.usage, `${problem}; usage: quorate ${usage}`);
  };
  const parts: Record<"parameters" | "op" | "meta" | "clone", string[]> = {
    parameters: [],
    op: [],
    meta: [],
    clone: [],
  };
  let into = parts.parameters;
  for (const word of words.filter((one) => !IGNORED.test(one))) {
    if (word.startsWith("--")) fail(`${word} is not supported`);
    if (CLONE_WORDS.includes(word)) into = parts.clone = [word];
    else if (word === "op") into = parts.op;
    else if (word === "meta") into = parts.clone.length > 0 ? parts.clone : parts.meta;
    else if (into === parts.op || into === parts.clone || pairOf(word) !== null) into.push(word);
    else fail(`expected PARAMETER=VALUE, found "${word}"`);
  }
  const starts = parts.op.flatMap((word, at) => (pairOf(word) === null ? [at] : []));
  if (parts.op.length > 0 && starts[0] !== 0) fail("op needs an action first");
  const [keyword, ...ofClone] = parts.clone;
  return {
    parameters: readPairs(parts.parameters, usage),
    meta: readPairs(parts.meta, usage),
    operations: starts.map((start, at) => {
      const [name = "", ...options] = parts.op.slice(start, starts[at + 1]);
      return { name, options: readPairs(options, usage) };
    }),
    clone: keyword === undefined ? undefined : readClone(keyword, ofClone, usage),
  };
}

/** Reads `[ID] [meta] NAME=VALUE ...` after `clone`, `promotable` or `master`. */
export function readClone(keyword: string, words: readonly string[], usage: string): CloneSpec {
  const [first = "meta"] = words;
  const id = first === "meta" || pairOf(first) !== null ? undefined : first;
  const options = words.slice(id === undefined ? 0 : 1).filter((word) => word !== "meta");
  const meta = readPairs(keyword === "clone" ? options : [...options, "promotable=true"], usage);
  return { id, suffix: keyword === "master" ? "master" : "clone", meta };
}

/** Reads `NAME=VALUE ...`. A name may be repeated only with the same value. */
export function readPairs(words: readonly string[], usage: string): Map<string, string> {
  const pairs = new Map<string, string>();
  for (const word of words) {
    const pair = pairOf(word);
    if (pair === null) {
      const message = `expected NAME=VALUE, found "${word}"; usage: quorate ${usage}`;
      throw new CommandFailure(EXIT.usage, message);
    }
    const [name, value] = pair;
    if ((pairs.get(name) ?? value) !== value)
      throw new CommandFailure(EXIT.usage, `${name} is given twice, with different values`);
    pairs.set(name, value);
  }
  return pairs;
}

/** Splits `NAME=VALUE`. Returns null if the argument is not a pair. */
export function pairOf(word: string): readonly [name: string, value: string] | null {
  const at = word.indexOf("=");
  return at < 1 ? null : [word.slice(0, at), word.slice(at + 1)];
}
