/**
 * Recognises the deliberate differences from crmsh and crm_resource. docs/reference/crmsh.md gives
 * the reason for each id. Most tests also check what Quorate does instead.
 */
import { type XmlElement, descendants } from "@quorate/cib";
import { Draft, attributeValue } from "@quorate/operations";
import { type Case, type Outcome, wordsOf } from "../pcs-differential/cases.ts";
import { cibOf, itemsAfter, pathOf } from "./cases.ts";
import { idsIn } from "./random-cib.ts";

export interface OurOutcome extends Outcome {
  /** The errors and warnings. */
  readonly said: string;
  /** The CIB after the command. */
  readonly root: XmlElement;
}

type Explains = (real: Case, ours: OurOutcome) => boolean;

export const DIFFERENCES: Readonly<Record<string, Explains>> = {
  "nothing-to-delete": (real, ours) =>
    /-d \S+|(?:meta|param) \S+ delete/.test(real.text) &&
    [1, 105].includes(real.exit) &&
    pathOf(real, namedBy(real)[0]).length > 0 &&
    isUnchanged(ours, 0),
  "wrong-type": (real, ours) =>
    real.text.includes(" -D ") && isUnchanged(real, 0) && isUnchanged(ours, 105),
  "takes-effect": (real, ours) => differsOnlyIn(real, ours, []),
  "other-switch": (real, ours) =>
    /^crm -F resource (?:manage|unmanage|maintenance) /.test(real.text) &&
    differsOnlyIn(real, ours, ["is-managed", "maintenance"]),
  "more-names": (real, ours) =>
    real.exit !== 0 && ours.exit === 0 && namedBy(real).some((id) => /^base$|:\d$/.test(id)),
  "exact-clear": (real, ours) =>
    / -U.* (?:--promoted|-e -N|-N \S+ -e)/.test(real.text) &&
    real.exit === 0 &&
    ours.exit === 0 &&
    isSameList(
      itemsAfter(real, []).filter((item) => !matchesClear(real, item)),
      itemsAfter(real, ours.change),
    ),
  "not-promoted": (real, ours) =>
    /-r (?!dbs )\S+ -[MB] --promoted/.test(real.text) && real.exit === 0 && isUnchanged(ours, 64),
  "no-interleave": (real, ours) =>
    real.text.includes("configure clone ") &&
    real.exit === 0 &&
    isSameList(
      real.change.map((item) => item.replace(", meta_attributes (interleave=true)", "")),
      ours.change,
    ),
  "second-ban": (real, ours) =>
    / -[MB]\b| (?:move|ban) /.test(real.text) &&
    [1, 78].includes(real.exit) &&
    ours.exit === 0 &&
    ours.change.some((item) => item.startsWith("-")),
  "cloned-utilization": (real, ours) =>
    real.text.includes(" -z -p cpu -v 4") &&
    real.exit === 78 &&
    pathOf(real, namedBy(real)[0]).length === 2 &&
    ours.change.some((item) => item.includes("cpu=4")),
  "used-template": (real, ours) =>
    /configure delete .*\bbase\b/.test(real.text) && real.exit === 0 && isUnchanged(ours, 65),
  "sets-stay": (real, ours) =>
    real.exit === 0 &&
    ours.exit === 0 &&
    isSameList(
      itemsAfter(real, real.change).map(relatedIds),
      itemsAfter(real, ours.change).map(relatedIds),
    ),
  "renamed-references": (real, ours) =>
    ours.exit === 0 &&
    /configure rename \S+ fresh/.test(real.text) &&
    isRenamed(real, ours, wordsOf(real.text)[3] ?? ""),
  "cloned-constraint": (real, ours) => real.change.includes("!cloned-member") && ours.exit === 0,
  "shared-sets": (real, ours) =>
    real.change.some((item) => item === "!traceback" || item === "!id-ref") &&
    ours.exit === 0 &&
    (settingOf(real) === null || hasEffect(real, ours)),
};

export function isSameList(a: readonly string[], b: readonly string[]): boolean {
  return a.join("\n") === b.join("\n");
}

function isUnchanged({ exit, change }: Outcome, expected: number): boolean {
  return exit === expected && change.length === 0;
}

/** Returns the resources that a line names. A tag stands for its members. */
function namedBy(line: Case): string[] {
  const words = wordsOf(line.text);
  const start = words.includes("-r") ? words.indexOf("-r") + 1 : words.indexOf("resource") + 2;
  if (words.includes("configure")) return [];
  const isList = / resource (?:start|stop) /.test(line.text);
  const tagged = idsIn([cibOf(line).root], ["obj_ref"]);
  const ids = words.slice(start, isList ? undefined : start + 1);
  return ids.flatMap((id) => (id === "front" ? tagged : id));
}

