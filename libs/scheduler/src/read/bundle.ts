/**
 * Expands a bundle into resources: containers, IP addresses, connections, and a clone of the inner
 * resource (see libs/scheduler/rules/1-state.md J2, J3, J5, J6).
 */
import { type XmlElement, readMeta } from "@quorate/cib";
import type { Cluster } from "../model/cluster.ts";
import type { Node, Replica, Resource } from "../model/working-types.ts";
import { DISCOVERY, ScoreTable } from "../model/score-table.ts";
import { INFINITY } from "../model/score.ts";
import { CONTROL_PORT, HOST_ADDRESS, readBundleConfig, replicaAddresses } from "./bundle-config.ts";
import type { BundleConfig } from "./bundle-config.ts";
import { containerParameters } from "./container-parameters.ts";
import { define, readDefinition } from "./resource-definition.ts";
import { instanceCount } from "./instance-count.ts";
import { ensureRemoteNode } from "./remote-nodes.ts";
import { baseTable, createResource, fullTable, readResource } from "./resources.ts";
import { isTrue } from "./rules.ts";

/**
 * The score that the resource inside a bundle replica has on the replica's guest node, which is the
 * only node that the resource may run on.
 */
const INSIDE_SCORE = 500;

/** Returns the bundle resource, or null if the element is not a usable bundle. */
export function readBundle(cluster: Cluster, element: XmlElement): Resource | null {
  const given = readBundleConfig(cluster.root, element),
    definition = define(cluster, element, null);
  if (given === null || definition === null) return null;
  const config = {
    ...given,
    replicas: instanceCount(cluster, {
      id: given.id,
      option: "replicas",
      wanted: given.replicas,
      perNode: given.perHost,
    }),
  };
  const { meta } = definition;
  const bundle = createResource(cluster, {
    definition,
    kind: "bundle",
    parent: null,
    instance: null,
  });
  const inner =
    config.primitive === null
      ? null
      : readResource(cluster, innerClone(config, config.primitive), bundle, null);
  // The clone inside the bundle may have fewer instances than the bundle has replicas. If the agent
  // class does not support unique instances, the clone gets only one instance per node.
  const addresses = replicaAddresses(config).slice(0, inner?.children.length);
  const replicas = addresses.map((address, number) =>
    readReplica(cluster, { bundle, config, inner, addresses, address, number }),
  );
  bundle.bundle = {
    image: config.image,
    max: config.replicas,
    perHost: config.perHost,
    interleave: readMeta("interleave", meta.get("interleave")),
    inner,
    replicas,
  };
  bundle.children = replicas.flatMap(({ container, address, connection }) =>
    [container, address, connection].filter((part) => part !== null),
  );
  if (inner !== null) {
    banOutside(inner, replicas);
    bundle.children.push(inner);
  }
  bundle.scores = baseTable(cluster, meta);
  return bundle;
}

/**
 * Builds the implicit clone of the primitive that runs inside a bundle. The clone is ordered, has
 * one instance per replica, and inherits the primitive's notify setting.
 */
function innerClone(config: BundleConfig, primitive: XmlElement): XmlElement {
  const { id, promotedMax, replicas, perHost } = config;
  const promotable =
    promotedMax > 0 ? { promotable: "true", "promoted-max": String(promotedMax) } : {};
  return element("clone", { id: `${id}-${promotedMax > 0 ? "master" : "clone"}` }, [
    pairs("meta_attributes", {
      ordered: "true",
      "clone-max": String(replicas),
      "clone-node-max": String(perHost),
      "globally-unique": String(perHost > 1),
      ...promotable,
      ...(notifies(primitive) ? { notify: "true" } : {}),
    }),
    { ...primitive, children: primitive.children.filter((one) => one.name !== "utilization") },
  ]);
}

function notifies(primitive: XmlElement): boolean {
  const sets = primitive.children.filter((one) => one.name === "meta_attributes");
  return sets
    .flatMap((set) => set.children)
    .some(({ attributes }) => attributes["name"] === "notify" && isTrue(attributes["value"]));
}

interface ReplicaOptions {
  readonly bundle: Resource;
  readonly config: BundleConfig;
  readonly inner: Resource | null;
  readonly addresses: readonly (string | null)[];
  readonly address: string | null;
  readonly number: number;
}

