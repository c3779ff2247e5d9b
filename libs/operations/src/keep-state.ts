/** Carries the state of the live configuration over into one that replaces it. Pure. */
import { type XmlElement, configurationOf, keepProperties, withSection } from "@quorate/cib";
import { completeIds } from "./complete-ids.ts";
import { Draft, DraftElement, draftOf, elementOf, plainPairs, plainSets } from "./draft.ts";
import { areEquivalent } from "./element-equivalence.ts";
import { allResources, cloneAround } from "./resources.ts";
import { SECTIONS, type StateItem, containersOf, stateOf } from "./state-owners.ts";

/**
 * The treatment of the operators' state. `warn` is for a replacement of the whole configuration: it
 * overwrites that state with a warning, but keeps the protected properties.
 */
export type OperatorState = "keep" | "warn" | "write";

export interface KeptState {
  readonly root: XmlElement;
  readonly warnings: readonly string[];
}

/** An item that differs between two configurations. A name may occur in several sets. */
interface Difference {
  readonly item: StateItem;
  readonly live: readonly StateItem[];
  readonly wanted: readonly StateItem[];
}

const TITLES_MAX = 5;

/**
 * Returns the CIB `wanted` with the agents' live state, or with its absence. Only a resource
 * that the cluster lacks takes its state from `wanted`.
 */
export function keepLiveState(
  live: XmlElement,
  wanted: XmlElement,
  operatorState: OperatorState = "warn",
  exemptNames: readonly string[] = [],
): KeptState {
  const completed =
    operatorState === "warn" ? keepProperties(live, wanted) : { root: wanted, warnings: [] };
  const [from, to] = [new Draft(live), new Draft(completed.root)];
  const [old, next] = [resourcesById(from), resourcesById(to)];
  const containers = containersOf(to);
  const containerOf = ({ within }: StateItem): DraftElement | undefined =>
    SECTIONS.has(within) ? to.section(SECTIONS.get(within)!.name) : containers.get(within)?.element;
  const [kept, taken, changed, lost]: [StateItem[], StateItem[], StateItem[], StateItem[]] = [
    [],
    [],
    [],
    [],
  ];
  for (const difference of differences(from, to)) {
    const { item } = difference;
    const { owner, resources, element } = item;
    if (exemptNames.includes(item.name)) continue;
    if (item.isRecorded) {
      const container = containerOf(item);
      const isNamed =
        container && plainPairs(container, element.parent!.name, [item.name]).length > 0;
      if (isNamed === false) carry(difference, container);
      continue;
    }
    // The data of a renamed clone is not new
    const described = resources.flatMap(
      (id) => (owner === "agent" ? next.get(id)?.all("primitive") : next.get(id)) ?? [],
    );
    const isNew =
      described.length > 0 &&
      ![...resources, ...described.map(({ id }) => id)].some((id) => old.has(id));
    const isGone = resources.some((id) => old.has(id)) && !resources.some((id) => next.has(id));
    if (isNew) {
      if (owner === "agent") taken.push(item);
    } else if (isGone) {
      if (owner !== "agent" || element.name === "nvpair") continue;
      const heir = heirOf(old.get(resources[0]!)!, next);
      (heir === undefined ? lost : kept).push(item);
      if (heir !== undefined)
        for (const ban of carry(difference, containerOf(item))) redirectBan(ban, heir);
    } else if (owner === "agent" || operatorState === "keep") {
      carry(difference, containerOf(item));
      if (owner === "agent" || difference.wanted.length > 0) kept.push(item);
    } else if (operatorState === "warn") changed.push(item);
  }
  const warnings = [
    ...completed.warnings,
    ...listing("left as it is in the cluster, because it is state", kept),
    ...listing("new resources take this state of their agents, which may be out of date", taken),
    ...listing("a copy is out of date, but its ban is removed with its resource", lost),
    ...listing("this also changes what operators have set", changed),
  ];
  return { root: withSection(wanted, completeIds(configurationOf(to.toRoot()))), warnings };
}

