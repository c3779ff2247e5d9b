/**
 * Finds where the constraints let each resource run, whether or not it is enabled. Failures,
 * standby and the constraints of moves are temporary, and do not count.
 */
import { type Cib, attribute, child, configurationOf, withChildren } from "@quorate/cib";
import { applyLocations } from "./constraints/location.ts";
import { readConstraints } from "./constraints/read-constraints.ts";
import type { Cluster } from "./model/cluster.ts";
import { DISCOVERY } from "./model/score-table.ts";
import { INFINITY } from "./model/score.ts";
import type { Resource } from "./model/working-types.ts";
import { readCluster } from "./read/history/read-cluster.ts";

export interface PermittedNodes {
  readonly nodes: readonly string[];
  /** Resources with the same value always run on the same node. */
  readonly tie: string;
}

/** The dependent runs only on a node of the primary. Both are configured ids. */
interface Link {
  readonly dependent: string;
  readonly primary: string;
  /** False if the primary runs on several nodes, so that its dependents may be apart. */
  readonly ties: boolean;
}

/** Returns an entry for each configured id. */
export function permittedNodes(cib: Cib, nowMs: number): ReadonlyMap<string, PermittedNodes> {
  const { cluster } = readCluster(cib, nowMs);
  const section = child(configurationOf(cib.root), "constraints");
  const lasting = section?.children.filter((one) => !attribute(one, "id")?.startsWith("cli-"));
  readConstraints(cluster, section && withChildren(section, lasting ?? []));
  applyLocations(cluster);
  const nodes = new Map(cluster.allResources.map((one) => [one.configId, ownNodes(cluster, one)]));
  const links = cluster.allResources.flatMap(linksOf);
  narrowToPrimaries(nodes, links);
  const ties = tiesOf(nodes, links);
  return new Map([...nodes].map(([id, names]) => [id, { nodes: names, tie: ties.get(id) ?? id }]));
}

function ownNodes({ nodes }: Cluster, { scores, exclusiveDiscovery }: Resource): readonly string[] {
  return nodes
    .filter(({ index }) => scores.has(index) && scores.get(index) > -INFINITY)
    .filter(({ index }) => !exclusiveDiscovery || scores.discovery(index) === DISCOVERY.exclusive)
    .map(({ name }) => name);
}

function linksOf({ configId, parent, thisWith }: Resource): readonly Link[] {
  const links = thisWith
    .filter((one) => one.score >= INFINITY && one.attribute === "#uname")
    .map(({ primary, primaryRole }) => ({
      dependent: configId,
      primary: primary.configId,
      ties: primary.clone === null || primaryRole === "Promoted",
    }));
  if (parent === null || parent.group?.colocated === false) return links;
  return [
    ...links,
    { dependent: configId, primary: parent.configId, ties: true },
    { dependent: parent.configId, primary: configId, ties: true },
  ];
}

/** A resource is visited again only when it has lost a node, which bounds the work. */
function narrowToPrimaries(nodes: Map<string, readonly string[]>, links: readonly Link[]): void {
  const linksTo = Map.groupBy(links, ({ primary }) => primary);
  const open = [...nodes.keys()];
  for (let id = open.pop(); id !== undefined; id = open.pop()) {
    const permitted = new Set(nodes.get(id));
    for (const { dependent } of linksTo.get(id) ?? []) {
      const own = nodes.get(dependent) ?? [];
      const left = own.filter((name) => permitted.has(name));
      if (left.length === own.length) continue;
      nodes.set(dependent, left);
      open.push(dependent);
    }
  }
}

/** Names each set of tied resources after one member. A single permitted node ties them too. */
function tiesOf(
  nodes: ReadonlyMap<string, readonly string[]>,
  links: readonly Link[],
): ReadonlyMap<string, string> {
  const pairs = [
    ...links.filter(({ ties }) => ties).map(({ dependent, primary }) => [dependent, primary]),
    ...[...nodes].flatMap(([id, names]) => (names.length === 1 ? [[id, `node ${names[0]}`]] : [])),
  ];
  const neighbours = Map.groupBy(
    [...pairs, ...pairs.map((pair) => pair.toReversed())],
    ([id]) => id,
  );
  const ties = new Map<string, string>();
  for (const first of nodes.keys()) {
    const open = [first];
    for (let id = open.pop(); id !== undefined; id = open.pop()) {
      if (ties.has(id)) continue;
      ties.set(id, first);
      for (const [, other] of neighbours.get(id) ?? []) open.push(other!);
    }
  }
  return ties;
}
