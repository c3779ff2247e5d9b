/** Translates the words of `quorate resource create` and `fence create` to statements. Pure. */
import { type XmlElement, attribute, descendants } from "@quorate/cib";
import { type PcsMeaning, pairOf, statements, usage } from "./subcommand.ts";

const USAGE =
  "pcs resource create ID AGENT [PARAMETER=VALUE ...] [op ACTION NAME=VALUE ...] [meta NAME=VALUE ...] " +
  "[--group GROUP | clone [ID] [NAME=VALUE ...] | promotable [ID] [NAME=VALUE ...]] [--disabled]";
const PARTS: ReadonlySet<string> = new Set(["op", "meta", "clone", "promotable", "master"]);
/**
 * Matches the pcs flags that Quorate ignores, because they only control how pcs validates, prompts
 * and waits.
 */
const IGNORED = /^--(?:force|wait(?:=\S*)?|no-default-ops|future|agent-validation)$/;

interface Parts {
  readonly parameters: readonly string[];
  readonly op: readonly string[];
  readonly meta: readonly string[];
  /** The clone keyword and the arguments after it, or null if the resource is not cloned. */
  readonly clone: { readonly word: string; readonly given: readonly string[] } | null;
  readonly group: string | null;
  /** The position in the group, from `--before` or `--after`. */
  readonly place: readonly string[];
  readonly isDisabled: boolean;
}

/**
 * Translates the arguments of `create`. `prefix` is the agent class that the pcs command implies:
 * `stonith:` for `pcs stonith create`.
 */
export function createResource(args: readonly string[], root: XmlElement, prefix = ""): PcsMeaning {
  const [id, agent, ...rest] = args;
  if (id === undefined || agent === undefined) return usage(USAGE);
  const parts = readParts(rest);
  if (typeof parts === "string") return usage(`${parts}; usage: ${USAGE}`);
  const { clone, group, place } = parts;
  const primitive = ["primitive", id, `${prefix}${agent}`, ...wordsOf(parts)];
  if (clone !== null) return statements(primitive, cloneWords(id, clone.word, clone.given));
  if (group === null) return statements(primitive);
  return statements(primitive, ...groupLines(group, [id], { root, place }));
}

function wordsOf({ parameters, op, meta, isDisabled }: Parts): readonly string[] {
  const options = isDisabled ? [...meta, "target-role=Stopped"] : meta;
  return [
    ...(parameters.length > 0 ? ["params", ...parameters] : []),
    ...operationWords(op),
    ...(options.length > 0 ? ["meta", ...options] : []),
  ];
}

/**
 * Inserts `op` before each action name. pcs allows several actions after a single `op`, but crmsh
 * needs a separate `op` for each action.
 */
function operationWords(words: readonly string[]): readonly string[] {
  return words.flatMap((word) => (pairOf(word) === null ? ["op", word] : [word]));
}

/**
 * Builds the `clone` statement. `word` is `clone`, `promotable` or, in older pcs versions,
 * `master`.
 */
export function cloneWords(id: string, word: string, given: readonly string[]): readonly string[] {
  const isNamed = given[0] !== undefined && pairOf(given[0]) === null && given[0] !== "meta";
  const name = isNamed ? given[0]! : `${id}-${word === "master" ? "master" : "clone"}`;
  const options = given.slice(isNamed ? 1 : 0).filter((one) => one !== "meta");
  const meta = word === "clone" ? options : [...options, "promotable=true"];
  const metaClause = meta.length > 0 ? ["meta", ...meta] : [];
  return ["clone", name, id, ...metaClause];
}

/**
 * Builds the statements that create the group or, if the group exists, add members to it. New
 * members go at the end of the group unless `place` gives a position.
 */
export function groupLines(
  group: string,
  members: readonly string[],
  { root, place }: { readonly root: XmlElement; readonly place: readonly string[] },
): readonly (readonly string[])[] {
  const exists = [...descendants(root)].some(
    (element) => element.name === "group" && attribute(element, "id") === group,
  );
  if (!exists) return [["group", group, ...members]];
  return members.map((member) => ["modgroup", group, "add", member, ...place]);
}

/** Returns the parsed arguments, or an error message. */
function readParts(words: readonly string[]): Parts | string {
  const found: Record<"parameters" | "op" | "meta", string[]> = {
    parameters: [],
    op: [],
    meta: [],
  };
  let clone: { word: string; given: string[] } | null = null;
  let [group, isDisabled]: [string | null, boolean] = [null, false];
  let place: readonly string[] = [];
  let into = found.parameters;
  for (let at = 0; at < words.length; at += 1) {
    const word = words[at]!;
    const [, flag = "", joined] = /^--(group|before|after)(?:=(.*))?$/.exec(word) ?? [];
    if (flag !== "") {
      const value = joined ?? words[(at += 1)];
      if (value === undefined) return `--${flag} needs a value`;
      if (flag === "group") group = value;
      else place = [flag, value];
    } else if (word === "--disabled") isDisabled = true;
    else if (IGNORED.test(word)) continue;
    else if (word.startsWith("--")) return `${word} is not supported`;
    else if (PARTS.has(word) && !(word === "meta" && clone !== null)) {
      if (word === "op" || word === "meta") into = found[word];
      else into = (clone = { word, given: [] }).given;
    } else if (into === found.op || clone !== null || pairOf(word) !== null) into.push(word);
    else return `expected PARAMETER=VALUE, found "${word}"`;
  }
  if (found.op.length > 0 && pairOf(found.op[0]!) !== null) return "op needs an action first";
  return { ...found, clone, group, place, isDisabled };
}
