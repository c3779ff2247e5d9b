/**
 * Selects crm_mon's sections: starts with the defaults and applies the include and exclude flags
 * from left to right. Pure.
 */

const ALL = [
  "attributes",
  "bans",
  "counts",
  "dc",
  "failcounts",
  "failures",
  "fencing-failed",
  "fencing-pending",
  "fencing-succeeded",
  "maint-mode",
  "nodes",
  "operations",
  "options",
  "resources",
  "stack",
  "tickets",
  "times",
] as const;

export type Section = (typeof ALL)[number] | "moves";
/** Sections that Pacemaker lacks. They are shown only if named, because programs parse the output. */
const OWN: readonly Section[] = ["moves"];
const SUMMARY: readonly Section[] = ["stack", "dc", "times", "counts"];
const SHORT: readonly Section[] = [
  ...SUMMARY,
  "maint-mode",
  "nodes",
  "resources",
  "failures",
  "fencing-failed",
  "fencing-pending",
];
const FENCING: readonly Section[] = ["fencing-failed", "fencing-pending", "fencing-succeeded"];

/** Names that stand for several sections. */
type Group = "all" | "default" | "fencing" | "none" | "summary";

export const SECTION_NAMES: readonly string[] = [
  ...ALL,
  ...OWN,
  "all",
  "default",
  "fencing",
  "none",
  "summary",
].sort();

export interface Shown {
  readonly sections: ReadonlySet<Section>;
  /** Only bans whose id starts with this prefix are listed. */
  readonly banPrefix: string;
}

export interface SectionChange {
  readonly adds: boolean;
  /** The comma-separated flag value, such as `nodes,bans:cli-`. */
  readonly names: string;
}

/**
 * Applies `changes` to the default sections. If `full` is true (for machine-readable output), the
 * default is all sections. Returns `{ unknown }` for an invalid section name.
 */
export function chooseSections(
  changes: readonly SectionChange[],
  { full }: { readonly full: boolean },
): Shown | { readonly unknown: string } {
  const sections = new Set<Section>(full ? ALL : SHORT);
  let banPrefix = "";
  for (const { adds, names } of changes) {
    for (const name of names.split(",").filter((one) => one !== "")) {
      const [word = "", prefix] = name.split(":", 2);
      const meant = sectionsOf(word, full);
      if (meant === null || (prefix !== undefined && word !== "bans")) return { unknown: name };
      if (prefix !== undefined && adds) banPrefix = prefix;
      if (word === "default" || word === "none") sections.clear();
      const isAdded = word === "none" ? !adds : adds || word === "default";
      for (const section of meant) {
        if (isAdded) sections.add(section);
        else sections.delete(section);
      }
    }
  }
  return { sections, banPrefix };
}

function sectionsOf(word: string, full: boolean): readonly Section[] | null {
  const groups: Readonly<Record<Group, readonly Section[]>> = {
    all: full ? ALL : ALL.filter((name) => name !== "options"),
    default: full ? ALL : SHORT,
    fencing: FENCING,
    none: ALL,
    summary: full ? [...SUMMARY, "options"] : SUMMARY,
  };
  if (Object.hasOwn(groups, word)) return groups[word as Group];
  return [...ALL, ...OWN].some((name) => name === word) ? [word as Section] : null;
}
