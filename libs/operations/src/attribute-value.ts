/** Finds the value that a resource's setting has, apart from values that depend on a rule. */
import { isTrue, parseScore } from "@quorate/cib";
import type { Draft, DraftElement } from "./draft.ts";
import type { SetKind } from "./intent.ts";
import { ancestorsOf } from "./resources.ts";

export interface SettingName {
  readonly set: SetKind;
  readonly name: string;
}

export interface Definition {
  readonly set: DraftElement;
  readonly value: string;
}

/** Returns the resource's value, or else that of its group or clone, or else the default. */
export function attributeValue(
  draft: Draft,
  resource: DraftElement,
  setting: SettingName,
): string | null {
  const around = setting.set === "utilization" ? [] : ancestorsOf(resource);
  for (const owner of [resource, ...around, ...draft.configuration.named("rsc_defaults")]) {
    const found = definitionOf(draft, owner, setting);
    if (found !== undefined) return found.value;
  }
  return null;
}

/** Returns the value that counts among the sets of the owner and of its template. */
export function definitionOf(
  draft: Draft,
  owner: DraftElement,
  { set: kind, name }: SettingName,
): Definition | undefined {
  for (const set of setsByPrecedence(draft, owner, kind)) {
    for (const pair of set.named("nvpair")) {
      const target = resolved(draft, pair);
      const value = pair.get("value") ?? target.get("value");
      const isNamed = (pair.get("name") ?? target.get("name")) === name;
      if (isNamed && value !== undefined) return { set, value };
    }
  }
  return undefined;
}

/** As in the scheduler, a higher score comes first, and among equal scores the later set. */
export function setsByPrecedence(draft: Draft, owner: DraftElement, kind: string): DraftElement[] {
  const template = draft.items("resources").filter(({ id }) => id === owner.get("template"));
  const scoreOf = (set: DraftElement): number => parseScore(set.get("score") ?? null);
  return [...template, owner]
    .flatMap((one) => one.named(kind))
    .map((set) => resolved(draft, set))
    .filter((set) => set.named("rule").length === 0)
    .toReversed()
    .toSorted((a, b) => scoreOf(b) - scoreOf(a));
}

function resolved(draft: Draft, element: DraftElement): DraftElement {
  const reference = element.get("id-ref");
  return (reference === undefined ? undefined : draft.find(reference)) ?? element;
}

export function isPromotable(draft: Draft, resource: DraftElement): boolean {
  if (resource.name !== "clone") return resource.name === "master";
  return isTrue(attributeValue(draft, resource, { set: "meta_attributes", name: "promotable" }));
}
