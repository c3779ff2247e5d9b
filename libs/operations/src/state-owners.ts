/**
 * Finds the parts of a configuration that are state and not definitions: agents and operators write
 * them while the cluster runs, so a saved copy of them is out of date.
 * Source: docs/reference/apply.md.
 */
import { type Draft, type DraftElement, plainSets } from "./draft.ts";
import { allResources } from "./resources.ts";

export type Owner = "agent" | "operator";
type Place = "constraint" | "node" | "property" | "meta";

interface Row {
  readonly owner: Owner;
  readonly place: Place;
  /** Matches a constraint's id or a pair's name. A group captures the id of the resource. */
  readonly name: RegExp;
  /** The types of the agents that write it, if the name has no id. */
  readonly agents?: RegExp;
}

const TABLE: readonly Row[] = [
  { owner: "agent", place: "constraint", name: /^drbd-fence-by-handler-/ },
  // Promotion scores, which pgsqlms keeps across reboots
  { owner: "agent", place: "node", name: /^master-(.+?)(?::\d+)?$/ },
  // pgsql
  { owner: "agent", place: "node", name: /^(.+)-data-status$/ },
  // mysql, mariadb, redis
  { owner: "agent", place: "property", name: /^(.+)_REPL_INFO$/ },
  // Our database agents
  { owner: "agent", place: "property", name: /^(.+)_SYNC_STATE$/ },
  // rabbitmq-cluster
  { owner: "agent", place: "node", name: /^rmq-node-attr-last-known-(.+)$/ },
  { owner: "agent", place: "node", name: /^db2hadr_/, agents: /^db2$/ },
  { owner: "agent", place: "node", name: /^(?:hana|lpa)_/, agents: /^SAPHana/ },
  { owner: "agent", place: "property", name: /^hana_(?!.*_filter$)/, agents: /^SAPHana/ },
  { owner: "operator", place: "constraint", name: /^cli-/ },
  { owner: "operator", place: "node", name: /^(?:standby|maintenance)$/ },
  { owner: "operator", place: "property", name: /^(?:maintenance-mode|stop-all-resources)$/ },
  { owner: "operator", place: "meta", name: /^(?:target-role|is-managed|maintenance)$/ },
];

/** A section, node or resource that can contain state. */
export interface Container {
  readonly place: Place;
  readonly element: DraftElement;
  /** The name of its sets of pairs, or null if it contains constraints. */
  readonly set: string | null;
}

export interface StateItem {
  readonly owner: Owner;
  /** A constraint or a pair. */
  readonly element: DraftElement;
  readonly name: string;
  /** The key of its container. */
  readonly within: string;
  /** Such as `standby of node ash`. The same item has the same title in every configuration. */
  readonly title: string;
  /** The resources that it describes. Empty for the state of a node or of the cluster. */
  readonly resources: readonly string[];
}

/** The sections that contain state directly, by their keys. */
export const SECTIONS: ReadonlyMap<string, { readonly name: string } & Omit<Container, "element">> =
  new Map([
    ["the constraints", { name: "constraints", place: "constraint", set: null }],
    ["the cluster", { name: "crm_config", place: "property", set: "cluster_property_set" }],
    ["the defaults", { name: "rsc_defaults", place: "meta", set: "meta_attributes" }],
  ]);

export function containersOf(draft: Draft): ReadonlyMap<string, Container> {
  const found = new Map<string, Container>();
  for (const [key, { name, ...kind }] of SECTIONS)
    for (const element of draft.configuration.named(name)) found.set(key, { ...kind, element });
  for (const element of draft.items("nodes"))
    found.set(`node ${element.get("uname")}`, {
      place: "node",
      element,
      set: "instance_attributes",
    });
  for (const element of allResources(draft))
    found.set(element.id, { place: "meta", element, set: "meta_attributes" });
  return found;
}

/**
 * Returns the state in document order. A pair under a rule is a definition. An attribute counts as
 * an agent's only if its resource is among `known`.
 */
export function stateOf(
  draft: Draft,
  known: readonly DraftElement[] = allResources(draft),
): readonly StateItem[] {
  const ids = new Set(known.map(({ id }) => id));
  const writersOf = ({ name: pattern, agents }: Row, name: string): readonly string[] =>
    agents === undefined
      ? pattern
          .exec(name)!
          .slice(1)
          .filter((id) => ids.has(id))
      : known.filter((one) => agents.test(one.get("type") ?? "")).map(({ id }) => id);
  return [...containersOf(draft)].flatMap(([within, container]) =>
    entriesOf(container).flatMap((element): StateItem[] => {
      const name = element.get("name") ?? element.id;
      const row = TABLE.find((one) => one.place === container.place && one.name.test(name));
      if (row === undefined) return [];
      const item = { owner: row.owner, element, name, within, title: `${name} of ${within}` };
      if (container.set === null)
        return [{ ...item, title: `constraint ${name}`, resources: [element.get("rsc") ?? ""] }];
      if (row.owner === "operator")
        return [{ ...item, resources: ids.has(within) ? [within] : [] }];
      const resources = writersOf(row, name);
      return resources.length === 0 ? [] : [{ ...item, resources }];
    }),
  );
}

function entriesOf({ element, set }: Container): readonly DraftElement[] {
  if (set === null) return element.named("rsc_location");
  return plainSets(element, set).flatMap((one) => one.named("nvpair"));
}
