/** Adds and changes constraints. `delete-elements.ts` removes them. */
import { parseXml } from "@quorate/cib";
import { completeIds } from "./complete-ids.ts";
import { type Draft, type DraftElement, draftOf, elementOf } from "./draft.ts";
import type { AddConstraintIntent, UpdateConstraintIntent } from "./intent.ts";
import { oneWithId, refuse } from "./refusal.ts";
import { configuredName } from "./node-attributes.ts";
import { RESOURCE_ATTRIBUTES } from "./references.ts";
import { CLONES, RESOURCES } from "./resources.ts";

type Attributes = Readonly<Record<string, string | undefined>>;

export function addConstraint(draft: Draft, intent: AddConstraintIntent): void {
  const { type, rules = [], style } = intent;
  const { id: givenId, ...given } = Object.fromEntries(intent.attributes);
  if (given["node"] !== undefined) given["node"] = configuredName(draft, given["node"]);
  const constraints = draft.section("constraints");
  const attributes = { ...given, ...missingDefaults(intent, given) };
  const wanted = generatedId(intent, attributes);
  let id: string;
  if (style !== "pcs") id = draft.newId(givenId ?? wanted.replaceAll(/[^\p{L}\p{N}_.-]/gu, ""));
  else if (given["node"] === undefined) id = draft.idFor(wanted, givenId);
  else {
    const own = givenId ?? wanted.replaceAll(/[^\w.-]/g, "");
    const nodeOf = (old: DraftElement): string => configuredName(draft, old.get("node") ?? "");
    const isReplaced = (old: DraftElement): boolean =>
      old.id === own ||
      (["rsc", "rsc-pattern"].every((key) => old.get(key) === given[key]) &&
        nodeOf(old) === given["node"]);
    for (const old of constraints.named("rsc_location").filter(isReplaced)) old.remove();
    id = draft.newId(own);
  }
  const constraint = constraints.add(`rsc_${type}`, { id, ...attributes });
  if (style !== "pcs") redirectToClones(draft, constraint);
  const { score } = attributes;
  if (score !== undefined && style !== "pcs") constraint.write("score", spelledOut(score));
  if (rules.length === 0) return;
  for (const xml of rules) {
    const rule = parseXml(xml);
    if (!rule.ok || rule.value.name !== "rule") refuse("usage", "expected a <rule> element");
    constraint.adopt(draftOf(rule.value));
  }
  const taken = new Set(draft.configuration.all().map((one) => one.id));
  constraint.replaceBy([draftOf(completeIds(elementOf(constraint), taken))]);
}

export function updateConstraint(draft: Draft, { id, settings }: UpdateConstraintIntent): void {
  const constraint = constraintOf(draft, id);
  if (settings.has("id"))
    refuse("usage", `to change the id, run: quorate configure rename ${id} NEW`);
  const others = new Map(settings);
  others.delete("score");
  constraint.update(others);
  const score = settings.get("score");
  if (score === undefined) return;
  const [owner = constraint, second] = constraint.named("rule");
  if (second !== undefined || owner.get("id-ref") !== undefined)
    refuse(
      "usage",
      `${id} has several rules or a shared one; use \`quorate configure load update\``,
    );
  owner.update(new Map([["score", score && spelledOut(score)]]));
}

export function constraintOf(draft: Draft, id: string): DraftElement {
  const all = draft.items("constraints");
  return oneWithId(all, id, { what: "constraint", advice: "see `quorate constraint list`" });
}

/** An order or colocation that names a resource inside a clone would bind one instance at most. */
function redirectToClones(draft: Draft, constraint: DraftElement): void {
  const clones = draft.items("resources").filter(({ name }) => CLONES.includes(name));
  const ends = RESOURCE_ATTRIBUTES.flatMap((name) => {
    const id = constraint.get(name);
    if (id === undefined) return [];
    const around = clones.find((clone) => clone.all(...RESOURCES).some((one) => one.id === id));
    return { name, id: around?.id ?? id };
  });
  if (new Set(ends.map(({ id }) => id)).size === 2)
    for (const { name, id } of ends) constraint.write(name, id);
}

function missingDefaults({ type, style }: AddConstraintIntent, given: Attributes): Attributes {
  const hasScore = type === "colocation" || given["node"] !== undefined;
  if (hasScore) return { score: given["score"] ?? "INFINITY" };
  if (type !== "order" || style === "pcs") return {};
  return {
    kind: given["kind"] ?? (given["score"] === undefined ? "Mandatory" : undefined),
    // In the CIB, a missing `then-action` would repeat the first action
    "then-action": given["then-action"] ?? (given["first-action"] && "start"),
  };
}

/** Follows the naming pattern of pcs. */
function generatedId({ type, style }: AddConstraintIntent, attributes: Attributes): string {
  const { rsc = attributes["rsc-pattern"], node, first, then, kind, score, ticket } = attributes;
  const parts = {
    location: [rsc, node, score],
    order: [first, then, (style === "pcs" ? kind : kind?.toLowerCase()) ?? score ?? "mandatory"],
    colocation: [rsc, attributes["with-rsc"], score],
    ticket: [ticket, rsc, attributes["rsc-role"]],
  }[type];
  return [type, ...parts].filter((part) => part !== undefined).join("-");
}

function spelledOut(score: string): string {
  return score.trim().replace(/^(?:\+|(-))?inf(?:inity)?$/i, "$1INFINITY");
}
