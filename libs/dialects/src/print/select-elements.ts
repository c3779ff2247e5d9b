/** Resolves the filters of crmsh's `show`: `type:KEYWORD`, `tag:ID` and `related:ID`. */
import type { XmlElement } from "@quorate/cib";
import { Draft, allResources, ancestorsOf, constraintsOn } from "@quorate/operations";

/** The statements whose keyword is not the name of their element. */
const ELEMENTS: ReadonlyMap<string, string> = new Map([
  ["ms", "master"],
  ["location", "rsc_location"],
  ["colocation", "rsc_colocation"],
  ["order", "rsc_order"],
  ["rsc_template", "template"],
  ["property", "cluster_property_set"],
  ["role", "acl_role"],
]);

/** Returns the ids that the words select. A word that is not a filter is an id. */
export function selectedIds(root: XmlElement, words: readonly string[]): readonly string[] {
  const draft = new Draft(root);
  const resources = allResources(draft);
  const tags = draft.items("tags");
  const ids = words.flatMap((word) => {
    const [, filter, value = ""] = /^(type|tag|related):(.+)$/.exec(word) ?? [];
    if (filter === undefined) return word;
    if (filter === "tag") {
      const members = tags.find(({ id }) => id === value)?.children;
      return members?.map(({ id }) => id) ?? value;
    }
    if (filter === "type") {
      const entries = draft.configuration.children.flatMap(({ children }) => children);
      return [...resources, ...entries]
        .filter(({ name, parent }) => [name, parent?.name].includes(ELEMENTS.get(value) ?? value))
        .map((one) => one.get("uname") ?? one.id);
    }
    const around = resources.filter(({ id }) => id === value).flatMap(ancestorsOf);
    const naming = tags.filter(({ children }) => children.some(({ id }) => id === value));
    return [value, ...[...around, ...naming].map(({ id }) => id), ...constraintsOn(draft, value)];
  });
  return [...new Set(ids)];
}
