/**
 * The typed model of order constraints, for all that explains, checks or edits a configuration. It
 * reads them as the scheduler does. The scheduler, the interlock and the replica keep their own
 * readers, and libs/policy-engine/src/planning/order-readers.test.ts compares them all.
 */
import { referenceResolver } from "../references.ts";
import type { XmlElement } from "../types.ts";
import { parseBoolean, parseScore, parseWord } from "../values.ts";
import { children } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";
import { type ConstraintRole, constraintsNamed, membersOf } from "./constraint-parts.ts";

export type OrderKind = "Mandatory" | "Optional" | "Serialize";

export interface OrderSide {
  /** The ids of resources, tags or templates. */
  readonly names: readonly string[];
  readonly task: string;
}

/** Each of `first` does its task before each of `next`. A constraint with sets has several. */
export interface Order {
  readonly constraint: XmlElement;
  readonly kind: OrderKind;
  /** True if the opposite tasks run in the opposite order. */
  readonly isSymmetrical: boolean;
  /** True if one of `first`, or one instance of a clone, is enough (`require-all=false`). */
  readonly isAnyOf: boolean;
  readonly first: OrderSide;
  readonly next: OrderSide;
}

export interface DependencySide {
  readonly names: readonly string[];
  readonly role: ConstraintRole;
}

/** The dependency that a mandatory order of starts or of stops creates. */
export interface Dependency {
  readonly order: Order;
  readonly providers: DependencySide;
  readonly users: DependencySide;
  /** True if the users gain their role only after the providers have theirs. */
  readonly ordersStarts: boolean;
  /** True if the users lose their role before the providers lose theirs. */
  readonly ordersStops: boolean;
}

type Rule = Pick<Order, "constraint" | "kind" | "isSymmetrical">;

const RAISED: Readonly<Record<string, ConstraintRole>> = { start: "started", promote: "promoted" };
const LOWERED: Readonly<Record<string, ConstraintRole>> = { stop: "started", demote: "promoted" };

/** Returns the orders of a `configuration` section. Lifetimes are not evaluated. */
export const ordersOf: (configuration: XmlElement) => readonly Order[] = memoized(
  (configuration) => {
    const resolve = referenceResolver(configuration);
    return constraintsNamed(configuration, "rsc_order").flatMap((one) => ordersIn(one, resolve));
  },
);

/** Returns the orders of one constraint, which may be of any type. */
export function ordersIn(
  constraint: XmlElement,
  resolve: (set: XmlElement) => XmlElement | null = (set) => set,
): readonly Order[] {
  if (constraint.name !== "rsc_order") return [];
  const rule = ruleOf(constraint, { constraint, kind: orderKind(constraint), isSymmetrical: true });
  const sets = children(constraint, "resource_set").flatMap((set) => resolve(set) ?? []);
  if (sets.length > 0)
    return sets.flatMap((set, at) => [
      ...(at === 0 ? [] : [orderBetween(sets[at - 1]!, set, rule)]),
      ...ordersWithin(set, rule),
    ]);
  const { first = "", then = "", "first-action": task = "start" } = constraint.attributes;
  return [
    {
      ...rule,
      isAnyOf: flag(constraint, "require-all") === false,
      first: { names: [first], task },
      next: { names: [then], task: constraint.attributes["then-action"] ?? task },
    },
  ];
}

export function orderKind({ attributes: { kind, score } }: XmlElement): OrderKind {
  if (kind !== undefined) return parseWord(kind, ["Optional", "Serialize"]) ?? "Mandatory";
  return score !== undefined && parseScore(score) === 0 ? "Optional" : "Mandatory";
}

/** Leaves out an order that is not mandatory, or that puts a start beside a stop. */
export function dependenciesOf(orders: readonly Order[]): readonly Dependency[] {
  return orders.flatMap((order) => {
    const { kind, isSymmetrical, first, next } = order;
    const isAboutStarts = first.task in RAISED;
    const [used, user, roles] = isAboutStarts ? [first, next, RAISED] : [next, first, LOWERED];
    const [role, userRole] = [roles[used.task], roles[user.task]];
    if (kind !== "Mandatory" || role === undefined || userRole === undefined) return [];
    return {
      order,
      providers: { names: used.names, role },
      users: { names: user.names, role: userRole },
      ordersStarts: isAboutStarts || isSymmetrical,
      ordersStops: !isAboutStarts || isSymmetrical,
    };
  });
}

/** The score of a set has no effect on an order. */
function ruleOf(element: XmlElement, outer: Rule): Rule {
  const kind = element.attributes["kind"] === undefined ? outer.kind : orderKind(element);
  const isSymmetrical = flag(element, "symmetrical") ?? outer.isSymmetrical;
  return { ...outer, kind, isSymmetrical: isSymmetrical && kind !== "Serialize" };
}

function ordersWithin(set: XmlElement, outer: Rule): readonly Order[] {
  const rule = ruleOf(set, outer);
  if (flag(set, "sequential") === false && rule.kind !== "Serialize") return [];
  const sides = membersOf(set).map((name) => ({ names: [name], task: taskOf(set) }));
  return sides.slice(1).map((next, at) => ({ ...rule, isAnyOf: false, first: sides[at]!, next }));
}

function orderBetween(first: XmlElement, next: XmlElement, rule: Rule): Order {
  const isAnyOf = flag(first, "require-all") === false && taskOf(first) in RAISED;
  // The order within a chain implies the other pairs, whose number would be quadratic
  const isChain = (set: XmlElement): boolean => {
    const own = ruleOf(set, rule);
    const isAlike = own.kind === rule.kind && own.isSymmetrical === rule.isSymmetrical;
    return !isAnyOf && (flag(set, "sequential") ?? isAlike);
  };
  return {
    ...rule,
    isAnyOf,
    first: { names: membersOf(first).slice(isChain(first) ? -1 : 0), task: taskOf(first) },
    next: { names: membersOf(next).slice(0, isChain(next) ? 1 : undefined), task: taskOf(next) },
  };
}

function taskOf({ attributes }: XmlElement): string {
  return attributes["action"] ?? "start";
}

function flag({ attributes }: XmlElement, name: string): boolean | null {
  return parseBoolean(attributes[name] ?? null);
}
