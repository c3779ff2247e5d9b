/**
 * Finds the parts of a configuration that are state and not definitions: agents and operators write
 * them while the cluster runs, so a saved copy of them is out of date.
 * Source: docs/reference/apply.md.
 */
import { isAgentPair, isTrue } from "@quorate/cib";
import { type Draft, type DraftElement, plainPairs, plainSets } from "./draft.ts";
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
  /** True if it describes no resource. */
  readonly isOfNode?: true;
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
  { owner: "agent", place: "node", name: /^#health/, isOfNode: true },
  { owner: "operator", place: "constraint", name: /^cli-/ },
  { owner: "operator", place: "node", name: /^(?:standby|maintenance)$/ },
  { owner: "operator", place: "property", name: /^(?:maintenance-mode|stop-all-resources)$/ },
  { owner: "operator", place: "meta", name: /^(?:target-role|is-managed|maintenance)$/ },
];

const GUEST_SIZES = ["cpu", "host_memory", "hv_memory"];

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
  /**
   * True if it is state only because an agent has written it. A text that names it overrides it.
   */
  readonly isRecorded?: true;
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
  const listed = (within: string, container: Container, element: DraftElement): StateItem[] => {
    const name = element.get("name") ?? element.id;
    const row = TABLE.find((one) => one.place === container.place && one.name.test(name));
    if (row === undefined) return [];
    const item = { owner: row.owner, element, name, within, title: `${name} of ${within}` };
    if (container.set === null)
      return [{ ...item, title: `constraint ${name}`, resources: [element.get("rsc") ?? ""] }];
    if (row.owner === "operator" || row.isOfNode)
      return [{ ...item, resources: ids.has(within) ? [within] : [] }];
    const resources = writersOf(row, name);
    return resources.length === 0 ? [] : [{ ...item, resources }];
  };
  return [...containersOf(draft)].flatMap(([within, container]) => {
    const items = entriesOf(container).flatMap((element) => listed(within, container, element));
    const recorded = recordedIn(container)
      .filter((pair) => !items.some(({ element }) => element === pair))
      .map((element): StateItem => {
        const name = element.get("name") ?? "";
        const title = `${name} in ${element.parent!.name} of ${within}`;
        return { owner: "agent", element, name, within, title, resources: [], isRecorded: true };
      });
    return [...items, ...recorded];
  });
}

/** Before 0.8.0, nothing recorded that `VirtualDomain` had written a guest's size. */
function recordedIn({ element }: Container): readonly DraftElement[] {
  const isGuest = element.get("type") === "VirtualDomain";
  const isAutomatic = (size: string): boolean =>
    plainPairs(element, "instance_attributes", [`autoset_utilization_${size}`]).every((one) =>
      isTrue(one.get("value") ?? null),
    );
  return element.children
    .flatMap((set) => (set.children.some(({ name }) => name === "rule") ? [] : set.children))
    .filter((pair) => {
      if (pair.name !== "nvpair") return false;
      const name = pair.get("name") ?? "";
      const isSize = isGuest && pair.parent!.name === "utilization" && GUEST_SIZES.includes(name);
      return (isSize && isAutomatic(name)) || isAgentPair({ id: pair.id, name });
    });
}

function entriesOf({ element, set }: Container): readonly DraftElement[] {
  if (set === null) return element.named("rsc_location");
  return plainSets(element, set).flatMap((one) => one.named("nvpair"));
}
