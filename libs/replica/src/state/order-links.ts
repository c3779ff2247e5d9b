/** Reduces the groups and order constraints that concern stops to links between primitives. */
import {
  type Cib,
  type XmlElement,
  child,
  children,
  configurationOf,
  effectiveMeta,
  parseBoolean,
  parseScore,
  parseWord,
  readTags,
  referenceResolver,
} from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { configuredId, resourceIndex } from "./resource-index.ts";

export interface LinkEnd {
  readonly ids: readonly ResourceId[];
  readonly role: "started" | "promoted";
}

/** The users give up their role before the providers give up theirs. */
export interface OrderLink {
  /**
   * - `group`, `mandatory`: the users cannot run without the providers.
   * - `any`: the users need one of the providers.
   * - `optional`: applies only if both sides stop.
   * - `stops`: likewise, but a user that cannot stop holds the providers.
   * - `handover`: the users give up their role before the providers take theirs.
   */
  readonly kind: "group" | "mandatory" | "any" | "optional" | "stops" | "handover";
  readonly providers: LinkEnd;
  readonly users: LinkEnd;
}

type Attributes = XmlElement["attributes"];
type Expand = (name: string | undefined) => readonly ResourceId[];

interface Step {
  readonly ids: readonly ResourceId[];
  readonly action: string;
}

export function orderLinks(cib: Cib): readonly OrderLink[] {
  const { elementOf, primitivesOf } = resourceIndex({ cib, index: null });
  const elements = [...elementOf];
  const aliases = new Map(readTags(cib.root));
  for (const [id, { attributes }] of elements) {
    const { template } = attributes;
    if (template !== undefined) aliases.set(template, (aliases.get(template) ?? []).concat(id));
  }
  const expand: Expand = (name = "") =>
    (aliases.get(name) ?? [name]).flatMap((id) => primitivesOf.get(configuredId(id)) ?? []);
  const ofGroups = elements
    .filter(([id, { name }]) => name === "group" && !isFalse(effectiveMeta(cib, id, "ordered")))
    .flatMap(([id]) => neighbours(expand(id)))
    .map(([provider, user]): OrderLink => ({
      kind: "group",
      providers: { ids: [provider], role: "started" },
      users: { ids: [user], role: "started" },
    }));
  const configuration = configurationOf(cib.root);
  const resolve = referenceResolver(configuration);
  const orders = children(child(configuration, "constraints") ?? configuration, "rsc_order");
  const ofOrders = orders.flatMap((order) => {
    const sets = children(order, "resource_set").flatMap((set) => resolve(set) ?? []);
    return sets.length === 0 ? linksOfPair(order, expand) : linksOfSets(order, sets, expand);
  });
  return [...ofGroups, ...ofOrders];
}

function linksOfPair({ attributes }: XmlElement, expand: Expand): readonly OrderLink[] {
  const action = attributes["first-action"] ?? "start";
  const next = { ids: expand(attributes["then"]), action: attributes["then-action"] ?? action };
  return linksOf([{ ids: expand(attributes["first"]), action }, next], attributes);
}

function linksOfSets(
  order: XmlElement,
  sets: readonly XmlElement[],
  expand: Expand,
): readonly OrderLink[] {
  const stepOf = (set: XmlElement, members = set.children): Step => ({
    ids: members.flatMap(({ attributes }) => expand(attributes["id"])),
    action: set.attributes["action"] ?? "start",
  });
  const within = sets
    .filter(({ attributes }) => !isFalse(attributes["sequential"]))
    .flatMap((set) =>
      neighbours(set.children.map((member) => stepOf(set, [member]))).flatMap((steps) =>
        linksOf(steps, { ...order.attributes, ...set.attributes }),
      ),
    );
  const between = neighbours(sets).flatMap(([first, next]) => {
    const need = isFalse(first.attributes["require-all"]) ? "any" : "mandatory";
    return linksOf([stepOf(first), stepOf(next)], order.attributes, need);
  });
  return [...within, ...between];
}

function linksOf(
  [first, next]: readonly [Step, Step],
  { kind, score = "INFINITY", symmetrical }: Attributes,
  need: "any" | "mandatory" = "mandatory",
): readonly OrderLink[] {
  const isMandatory =
    kind === undefined ? parseScore(score) !== 0 : parseWord(kind, ["Mandatory"]) !== null;
  const isOneWay = isFalse(symmetrical);
  const forward = { providers: endOf(first), users: endOf(next) };
  const backward = { providers: endOf(next), users: endOf(first) };
  if (!lowers(first))
    return isOneWay || lowers(next) ? [] : [{ kind: isMandatory ? need : "optional", ...forward }];
  if (!lowers(next))
    return (isOneWay ? [backward] : [backward, forward]).map((ends) => ({
      kind: "handover",
      ...ends,
    }));
  if (!isMandatory) return [{ kind: "optional", ...backward }];
  return [{ kind: isOneWay ? "stops" : "mandatory", ...backward }];
}

function lowers({ action }: Step): boolean {
  return action === "stop" || action === "demote";
}

function endOf({ ids, action }: Step): LinkEnd {
  return { ids, role: action === "promote" || action === "demote" ? "promoted" : "started" };
}

function neighbours<T>(items: readonly T[]): readonly (readonly [T, T])[] {
  return items.slice(1).map((item, at) => [items[at]!, item]);
}

function isFalse(text: string | null | undefined): boolean {
  return parseBoolean(text ?? null) === false;
}
