/**
 * The uses that a recent change has removed. They apply to stops and demotions only. The
 * scheduler's input has them as cluster properties that the scheduler ignores, and that are never
 * stored in the CIB. Source: docs/internals/deleted-resources.md.
 */
import {
  type XmlElement,
  child,
  makeElement,
  memoized,
  withChildren,
  withSection,
} from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { type Use, usesOf } from "./uses.ts";

export interface FormerUse extends Use {
  readonly provider: ResourceId;
  /** False if the users only stop first when they stop anyway. Rule 2 ignores such a use. */
  readonly isBinding: boolean;
}

const SET_ID = "quorate-former-orders";

export function withFormerUses(configuration: XmlElement, uses: readonly FormerUse[]): XmlElement {
  const pairs = uses.map(({ provider, role, users, userRole, alternatives, isBinding }, at) => {
    const kind = isBinding ? "binding" : "optional";
    const value = [provider, role, users.join(), userRole, kind, ...alternatives].join(" ");
    return makeElement("nvpair", { id: `${SET_ID}-${at}`, name: `${SET_ID}-${at}`, value });
  });
  const properties = child(configuration, "crm_config") ?? makeElement("crm_config", {});
  const set = makeElement("cluster_property_set", { id: SET_ID }, pairs);
  return withSection(configuration, withChildren(properties, [...properties.children, set]));
}

/** Returns the former uses by provider. */
export const formerUses: (
  configuration: XmlElement,
) => ReadonlyMap<ResourceId, readonly FormerUse[]> = memoized((configuration) => {
  const sets = child(configuration, "crm_config")?.children ?? [];
  const set = sets.findLast(({ attributes }) => attributes["id"] === SET_ID);
  const uses = new Map<ResourceId, readonly FormerUse[]>();
  for (const { attributes } of set?.children ?? []) {
    const use = parseUse(attributes["value"] ?? "");
    uses.set(use.provider, [...(uses.get(use.provider) ?? []), use]);
  }
  return uses;
});

/** Returns the uses that rule 2 protects. A former use overrules a current one that reverses it. */
export function protectedUsesOf(configuration: XmlElement, primitive: ResourceId): readonly Use[] {
  const current = usesOf(configuration, primitive);
  if (formerUses(configuration).size === 0) return current;
  const providers = formerProviders(configuration).get(primitive) ?? new Set();
  const reverses = (user: ResourceId): boolean => {
    // A user that had the same provider is no part of the reversal
    const shared = formerProviders(configuration).get(user);
    const others = [...providers].filter((id) => shared?.has(id) !== true);
    const reached = others.length === 0 ? null : withUsers(configuration, user);
    return others.some((id) => reached!.has(id));
  };
  return [
    ...current.map((use) => ({ ...use, users: use.users.filter((id) => !reverses(id)) })),
    ...bindingUsesOf(configuration, primitive),
  ];
}

function parseUse(text: string): FormerUse {
  const [provider = "", role, users = "", userRole, kind, ...alternatives] = text.split(" ");
  return {
    provider,
    role: role === "promoted" ? role : "started",
    users: users.split(","),
    userRole: userRole === "promoted" ? userRole : "started",
    isBinding: kind === "binding",
    alternatives,
  };
}

/** Returns the primitive with all that use it, directly or not. */
function withUsers(configuration: XmlElement, primitive: ResourceId): ReadonlySet<ResourceId> {
  const reached = new Set([primitive]);
  // The loop also visits the ids that it adds
  for (const id of reached)
    for (const { users } of [...usesOf(configuration, id), ...bindingUsesOf(configuration, id)])
      for (const user of users) reached.add(user);
  return reached;
}

function bindingUsesOf(configuration: XmlElement, provider: ResourceId): readonly FormerUse[] {
  return (formerUses(configuration).get(provider) ?? []).filter(({ isBinding }) => isBinding);
}

const formerProviders = memoized((configuration): ReadonlyMap<ResourceId, Set<ResourceId>> => {
  const byUser = new Map<ResourceId, Set<ResourceId>>();
  for (const provider of formerUses(configuration).keys())
    for (const user of bindingUsesOf(configuration, provider).flatMap(({ users }) => users))
      byUser.set(user, (byUser.get(user) ?? new Set<ResourceId>()).add(provider));
  return byUser;
});
