/** Tells the location constraints that state a request from those that react to a measurement. */
import {
  type XmlElement,
  child,
  children,
  configurationOf,
  descendants,
  memoized,
} from "@quorate/cib";
import type { Cluster } from "@quorate/scheduler";

/** A rule on these attributes is only another way to name nodes. */
const IDENTITIES: ReadonlySet<string> = new Set(["#uname", "#id", "#kind"]);
/** Agents publish a role or a location in these, so they differ between healthy nodes. */
const OF_ROLES = /^(?:master-|hana_|runs_ers_|opa-|readable$|#is_dc$)/;
const OF_PGSQL = /^(.+)-status$/;

export function locationNamed({ root }: Cluster, id: string): XmlElement | undefined {
  return indexOf(configurationOf(root)).byId.get(id);
}

export function locationsFor({ root }: Cluster, resource: string): readonly XmlElement[] {
  return indexOf(configurationOf(root)).byResource.get(resource) ?? [];
}

/** True if the constraint only names nodes, or selects configured ones at set times. */
export function isPlain(cluster: Cluster, element: XmlElement): boolean {
  const { attributes, children: parts } = cluster.ids.resolve(element) ?? element;
  const name = attributes["attribute"] ?? attributes["score-attribute"];
  if (name !== undefined) return IDENTITIES.has(name);
  const isTimed =
    attributes["boolean-op"] !== "or" && parts.some((one) => one.name === "date_expression");
  return isTimed
    ? measuredAttributes(cluster, element).length === 0
    : parts.every((one) => isPlain(cluster, one));
}

/** True for a constraint that applies at set times. The lifetime of a move is no schedule. */
export function isSchedule(cluster: Cluster, constraint: XmlElement): boolean {
  const isTimed = (element: XmlElement): boolean => {
    const { name, children: parts } = cluster.ids.resolve(element) ?? element;
    return name === "date_expression" || parts.some(isTimed);
  };
  return !(constraint.attributes["id"] ?? "").startsWith("cli-") && isTimed(constraint);
}

/** Returns the node attributes that a constraint reads, except configured ones such as a site. */
export function measuredAttributes(cluster: Cluster, element: XmlElement): readonly string[] {
  const fixed = fixedAttributes(cluster.root);
  const { attributes, children: parts } = cluster.ids.resolve(element) ?? element;
  const name = attributes["attribute"] ?? attributes["score-attribute"];
  const below = parts.flatMap((one) => measuredAttributes(cluster, one));
  return [...new Set(name === undefined || fixed.has(name) ? below : [name, ...below])];
}

export function isRoleAttribute({ byId }: Cluster, name: string): boolean {
  const [, id] = OF_PGSQL.exec(name) ?? [];
  return OF_ROLES.test(name) || byId.get(`${id}:0`)?.agent.type === "pgsql";
}

/** An agent's transient attribute may override a configured default. */
const fixedAttributes = memoized((root): ReadonlySet<string> => {
  const namesIn = (holders: readonly XmlElement[]): readonly string[] =>
    holders
      .flatMap((one) => [...descendants(one)])
      .flatMap(({ attributes }) => attributes["name"] ?? []);
  const states = child(root, "status")?.children ?? [];
  const transient = new Set(
    namesIn(states.flatMap((one) => children(one, "transient_attributes"))),
  );
  const configured = namesIn(children(configurationOf(root), "nodes")).filter(
    (name) => !transient.has(name),
  );
  return new Set([...IDENTITIES, "#site-name", "#cluster-name", ...configured]);
});

const indexOf = memoized((configuration) => {
  const locations = children(child(configuration, "constraints") ?? configuration, "rsc_location");
  return {
    byId: new Map(locations.map((one) => [one.attributes["id"], one])),
    byResource: Map.groupBy(locations, ({ attributes }) => attributes["rsc"]),
  };
});
