/** Sets cluster properties. Some have several names, of which the newest counts. */
import { NEWER_NAMES } from "@quorate/cib";
import { type Draft, type DraftElement, plainPairs, plainSets } from "./draft.ts";
import type { PropertyIntent } from "./intent.ts";
import type { Planning } from "./planning.ts";
import { refuse } from "./refusal.ts";

const SET = "cluster_property_set";
const DEFAULT_SET_ID = "cib-bootstrap-options";

export function setProperties({ draft }: Planning, { settings }: PropertyIntent): void {
  const section = draft.section("crm_config");
  for (const [name, value] of settings) {
    const names = propertyNames(name);
    const other = names.find((one) => settings.has(one) && settings.get(one) !== value);
    if (other !== undefined)
      refuse("usage", `${name} and ${other} are the same property, but their values differ`);
    for (const pair of plainPairs(section, SET, names)) pair.assign(value);
    if (value !== null && plainPairs(section, SET, [name]).length === 0)
      draft.addPair(defaultSet(draft), name, value);
  }
}

/** Returns all names of the property, beginning with the given one. */
export function propertyNames(name: string): readonly string[] {
  const oldest = NEWER_NAMES.find(([, newer]) => newer === name)?.[0] ?? name;
  const newer = NEWER_NAMES.filter(([older]) => older === oldest).map(([, one]) => one);
  return [...new Set([name, oldest, ...newer])];
}

/** For a caller that has written the pair itself: gives its other names the same value. */
export function updateOtherNames(draft: Draft, name: string, value: string): void {
  const others = propertyNames(name).slice(1);
  for (const pair of plainPairs(draft.section("crm_config"), SET, others))
    pair.write("value", value);
}

function defaultSet(draft: Draft): DraftElement {
  const section = draft.section("crm_config");
  const sets = plainSets(section, SET);
  const found = sets.find(({ id }) => id === DEFAULT_SET_ID) ?? sets[0];
  return found ?? section.add(SET, { id: draft.idFor(DEFAULT_SET_ID) });
}
