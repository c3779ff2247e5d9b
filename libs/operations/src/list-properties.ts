/** Reads the cluster properties, for the commands and the console. */
import { CLUSTER_OPTIONS, type Cib, NEWER_NAMES, clusterOption } from "@quorate/cib";
import { maskValue } from "@quorate/core";
import { Draft, pairsIn } from "./draft.ts";
import { propertyNames } from "./set-properties.ts";

export interface PropertyRow {
  readonly name: string;
  readonly value: string | null;
  readonly isDefault: boolean;
  /** True if a rule can give it another value. */
  readonly hasRule: boolean;
}

/** Sorted by name, with secrets masked. `all` adds the properties that are not set. */
export function propertyRows(
  cib: Pick<Cib, "root">,
  { all }: { readonly all: boolean },
): readonly PropertyRow[] {
  const sets = new Draft(cib.root).items("crm_config");
  const byRule = pairsIn(sets.filter((set) => set.named("rule").length > 0));
  const stored = [...pairsIn(sets).keys()];
  const others = Object.keys(CLUSTER_OPTIONS).filter(
    (name) => storedProperty(cib, name) === null && !NEWER_NAMES.some(([, one]) => one === name),
  );
  return [...new Set([...stored, ...(all ? others : [])])].toSorted().map((name) => {
    const own = storedProperty(cib, name);
    const value = own === null ? defaultProperty(name) : maskValue(name, own).text;
    return { name, value, isDefault: own === null, hasRule: byRule.has(name) };
  });
}

/** Returns the value that counts, under whichever of its names the property is stored. */
export function storedProperty(cib: Pick<Cib, "root">, name: string): string | null {
  const age = (one: string): number => NEWER_NAMES.findIndex(([, newer]) => newer === one);
  const newestFirst = propertyNames(name).toSorted((a, b) => age(b) - age(a));
  return newestFirst.map((one) => clusterOption(cib, one)).find((value) => value !== null) ?? null;
}

export function defaultProperty(name: string): string | null {
  const option = Object.hasOwn(CLUSTER_OPTIONS, name) ? CLUSTER_OPTIONS[name] : undefined;
  if (option === undefined || option.defaultValue === null) return null;
  const { kind, defaultValue } = option;
  const isTime = ["time", "timeout", "wait", "delay"].some((one) => one === kind);
  if (isTime && typeof defaultValue === "number") return `${defaultValue / 1_000}s`;
  return `${defaultValue}${kind === "percentage" ? "%" : ""}`;
}
