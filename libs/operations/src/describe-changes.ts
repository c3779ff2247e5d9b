/**
 * Describes the differences between two configurations in words. Values are shown only for cluster
 * options, because resource parameters may be secret. Pure.
 */
import {
  type XmlElement,
  attribute,
  children,
  configurationOf,
  descendants,
  equalElements,
} from "@quorate/cib";
import { SECRET_MASK, maskValue } from "@quorate/core";

/** Configuration sections that hold name/value options. */
const OPTIONS: ReadonlySet<string> = new Set(["crm_config", "rsc_defaults", "op_defaults"]);
const DETAILS_MAX = 8;

/** Returns one line per change, in document order. `before` and `after` are whole CIB documents. */
export function changesBetween(before: XmlElement, after: XmlElement): readonly string[] {
  const [old, next] = [configurationOf(before), configurationOf(after)];
  const names = new Set([...next.children, ...old.children].map(({ name }) => name));
  return [...names].flatMap((name) => {
    const entriesOf = (configuration: XmlElement): Elements =>
      children(configuration, name).flatMap((section) => section.children);
    const compare = OPTIONS.has(name) ? optionChanges : entryChanges;
    return compare(entriesOf(old), entriesOf(next));
  });
}

type Elements = readonly XmlElement[];

function optionChanges(before: Elements, after: Elements): string[] {
  const [old, next] = [valuesOf(before), valuesOf(after)];
  const changed = [...new Set([...old.keys(), ...next.keys()])].flatMap((name) => {
    const [was, is] = [old.get(name), next.get(name)];
    if (was === is) return [];
    const shown = (value: string | undefined): string => {
      if (value === undefined) return "not set";
      const { text } = maskValue(name, value);
      return text === SECRET_MASK ? text : `"${text}"`;
    };
    return [`option ${name}: ${shown(was)} becomes ${shown(is)}`];
  });
  const isSame =
    before.length === after.length && before.every((set, at) => equalElements(set, after[at]!));
  return changed.length > 0 || isSame ? changed : ["options: their sets or rules change"];
}

/**
 * Maps option names to values. An option in a set with a rule gets a different key from the same
 * option without a rule.
 */
function valuesOf(sets: Elements): ReadonlyMap<string, string> {
  return new Map(
    sets.flatMap((set) => {
      const inside = [...descendants(set)];
      const when = inside.some(({ name }) => name === "rule") ? " (by its rule)" : "";
      return inside
        .filter(({ name }) => name === "nvpair")
        .map(
          (pair) => [`${attribute(pair, "name")}${when}`, attribute(pair, "value") ?? ""] as const,
        );
    }),
  );
}

function entryChanges(before: Elements, after: Elements): string[] {
  if (before.length === after.length && before.every((one, at) => one === after[at])) return [];
  const known = new Map(before.map((entry) => [titleOf(entry), entry]));
  const next = new Set(after.map(titleOf));
  const removed = [...known.keys()].filter((title) => !next.has(title));
  const present = after.flatMap((entry) => {
    const old = known.get(titleOf(entry));
    if (old === undefined) return [`${titleOf(entry)}: added`];
    return equalElements(old, entry) ? [] : [`${titleOf(entry)}: ${detailsOf(old, entry)}`];
  });
  const holders = new Map(
    (removed.length === 0 ? [] : after).flatMap((entry) =>
      [...descendants(entry)].map((inner) => [titleOf(inner), titleOf(entry)] as const),
    ),
  );
  const changes = [
    ...present,
    ...removed.map((title) => {
      const holder = holders.get(title);
      return holder === undefined ? `${title}: removed` : `${title}: now in ${holder}`;
    }),
  ];
  const order = (entries: Elements): string => entries.map(titleOf).join("\n");
  if (changes.length > 0 || order(before) === order(after)) return changes;
  return [`${after[0]?.name ?? "entries"} and others: their order changes`];
}

/** Returns the element's type and id, such as `group server1`. */
function titleOf(entry: XmlElement): string {
  const id = attribute(entry, "uname") ?? attribute(entry, "id");
  return id === null ? entry.name : `${entry.name} ${id}`;
}

/** Lists the names of the attributes, parameters and children that differ, without their values. */
function detailsOf(before: XmlElement, after: XmlElement): string {
  const [old, next] = [factsOf(before), factsOf(after)];
  const differing = [...new Set([...old.keys(), ...next.keys()])].filter(
    (name) => old.get(name) !== next.get(name),
  );
  // If a whole child element is added or removed, list only the child's id and not its contents.
  const inside = new Set(
    [...descendants(before), ...descendants(after)]
      .filter((one) => OWNERS.has(one.name) && differing.includes(attribute(one, "id") ?? ""))
      .flatMap((one) => one.children.flatMap((inner) => [...descendants(inner)]))
      .map((inner) => attribute(inner, "id")),
  );
  const names = differing.filter(
    (name) => !inside.has(name) && !differing.some((one) => name.startsWith(`${one} `)),
  );
  if (names.length === 0) return "its contents change";
  const more = names.length - DETAILS_MAX;
  const shown = names.slice(0, DETAILS_MAX).join(", ");
  return `${shown}${more > 0 ? ` and ${more} more` : ""}`;
}

/** Element types that users refer to by id. */
const OWNERS: ReadonlySet<string> = new Set([
  "primitive",
  "group",
  "clone",
  "master",
  "bundle",
  "op",
]);

/**
 * Maps each parameter and attribute to its value. Keys are prefixed with the id of the owning
 * element, as in `server1_address ip`.
 */
function factsOf(entry: XmlElement): ReadonlyMap<string, string> {
  const facts = new Map<string, string>();
  const note = (element: XmlElement, around: string): void => {
    if (element.name === "nvpair") {
      facts.set(`${around}${attribute(element, "name") ?? ""}`, attribute(element, "value") ?? "");
      return;
    }
    const id = element !== entry && OWNERS.has(element.name) ? attribute(element, "id") : null;
    if (id !== null) facts.set(id, "");
    const owner = id === null ? around : `${id} `;
    for (const [name, value] of Object.entries(element.attributes)) {
      if (name !== "id") facts.set(`${owner}${name}`, value);
    }
    for (const inner of element.children) note(inner, owner);
  };
  note(entry, "");
  return facts;
}