const VERBS: Readonly<Record<string, string>> = {
  start: "target-role Started",
  stop: "target-role Stopped",
  promote: "target-role Promoted",
  demote: "target-role Unpromoted",
  manage: "is-managed true",
  unmanage: "is-managed false",
};

/** Returns the meta attribute that a line sets, with its value, or deletes. */
function settingOf({ text }: Case): { readonly name: string; readonly value?: string } | null {
  const verb = / resource (\S+)/.exec(text)?.[1] ?? "";
  if (verb === "maintenance") return { name: verb, value: `${!text.endsWith(" off")}` };
  const [, name, value] =
    /^(\S+) (\S+)$/.exec(VERBS[verb] ?? "") ??
    / -m -[pd] (\S+)(?: -v (\S+))?/.exec(text) ??
    / meta \S+ (?:set|delete) (\S+)(?: (\S+))?/.exec(text) ??
    [];
  if (name === undefined) return null;
  return value === undefined ? { name } : { name, value };
}

/** True if each primitive within the named resources has the new value, or has lost its own. */
function hasEffect(real: Case, ours: OurOutcome): boolean {
  const { name, value } = settingOf(real)!;
  const draft = new Draft(ours.root);
  const named = namedBy(real).flatMap((id) => pathOf(real, id).slice(-1));
  return idsIn(named, ["primitive"]).every((id) => {
    const primitive = draft.find(id)!;
    if (value === undefined)
      return primitive.all("nvpair").every((one) => one.get("name") !== name);
    return attributeValue(draft, primitive, { set: "meta_attributes", name }) === value;
  });
}

/**
 * True if the results differ only in the line's meta attribute and in `others`, only within the
 * named resources or the clone directly around them, and if Quorate's change has its effect.
 */
function differsOnlyIn(real: Case, ours: OurOutcome, others: readonly string[]): boolean {
  const setting = settingOf(real);
  if (setting === null || ours.exit !== 0) return false;
  // crm_resource fails if the clone itself lacks the attribute to delete
  if (real.exit !== 0 && setting.value !== undefined) return false;
  const outermost = namedBy(real).flatMap((id) => {
    const path = pathOf(real, id);
    return path.at(-2)?.name === "clone" ? path.slice(-2, -1) : path.slice(-1);
  });
  const ids = idsIn(outermost);
  const pair = new RegExp(`(?:${[setting.name, ...others].join("|")})=\\w+`, "g");
  const rest = (change: readonly string[]): string[] =>
    itemsAfter(real, change).map((item) =>
      ids.includes(/#(\w+)/.exec(item)?.[1] ?? "")
        ? item.replaceAll(pair, "").replaceAll(/meta_attributes|[(), ]/g, "")
        : item,
    );
  return (
    ids.length > 0 && isSameList(rest(real.change), rest(ours.change)) && hasEffect(real, ours)
  );
}

/** True if the item is the constraint of a move or ban that matches every flag of the line. */
function matchesClear({ text }: Case, item: string): boolean {
  const [resource, node] = [/-r (\S+)/.exec(text)?.[1], /-N (\S+)/.exec(text)?.[1]];
  return (
    item.startsWith("rsc_location#cli-") &&
    (resource === undefined || item.includes(` rsc=${resource} `)) &&
    (node === undefined || item.includes(`=${node}`)) &&
    (!text.includes("--promoted") || item.includes("role=Promoted")) &&
    (!text.includes(" -e") || item.includes('end="2020'))
  );
}

/** Reduces an order or colocation of two resources to their ids, with or without sets. */
function relatedIds(item: string): string {
  const [head = ""] = /^rsc_(?:order|colocation)#\w+/.exec(item) ?? [];
  const ids = [...item.matchAll(/(?:resource_ref#| (?:first|then|rsc|with-rsc)=)(\w+)/g)];
  return head !== "" && ids.length === 2
    ? `${head} ${ids
        .map(([, id]) => id)
        .toSorted()
        .join()}`
    : item;
}

/** True if the id is replaced everywhere, and nothing else has changed. */
function isRenamed(real: Case, ours: OurOutcome, id: string): boolean {
  const values = (root: XmlElement): string[] =>
    [...descendants(root.children[0]!)].flatMap(({ attributes }) => Object.values(attributes));
  const expected = values(cibOf(real).root).map((value) => (value === id ? "fresh" : value));
  return isSameList(expected.toSorted(), values(ours.root).toSorted());
}
