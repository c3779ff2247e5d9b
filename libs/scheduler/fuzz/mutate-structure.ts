/**
 * Structural CIB mutations for the fuzzer: circular references, wrong parents, extreme settings and
 * huge numbers of elements.
 */
import type { XmlElement } from "@quorate/cib";
import { descendants } from "@quorate/cib";
import type { Prng } from "@quorate/core";

/** Settings that control counts, limits or delays. */
const SETTINGS = [
  "clone-max",
  "clone-node-max",
  "clone-min",
  "promoted-max",
  "promoted-node-max",
  "globally-unique",
  "promotable",
  "interleave",
  "notify",
  "ordered",
  "container",
  "remote-node",
  "target-role",
  "priority",
  "resource-stickiness",
  "migration-threshold",
  "failure-timeout",
  "allow-migrate",
  "requires",
  "multiple-active",
  "provides",
  "batch-limit",
  "placement-strategy",
  "node-health-strategy",
  "no-quorum-policy",
  "stonith-timeout",
  "priority-fencing-delay",
  "shutdown-lock",
  "shutdown-lock-limit",
  "symmetric-cluster",
  "standby",
  "maintenance",
  "terminate",
];
const EXTREMES = [
  "0",
  "-1",
  "1",
  "2",
  "100",
  "5000",
  "2147483647",
  "2147483648",
  "4294967296",
  "9223372036854775808",
  "9".repeat(300),
  "1e999",
  "INFINITY",
  "-INFINITY",
  "true",
  "balanced",
  "P99999Y",
  "utilization",
];

/** Maximum number of elements that one mutation may add. */
const ADDED_MAX = 8_000;
/** Maximum nesting depth to generate; deliberately more than the parser accepts. */
const NESTING_MAX = 400;

export function mutateStructure(root: XmlElement, prng: Prng): XmlElement {
  const all = [...descendants(root)];
  const any = (): XmlElement => all[prng.below(all.length)]!;
  const target = any();
  switch (prng.below(8)) {
    case 0:
      return replace(root, target, withValue(target, "id", any().attributes["id"] ?? ""));
    case 1:
      return replace(root, target, pointAt(target, any(), prng));
    case 2:
      return replace(root, target, {
        ...target,
        children: target.children.toSpliced(prng.below(target.children.length + 1), 0, any()),
      });
    case 3:
      return replace(root, target, nested(target, 1 + prng.below(NESTING_MAX)));
    case 4:
      return connect(root, all, prng);
    case 5:
      return multiply(root, target, prng);
    case 6:
      return dropSection(root, prng);
    default:
      return setExtreme(root, all, prng);
  }
}

/** Returns the tree with every occurrence of `old` (compared by identity) replaced. */
function replace(tree: XmlElement, old: XmlElement, replacement: XmlElement): XmlElement {
  if (tree === old) return replacement;
  const children = tree.children.map((child) => replace(child, old, replacement));
  return children.every((child, at) => child === tree.children[at]) ? tree : { ...tree, children };
}

function withValue(element: XmlElement, name: string, value: string): XmlElement {
  return { ...element, attributes: { ...element.attributes, [name]: value } };
}

/**
 * Sets a reference attribute of `element` (such as `id-ref` or `rsc`) to the id of `other` or to
 * the element's own id. Prefers an attribute that the element already has.
 */
function pointAt(element: XmlElement, other: XmlElement, prng: Prng): XmlElement {
  const kinds = [
    "id-ref",
    "template",
    "rsc",
    "with-rsc",
    "first",
    "then",
    "devices",
    "target",
    "node",
    "uname",
    "ticket",
  ];
  const present = kinds.filter((kind) => element.attributes[kind] !== undefined);
  const kind =
    present[prng.below(present.length + 1)] ?? (prng.below(2) === 0 ? "id-ref" : "template");
  return withValue(element, kind, (prng.below(4) === 0 ? element : other).attributes["id"] ?? "");
}

function nested(element: XmlElement, depth: number): XmlElement {
  let result = element;
  for (let level = 0; level < depth; level++) result = { ...element, children: [result] };
  return result;
}

/** Adds constraints between random resources, usually enough to form cycles. */
function connect(root: XmlElement, all: readonly XmlElement[], prng: Prng): XmlElement {
  const constraints = all.find(({ name }) => name === "constraints");
  const ids = all
    .filter(({ name }) => /^(?:primitive|group|clone|master|bundle|template|tag)$/.test(name))
    .map(({ attributes }) => attributes["id"] ?? "");
  if (constraints === undefined || ids.length === 0) return root;
  const any = (items: readonly string[]): string => items[prng.below(items.length)]!;
  const made = Array.from({ length: 1 + prng.below(60) }, (_, at): XmlElement => {
    const id = `tie-${at}-${prng.below(1_000_000)}`,
      score = any(["INFINITY", "INFINITY", "-INFINITY", "5"]);
    const ends =
      prng.below(2) === 0
        ? { name: "rsc_colocation", one: "rsc", other: "with-rsc" }
        : { name: "rsc_order", one: "first", other: "then" };
    return {
      name: ends.name,
      attributes: { id, score, [ends.one]: any(ids), [ends.other]: any(ids) },
      children: [],
      place: null,
    };
  });
  return replace(root, constraints, {
    ...constraints,
    children: [...constraints.children, ...made],
  });
}

/** Adds up to 5,000 copies of `target`. In half of the cases each copy gets a unique id. */
function multiply(root: XmlElement, target: XmlElement, prng: Prng): XmlElement {
  const size = [...descendants(target)].length,
    own = prng.below(2) === 0;
  const count = Math.min(1 + prng.below(5_000), Math.floor(ADDED_MAX / size));
  const copies = Array.from({ length: count }, (_, at) =>
    own ? renamed(target, `-x${at}`) : target,
  );
  const parent = [...descendants(root)].find((element) => element.children.includes(target));
  return parent === undefined
    ? root
    : replace(root, parent, { ...parent, children: [...parent.children, ...copies] });
}

function renamed(element: XmlElement, suffix: string): XmlElement {
  const { id } = element.attributes;
  const children = element.children.map((child) => renamed(child, suffix));
  return {
    ...element,
    children,
    attributes: id === undefined ? element.attributes : { ...element.attributes, id: id + suffix },
  };
}

function dropSection(root: XmlElement, prng: Prng): XmlElement {
  const sections = [
    ...root.children,
    ...root.children.flatMap(({ name, children }) => (name === "configuration" ? children : [])),
  ];
  const section = sections[prng.below(sections.length)];
  if (section === undefined) return root;
  const without = (element: XmlElement): XmlElement => ({
    ...element,
    children: element.children
      .filter((child) => child !== section)
      .map((child) => (child.name === "configuration" ? without(child) : child)),
  });
  return without(root);
}

function setExtreme(root: XmlElement, all: readonly XmlElement[], prng: Prng): XmlElement {
  const pairs = all.filter(({ name }) => name === "nvpair");
  const pair = pairs[prng.below(pairs.length)];
  if (pair === undefined) return root;
  const name =
    prng.below(3) === 0 ? (pair.attributes["name"] ?? "") : SETTINGS[prng.below(SETTINGS.length)]!;
  return replace(root, pair, {
    ...pair,
    attributes: { ...pair.attributes, name, value: EXTREMES[prng.below(EXTREMES.length)]! },
  });
}
