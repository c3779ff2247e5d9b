/**
 * A monitor without a role does not run on a promoted instance. A change that makes a clone
 * promotable therefore adds a monitor for that role, or at least warns.
 */
import { type XmlElement, child, parseIntervalMs, parseWord } from "@quorate/cib";
import { isPromotable } from "./attribute-value.ts";
import { Draft, type DraftElement } from "./draft.ts";
import { CLONES, operationsOf } from "./resources.ts";

export function withPromotedMonitors(before: XmlElement, after: XmlElement): XmlElement {
  if (!hasClones(after)) return after;
  const draft = new Draft(after);
  for (const primitive of newlyUnmonitored(before, draft)) {
    const monitors = monitorsOf(draft, primitive);
    const [model] = monitors;
    const list = primitive.named("operations")[0] ?? primitive.add("operations", {});
    if (model === undefined || list.get("id-ref") !== undefined) continue;
    // The cluster tells the monitors of a resource apart by their intervals
    const all = operationsOf(primitive).filter((op) => op.get("name") === "monitor");
    const used = new Set([...monitors, ...all].map(intervalOf));
    let seconds = Math.ceil(intervalOf(model) / 1_000);
    while (used.has(seconds * 1_000)) seconds += 1;
    const interval = `${seconds}s`;
    const id = draft.idFor(`${primitive.id}-monitor-${interval}`);
    list.add("op", { ...Object.fromEntries(model.attributes), id, interval, role: "Promoted" });
  }
  return draft.toRoot();
}

export function promotedMonitorWarnings(before: XmlElement, after: XmlElement): readonly string[] {
  if (resourcesOf(before) === resourcesOf(after) || !hasClones(after)) return [];
  return newlyUnmonitored(before, new Draft(after)).map(
    ({ id }) =>
      `${id} has no monitor for the Promoted role, so a failure of its promoted instance goes ` +
      `unnoticed. Add one with its own interval: ` +
      `quorate resource op add ${id} monitor interval=9s role=Promoted`,
  );
}

function resourcesOf(root: XmlElement): XmlElement | null {
  return child(child(root, "configuration") ?? root, "resources");
}

function hasClones(root: XmlElement): boolean {
  return resourcesOf(root)?.children.some(({ name }) => CLONES.includes(name)) ?? false;
}

function newlyUnmonitored(before: XmlElement, after: Draft): readonly DraftElement[] {
  const found = unmonitored(after);
  const known = found.length === 0 ? [] : unmonitored(new Draft(before)).map(({ id }) => id);
  return found.filter(({ id }) => !known.includes(id));
}

/** Returns the primitives of promotable clones that are monitored only while unpromoted. */
function unmonitored(draft: Draft): readonly DraftElement[] {
  const isPromoted = (op: DraftElement): boolean =>
    parseWord(op.get("role") ?? null, ["Promoted", "Master"]) !== null;
  return draft
    .items("resources")
    .filter((one) => isPromotable(draft, one))
    .flatMap((clone) => clone.all("primitive"))
    .filter((primitive) => {
      const monitors = monitorsOf(draft, primitive);
      return monitors.length > 0 && !monitors.some(isPromoted);
    });
}

/** Returns the recurring monitors, including those of a template or a shared list. */
function monitorsOf(draft: Draft, primitive: DraftElement): readonly DraftElement[] {
  const template = draft.items("resources").filter(({ id }) => id === primitive.get("template"));
  return [primitive, ...template]
    .flatMap((owner) => owner.named("operations"))
    .map((list) => (list.attributes.has("id-ref") ? draft.find(list.get("id-ref") ?? "") : list))
    .flatMap((list) => list?.named("op") ?? [])
    .filter((op) => op.get("name") === "monitor" && intervalOf(op) > 0);
}

function intervalOf(op: DraftElement): number {
  return parseIntervalMs(op.get("interval") ?? "0");
}
