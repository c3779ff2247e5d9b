/**
 * What another configuration changes, in words. Values are told of cluster options only: parameters
 * may be secret. Pure.
 */
import { type XmlElement, attribute, child, descendants, equalElements } from "@quorate/cib";
import { SECRET_MASK, maskValue } from "@quorate/core";

/** Sections whose content is options: name and value. */
const OPTIONS: ReadonlySet<string> = new Set(["crm_config", "rsc_defaults", "op_defaults"]);
const DETAILS_MAX = 8;

/**
 * One line each, in the order of the document; none when nothing changes. `before`, `after`: whole
 * documents.
 */
export function changesBetween(before: XmlElement, after: XmlElement): readonly string[] {
  const [old, next] = [before, after].map((root) => child(root, "configuration")?.children ?? []);
  const names = new Set([...(next ?? []), ...(old ?? [])].map(({ name }) => name));
  return [...names].flatMap((name) => {
    const was = (old ?? []).filter((section) => section.name === name);
    const is = (next ?? []).filter((section) => section.name === name);
    const [one, other] = [was, is].map((sections) =>
      sections.flatMap((section) => section.children),
    );
    return OPTIONS.has(name)
      ? optionChanges(one ?? [], other ?? [])
      : entryChanges(one ?? [], other ?? []);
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

/** What holds by a rule only is another thing than what always holds. */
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
  const known = new Map(before.map((entry) => [titleOf(entry), entry]));
  const next = new Set(after.map(titleOf));
  const removed = [...known.keys()].filter((title) => !next.has(title));
  const present = after.flatMap((entry) => {
    const old = known.get(titleOf(entry));
    if (old === undefined) return [`${titleOf(entry)}: added`];
    return equalElements(old, entry) ? [] : [`${titleOf(entry)}: ${detailsOf(old, entry)}`];
  });
  const holders = new Map(
    after.flatMap((entry) =>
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

/** `group server1`. */
function titleOf(entry: XmlElement): string {
  const id = attribute(entry, "uname") ?? attribute(entry, "id");
  return id === null ? entry.name : `${entry.name} ${id}`;
}

/** Names of what differs inside, without the values. */
function detailsOf(before: XmlElement, after: XmlElement): string {
  const [old, next] = [factsOf(before), factsOf(after)];
  const differing = [...new Set([...old.keys(), ...next.keys()])].filter(
    (name) => old.get(name) !== next.get(name),
  );
  // Of what comes or goes as a whole, its name is enough
  const inside = new Set(
    [...descendants(before), ...descendants(after)]
      .filter((one) => OWNERS.has(one.name) && differing.includes(attribute(one, "id") ?? ""))
      .flatMap((one) => one.children.flatMap((inner) => [...descendants(inner)]))
      .map((inner) => attribute(inner, "id")),
  );
  const names = differing.filter(
    (name) => !inside.has(name) && !differing.some((one) => name.startsWith(`${one} `)),
  );
  if (names.length === 0) return "what is in it changes";
  const more = names.length - DETAILS_MAX;
  const shown = names.slice(0, DETAILS_MAX).join(", ");
  return `${shown}${more > 0 ? ` and ${more} more` : ""}`;
}

/** Elements that people know by their ids. */
const OWNERS: ReadonlySet<string> = new Set([
  "primitive",
  "group",
  "clone",
  "master",
  "bundle",
  "op",
]);

/**
 * `server1_address ip` and its value: parameters and attributes, each after the element that it
 * belongs to.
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
