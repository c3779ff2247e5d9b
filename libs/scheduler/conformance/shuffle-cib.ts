/**
 * Rewrites a CIB without changing its meaning: shuffles elements whose order is irrelevant, and
 * varies the XML syntax. The decision must stay the same, as Pacemaker's does.
 *
 * Order is significant, and therefore kept, for resources and their members, constraints, attribute
 * sets of the same name, members of a resource set, history entries, and node states (clone
 * instances are numbered in that order).
 */
import type { XmlElement } from "@quorate/cib";
import { parseIntervalMs } from "@quorate/cib";
import type { Prng } from "@quorate/core";

/**
 * The parts of a CIB whose order is irrelevant. `kinds` means sibling elements with different
 * names, such as the operations and the parameters of a resource.
 */
export const ORDERLESS = [
  "attributes",
  "nvpairs",
  "operations",
  "nodes",
  "sections",
  "kinds",
] as const;
export type Orderless = (typeof ORDERLESS)[number];

/** Elements whose children may be shuffled, provided that no two children have the same key. */
const LISTS: Readonly<
  Partial<
    Record<
      Orderless,
      { readonly list: RegExp; readonly item: string; readonly key: readonly string[] }
    >
  >
> = {
  nvpairs: {
    list: /_attributes$|^cluster_property_set$|^utilization$/,
    item: "nvpair",
    key: ["name"],
  },
  operations: { list: /^operations$/, item: "op", key: ["name", "interval"] },
  nodes: { list: /^nodes$/, item: "node", key: ["id"] },
};

/** Elements whose children form one ordered list, whatever the children's names are. */
const ORDERED = /^(?:cib|resources|constraints|status|lrm_resource|rule)$/;

export function rearrange(
  element: XmlElement,
  prng: Prng,
  what: readonly Orderless[] = ORDERLESS,
): XmlElement {
  let children = element.children.map((child) => rearrange(child, prng, what));
  for (const kind of what) {
    const rule = LISTS[kind];
    if (
      rule === undefined ||
      !rule.list.test(element.name) ||
      children.some(({ name }) => name !== rule.item)
    )
      continue;
    const keys = new Set(children.map((child) => keyOf(child, rule.key)));
    if (keys.size === children.length && !keys.has(null)) children = shuffle(children, prng);
  }
  const mixed = element.name === "configuration" ? "sections" : "kinds";
  if (what.includes(mixed) && !ORDERED.test(element.name)) children = interleave(children, prng);
  const attributes = what.includes("attributes")
    ? Object.fromEntries(shuffle(Object.entries(element.attributes), prng))
    : element.attributes;
  return { ...element, attributes, children };
}

/**
 * Returns the values of the attributes `names` as one key. Returns null for an element with an
 * id-ref, because the referenced element could have any key.
 */
function keyOf({ attributes }: XmlElement, names: readonly string[]): string | null {
  if (attributes["id-ref"] !== undefined) return null;
  return JSON.stringify(
    names.map((name) =>
      name === "interval"
        ? parseIntervalMs(attributes[name] ?? "0")
        : attributes[name]?.toLowerCase(),
    ),
  );
}

/** Shuffles elements of different kinds, keeping the order within each kind. */
function interleave(elements: readonly XmlElement[], prng: Prng): XmlElement[] {
  const kindOf = ({ name }: XmlElement): string =>
    /^(?:primitive|group|clone|master|bundle|template)$/.test(name) ? "resource" : name;
  const queues = new Map(
    [...Map.groupBy(elements, kindOf)].map(([kind, items]) => [kind, items.values()]),
  );
  return shuffle(elements.map(kindOf), prng).map((kind) => queues.get(kind)!.next().value!);
}

function shuffle<T>(items: readonly T[], prng: Prng): T[] {
  const rest = [...items],
    mixed: T[] = [];
  while (rest.length > 0) mixed.push(...rest.splice(prng.below(rest.length), 1));
  return mixed;
}

const SPACES = [" ", "\n", "\t ", "\r\n", "  "];
const BETWEEN = ["", "", "\n", " <!-- a remark with <tags> & signs -->", "<?tool said='so'?>"];

/**
 * Serializes the tree with random quotes, white space, comments and character references, and
 * without self-closing tags. The text parses back to the same tree.
 */
export function writeLoosely(element: XmlElement, prng: Prng): string {
  const any = (items: readonly string[]): string => items[prng.below(items.length)]!;
  const attributes = Object.entries(element.attributes).map(([name, value]) => {
    const quote = any(['"', "'"]);
    return `${any(SPACES)}${name}${any(["", " "])}=${any(["", " "])}${quote}${Array.from(value, (char) => writeCharacter(char, prng)).join("")}${quote}`;
  });
  const children = element.children.map((child) => any(BETWEEN) + writeLoosely(child, prng));
  return `<${element.name}${attributes.join("")}>${children.join("")}${any(BETWEEN)}</${element.name}${any(["", " "])}>`;
}

function writeCharacter(char: string, prng: Prng): string {
  const code = char.codePointAt(0)!;
  if (/[\w.-]/.test(char) && prng.below(10) > 0) return char;
  return prng.below(2) === 0 ? `&#${code};` : `&#x${code.toString(16)};`;
}
