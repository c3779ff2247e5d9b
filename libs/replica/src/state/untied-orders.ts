/** Finds the orders between active primitives that a change of the configuration has removed. */
import { type Cib, type XmlElement, configurationOf } from "@quorate/cib";
import { MANUAL_WORK_LEVEL, type ResourceId } from "@quorate/core";
import type { HolderLedger } from "./holder-ledger.ts";
import { maintenanceSettings } from "./maintenance-settings.ts";
import { keepsAllOrders } from "./order-changes.ts";
import { type LinkEnd, type OrderLink, orderLinks } from "./order-links.ts";
import { type ResourceIndex, resourceIndex } from "./resource-index.ts";

type Role = LinkEnd["role"];

/** The users gave up `userRole` before the provider gave up `role`. */
export interface UntiedOrder {
  readonly provider: ResourceId;
  readonly role: Role;
  readonly users: readonly ResourceId[];
  readonly userRole: Role;
  /** False if the order applies only when both sides stop. */
  readonly isBinding: boolean;
  /** With `require-all=false`: the primitives of which one other copy was enough. */
  readonly alternatives: readonly ResourceId[];
}

/** The replica after the change. */
export interface ChangedState {
  readonly cib: Cib;
  readonly featureLevel: number;
  readonly ledger: HolderLedger;
  readonly notes: {
    readonly rechecks: Record<"primitives" | "nodes", ReadonlyMap<string, number>>;
  };
  index: ResourceIndex | null;
}

type LinksById = ReadonlyMap<ResourceId, readonly OrderLink[]>;

interface Links {
  readonly byKey: ReadonlyMap<string, OrderLink>;
  readonly byProvider: LinksById;
  readonly byUser: LinksById;
}

const ROLES = ["started", "promoted"] as const;
/** By configuration section. */
const LINKS = new WeakMap<XmlElement, Links>();

/** Leaves out deleted primitives, whose orders deletions.ts remembers. */
export function untiedOrders(before: Cib, replica: ChangedState): readonly UntiedOrder[] {
  const { cib, ledger } = replica;
  if (ledger.holders.size === 0) return [];
  if (keepsAllOrders(configurationOf(before.root), configurationOf(cib.root))) return [];
  const [old, now] = [linksIn(before), linksIn(cib)];
  const lost = [...old.byKey].filter(([key]) => !now.byKey.has(key));
  const providers = new Set(lost.flatMap(([, link]) => link.providers.ids));
  // The loop also visits the ids that it adds
  for (const id of providers)
    for (const link of old.byUser.get(id) ?? [])
      for (const further of link.providers.ids) providers.add(further);
  const { elementOf } = resourceIndex(replica);
  const isActive = (id: ResourceId): boolean =>
    ledger.holders.has(id) && elementOf.get(id)?.name === "primitive";
  // A user in maintenance may have been started by hand, which only a later probe shows
  const unwatched = [maintenanceSettings(configurationOf(before.root)), replica.notes.rechecks];
  const isUnwatched = (id: ResourceId): boolean =>
    unwatched.some(({ primitives, nodes }) => primitives.has(id) || nodes.size > 0);
  const mayRun = (id: ResourceId): boolean =>
    isActive(id) || (isUnwatched(id) && elementOf.get(id)?.name === "primitive");
  const { topOf } = resourceIndex({ cib: before, index: null });
  // A group serves while its last member does
  const alternativesOf = (id: ResourceId, { kind, providers: { ids } }: OrderLink): ResourceId[] =>
    (kind === "any" ? ids : []).filter(
      (one, at) => ![topOf.get(id), topOf.get(ids[at + 1] ?? "")].includes(topOf.get(one)),
    );

  const ordersOf = (provider: ResourceId, role: Role): readonly UntiedOrder[] => {
    const kept = dependents(now, { provider, role }, isActive);
    const needs = dependents(old, { provider, role }, () => true);
    const weak = (old.byProvider.get(provider) ?? [])
      .filter((link) => !isNeed(link) && link.providers.role === role)
      .filter((link) => !now.byKey.has(keyOf(link)));
    const orders = [
      ...ROLES.map((userRole) => ({
        users: [...needs[userRole]],
        userRole,
        isBinding: true,
        alternatives: [],
      })),
      ...weak.map((link) => ({
        users: link.users.ids,
        userRole: link.users.role,
        isBinding: link.kind === "any",
        alternatives: alternativesOf(provider, link),
      })),
    ].flatMap((one) => {
      const users = one.users.filter((id) => id !== provider && mayRun(id));
      return users.length === 0 ? [] : { provider, role, ...one, users };
    });
    // A chain is weaker than a direct order: its middle need not stop with an instance of a clone
    const [wereDirect, areDirect] = [old, now].map((links) =>
      dependents(links, { provider, role }, (id) => id === provider),
    );
    const isUntied = (id: ResourceId, userRole: Role): boolean =>
      !kept[userRole].has(id) ||
      (replica.featureLevel >= MANUAL_WORK_LEVEL &&
        wereDirect![userRole].has(id) &&
        !areDirect![userRole].has(id));
    // The users that remain are listed too, so that the interlock can tell them from new ones
    return orders.filter(({ users, userRole }) => users.some((id) => isUntied(id, userRole)));
  };
  return [...providers]
    .filter(isActive)
    .flatMap((provider) => ROLES.flatMap((role) => ordersOf(provider, role)));
}

/**
 * Returns the primitives that must leave each role before the provider leaves its role. Outside a
 * group, a chain continues only through the primitives that `relays` accepts.
 */
function dependents(
  { byProvider }: Links,
  { provider, role }: Pick<UntiedOrder, "provider" | "role">,
  relays: (id: ResourceId) => boolean,
): Readonly<Record<Role, ReadonlySet<ResourceId>>> {
  const found = { started: new Set<ResourceId>(), promoted: new Set<ResourceId>() };
  const queue = [{ id: provider, role }];
  // The loop also visits the entries that it adds
  for (const one of queue)
    for (const link of byProvider.get(one.id) ?? []) {
      const isGroup = link.kind === "group";
      // A primary that must stop is demoted too, but the provider's demotion has its own orders
      const isEnded =
        link.providers.role === one.role || (one.role === "started" && one.id !== provider);
      if (!isGroup && !(isNeed(link) && isEnded && relays(one.id))) continue;
      const userRole = isGroup ? one.role : link.users.role;
      for (const id of link.users.ids) {
        if (!found[userRole].has(id)) queue.push({ id, role: userRole });
        found[userRole].add(id);
      }
    }
  return found;
}

function linksIn(cib: Cib): Links {
  const configuration = configurationOf(cib.root);
  const known = LINKS.get(configuration);
  if (known !== undefined) return known;
  const all = orderLinks(cib).filter(({ kind }) => kind !== "handover");
  const links = {
    byKey: new Map(all.map((link) => [keyOf(link), link])),
    byProvider: byEnd(all, "providers"),
    byUser: byEnd(all, "users"),
  };
  LINKS.set(configuration, links);
  return links;
}

function byEnd(links: readonly OrderLink[], end: "providers" | "users"): LinksById {
  const byId = new Map<ResourceId, OrderLink[]>();
  for (const link of links)
    for (const id of link[end].ids) {
      if (!byId.has(id)) byId.set(id, []);
      byId.get(id)!.push(link);
    }
  return byId;
}

function isNeed({ kind }: OrderLink): boolean {
  return kind === "group" || kind === "mandatory";
}

function keyOf({ kind, providers, users }: OrderLink): string {
  return `${kind} ${providers.role} ${providers.ids.join()} ${users.role} ${users.ids.join()}`;
}
