/**
 * Implements crmsh's `modgroup`, which adds a resource to a group or removes a resource from a
 * group.
 */
import { type XmlElement, attribute, withChildren } from "@quorate/cib";
import { MEMBER, elementAt } from "../read/element-with-source-position.ts";
import { membersOf } from "./flatten-resources.ts";
import type { GroupChange } from "../read/read-statements.ts";
import { type Word, nearestWord } from "../read/keywords.ts";

export interface Regrouped {
  readonly resources: readonly XmlElement[];
  /** The reason the change was rejected, or null on success. */
  readonly problem: { readonly message: string; readonly word: Word } | null;
}

/**
 * Applies a change of group membership. `resources` must be a flat list, as returned by
 * `flattenResources`.
 */
export function regroup(resources: readonly XmlElement[], change: GroupChange): Regrouped {
  const { group, member, isAdded, beside } = change;
  const fail = (message: string, word: Word): Regrouped => ({
    resources,
    problem: { message, word },
  });
  const groups = resources.filter(({ name }) => name === "group");
  const found = groups.find((one) => attribute(one, "id") === group.text);
  if (found === undefined) return fail(missing("group", group, groups), group);
  const members = membersOf(found);
  if (isAdded === members.includes(member.text)) {
    return fail(`${member.text} is ${isAdded ? "already" : "not"} in ${group.text}`, member);
  }
  if (!isAdded && members.length === 1) {
    return fail(`${group.text} would be empty: use delete ${group.text} instead`, member);
  }
  if (beside !== null && !members.includes(beside.member.text)) {
    return fail(`${beside.member.text} is not in ${group.text}`, beside.member);
  }
  const isOf =
    (id: string) =>
    (inner: XmlElement): boolean =>
      inner.name === MEMBER && attribute(inner, "id") === id;
  const children = [...found.children];
  if (isAdded) {
    const added = elementAt(MEMBER, { attributes: { id: member.text }, place: member.place });
    const last = beside?.member.text ?? members.at(-1) ?? "";
    const at = children.findIndex(isOf(last));
    children.splice(beside?.side === "before" ? at : at + 1, 0, added);
  } else {
    children.splice(children.findIndex(isOf(member.text)), 1);
  }
  const changed = resources.map((one) => (one === found ? withChildren(found, children) : one));
  return { resources: changed, problem: null };
}

function missing(what: string, { text }: Word, known: readonly XmlElement[]): string {
  const nearest = nearestWord(
    text,
    known.map((one) => attribute(one, "id") ?? ""),
  );
  return `there is no ${what} ${text}${nearest === null ? "" : `; did you mean ${nearest}?`}`;
}