function readReplica(
  cluster: Cluster,
  { bundle, config, inner, addresses, address, number }: ReplicaOptions,
): Replica {
  const make = (made: XmlElement): Resource => createPart(cluster, bundle, made);
  const containerId = `${config.id}-${config.launcher}-${number}`;
  // The inner resource's utilization is charged to the node that runs the container.
  const utilization = config.primitive?.children.filter((one) => one.name === "utilization") ?? [];
  const container = make(
    part(containerId, "heartbeat", config.launcher, [
      pairs("instance_attributes", containerParameters(config, { number, address, addresses })),
      monitor("60s"),
      ...utilization,
    ]),
  );
  const ip =
    address === null
      ? null
      : make(
          part(`${config.id}-ip-${address}`, "heartbeat", "IPaddr2", [
            pairs("instance_attributes", {
              ip: address,
              cidr_netmask: config.hostNetmask,
              ...(config.hostInterface === null ? {} : { nic: config.hostInterface }),
            }),
            monitor("60s"),
          ]),
        );
  const inside = inner?.children.find((instance) => instance.instance === number) ?? null;
  if (inside === null)
    return { number, container, address: ip, connection: null, node: null, inside };
  const nodeName = connectionId(cluster, config, number);
  const node = claimNode(cluster, nodeName);
  const connection = make(
    part(nodeName, "pacemaker", "remote", [
      pairs("meta_attributes", { container: container.id }),
      pairs("instance_attributes", {
        addr: address ?? HOST_ADDRESS,
        port: config.controlPort ?? CONTROL_PORT,
      }),
      monitor("30s", "30s"),
    ]),
  );
  connection.scores = fullTable(cluster);
  confine(inside, node);
  inside.externalAddress = address;
  return { number, container, address: ip, connection, node, inside };
}

/**
 * Returns the id of a replica's connection resource. If an earlier resource already has the usual
 * id, returns a `pcmk-internal-` id instead.
 */
function connectionId(cluster: Cluster, { id, primitive }: BundleConfig, number: number): string {
  const name = sanitized(`${id}-${number}`);
  return cluster.byId.has(name)
    ? sanitized(`pcmk-internal-${primitive?.attributes["id"] ?? ""}-remote-${number}`)
    : name;
}

function createPart(cluster: Cluster, bundle: Resource, made: XmlElement): Resource {
  return createResource(cluster, {
    definition: readDefinition(cluster, made, bundle),
    kind: "primitive",
    parent: bundle,
    instance: null,
  });
}

/**
 * Creates a container's guest node and reserves the node for the bundle's inner resource. All other
 * resources are banned from the node, whether they are defined before or after the bundle (see
 * libs/scheduler/rules/2-assignment.md H4).
 */
function claimNode(cluster: Cluster, name: string): Node {
  const node = ensureRemoteNode(cluster, name);
  node.inBundle = true;
  node.baseScore = -INFINITY;
  const close = (resource: Resource): void => {
    if (resource.scores.has(node.index)) {
      resource.scores.set(node.index, -INFINITY);
      resource.scores.strengthenDiscovery(node.index, DISCOVERY.never);
    }
    resource.children.forEach(close);
  };
  cluster.resources.forEach(close);
  return node;
}

function confine(inside: Resource, node: Node): void {
  inside.scores = new ScoreTable();
  inside.scores.set(node.index, INSIDE_SCORE);
  inside.scores.strengthenDiscovery(node.index, DISCOVERY.exclusive);
  inside.exclusiveDiscovery = true;
  inside.terms.push({
    node: node.index,
    term: {
      source: "bundle",
      id: inside.parent?.parent?.id ?? "",
      score: INSIDE_SCORE,
      text: "this container is dedicated to it",
    },
  });
}

function banOutside(inner: Resource, replicas: readonly Replica[]): void {
  for (const { node } of replicas) if (node !== null) inner.scores.set(node.index, -INFINITY);
}

function part(
  id: string,
  provider: string,
  type: string,
  children: readonly XmlElement[],
): XmlElement {
  return element("primitive", { id: sanitized(id), class: "ocf", provider, type }, children);
}

/** Replaces colons and hashes, which would make the id look like a clone instance. */
function sanitized(id: string): string {
  return id.replaceAll(/[:#]/g, ".");
}

function monitor(interval: string, timeout?: string): XmlElement {
  const attributes = { name: "monitor", interval, ...(timeout === undefined ? {} : { timeout }) };
  return element("operations", {}, [element("op", attributes)]);
}

function pairs(name: string, values: Readonly<Record<string, string>>): XmlElement {
  return element(
    name,
    {},
    Object.entries(values).map(([key, value]) => element("nvpair", { name: key, value })),
  );
}

function element(
  name: string,
  attributes: Readonly<Record<string, string>>,
  children: readonly XmlElement[] = [],
): XmlElement {
  return { name, attributes, children, place: null };
}