/** Returns the warnings for a literal replacement of the CIB. */
export function overwrittenState(live: XmlElement, wanted: XmlElement): readonly string[] {
  const items = differences(new Draft(live), new Draft(wanted)).map(({ item }) => item);
  return listing(
    "this changes what agents have written, so a stale copy may be promoted",
    items.filter(({ owner, isRecorded }) => owner === "agent" && !isRecorded),
  );
}

/** Returns the CIB without the selected state. */
export function withoutState(
  root: XmlElement,
  selects: (item: StateItem) => boolean = () => true,
): XmlElement {
  const draft = new Draft(root);
  for (const { element } of stateOf(draft).filter(selects)) removeWithEmptySet(element);
  return draft.toRoot();
}

/** Names the first few. */
export function someOf(titles: readonly string[]): string {
  const more = titles.length > TITLES_MAX ? ` and ${titles.length - TITLES_MAX} more` : "";
  return `${titles.slice(0, TITLES_MAX).join(", ")}${more}`;
}

function listing(text: string, items: readonly StateItem[]): readonly string[] {
  return items.length === 0 ? [] : [`${text}: ${someOf(items.map(({ title }) => title))}`];
}

function differences(from: Draft, to: Draft): readonly Difference[] {
  const known = [...allResources(from), ...allResources(to)];
  const byTitle = new Map<string, { item: StateItem; live: StateItem[]; wanted: StateItem[] }>();
  for (const [side, draft] of [
    ["live", from],
    ["wanted", to],
  ] as const) {
    for (const item of stateOf(draft, known)) {
      if (!byTitle.has(item.title)) byTitle.set(item.title, { item, live: [], wanted: [] });
      byTitle.get(item.title)![side].push(item);
    }
  }
  return [...byTitle.values()].filter(
    ({ live, wanted }) =>
      live.length !== wanted.length || live.some((one, at) => !isSame(one, wanted[at]!)),
  );
}

function isSame({ element: a }: StateItem, { element: b }: StateItem): boolean {
  if (a.name === "nvpair") return a.get("value") === b.get("value");
  return areEquivalent(elementOf(a), elementOf(b), new Set());
}

/** Replaces the wanted items by the live ones, in their positions. Returns the copies. */
function carry({ live, wanted }: Difference, container?: DraftElement): readonly DraftElement[] {
  if (container === undefined) return [];
  const copies = live.map(({ element }) => {
    const parent = element.name === "nvpair" ? setFor(element.parent!, container) : container;
    return parent.adopt(draftOf(elementOf(element)), parent.children[positionOf(element)]);
  });
  for (const { element } of wanted) removeWithEmptySet(element);
  return copies;
}

/** An agent names the set in which it expects its pair, so the set keeps its id if it can. */
function setFor(live: DraftElement, container: DraftElement): DraftElement {
  const same = plainSets(container, live.name).find(({ id }) => id === live.id);
  if (same !== undefined) return same;
  const set = new DraftElement(live.name, live.attributes);
  if (container.children.some(({ id }) => id === live.id)) set.attributes.delete("id");
  return container.adopt(set, container.children[positionOf(live)]);
}

function positionOf(element: DraftElement): number {
  return element.parent!.children.indexOf(element);
}

function removeWithEmptySet(element: DraftElement): void {
  const isLast = element.name === "nvpair" && element.parent!.children.length === 1;
  (isLast ? element.parent! : element).remove();
}

/** A ban follows its primitive into a clone of another name. */
function heirOf(clone: DraftElement, next: ReadonlyMap<string, DraftElement>): string | undefined {
  const [primitive] = clone.all("primitive").flatMap(({ id }) => next.get(id) ?? []);
  return primitive && cloneAround(primitive)?.id;
}

/** DRBD's handler lifts the ban whose id ends with the clone's present name. */
function redirectBan(ban: DraftElement, clone: string): void {
  const old = ban.get("rsc")!;
  if (ban.id.endsWith(`-${old}`)) ban.write("id", ban.id.slice(0, -old.length) + clone);
  ban.write("rsc", clone);
}

function resourcesById(draft: Draft): ReadonlyMap<string, DraftElement> {
  return new Map(allResources(draft).map((one) => [one.id, one]));
}
