/**
 * Finds where quorate.yaml differs from the cluster's network document. quorate.yaml takes
 * precedence, but only on this node.
 */
import type { ClusterNetwork } from "@quorate/core";
import { withNetwork } from "./config-network.ts";
import { dottedPath } from "./config-path.ts";
import type { ConfigNote } from "./config-problem.ts";
import type { LinkConfig, QuorateConfig } from "./config-schema.ts";

/** Returns a warning, or null if the file has no conflicting keys. */
export function differenceNote(config: QuorateConfig, network: ClusterNetwork): string | null {
  const differences = networkDifferences(config, network);
  if (differences.length === 0) return null;
  const details = differences
    .map(({ path, message }) => `${dottedPath(path)}: ${message}`)
    .join("; ");
  return (
    `quorate.yaml on ${config.node} overrides the cluster's addresses: ` +
    `${details}. Remove these keys from the file to use the cluster's values`
  );
}

/** One note for each key that differs, in the order of the file. */
function networkDifferences(config: QuorateConfig, network: ClusterNetwork): ConfigNote[] {
  const { cluster, node, secure } = config;
  const { value } = withNetwork({ cluster, node, secure }, network);
  const shared = value as QuorateConfig; // safe: the network was validated
  return [
    ...note(["nodes"], addressesOf(config.nodes), addressesOf(shared.nodes)),
    ...note(["nats", "servers"], serversOf(config), serversOf({ ...shared, node })),
    ...config.membership.links.flatMap((link, index) => {
      const path = ["membership", "links", index];
      const common = shared.membership.links.find(({ name }) => name === link.name);
      if (common === undefined) return [{ path, message: `the cluster has no ${link.name}` }];
      return note(path, linkOf(link), linkOf(common));
    }),
    ...shared.membership.links
      .filter(({ name }) => config.membership.links.every((link) => link.name !== name))
      .map(({ name }) => ({ path: ["membership", "links"], message: `${name} is missing` })),
  ];
}

type Facts = ReadonlyMap<string, string>;

function note(path: ConfigNote["path"], here: Facts, there: Facts): ConfigNote[] {
  const differences = [...new Set([...here.keys(), ...there.keys()])]
    .filter((name) => here.get(name) !== there.get(name))
    .map((name) => {
      const [own, common] = [here.get(name), there.get(name)];
      if (own === undefined) return `${name} is missing`;
      if (common === undefined) return `the cluster has no ${name}`;
      return `${name} is ${own} here, but ${common} in the cluster`;
    });
  return differences.length === 0 ? [] : [{ path, message: differences.join("; ") }];
}

function addressesOf(nodes: QuorateConfig["nodes"]): Facts {
  return new Map(
    nodes.map(({ name, address, witness }) => [
      name,
      witness === true ? `${address} (witness)` : address,
    ]),
  );
}

/**
 * Returns the configured NATS servers for comparison, with 127.0.0.1 replaced by the node's own
 * address.
 */
function serversOf({ node, nodes, nats }: Pick<QuorateConfig, "node" | "nodes" | "nats">): Facts {
  const own = nodes.find(({ name }) => name === node)?.address ?? "";
  const plain = nats.servers.map((server) => server.replace("//127.0.0.1:", `//${own}:`));
  return new Map(plain.map((server) => [server, server]));
}

function linkOf({ port, multicast, addresses }: LinkConfig): Facts {
  const facts = Object.entries(addresses).map(([node, address]) => [node, address] as const);
  return new Map([
    ["port", String(port)],
    ...(multicast === undefined ? [] : [["multicast", multicast] as const]),
    ...facts,
  ]);
}
