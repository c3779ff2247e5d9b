/** Validation rules for nodes and links, shared by quorate.yaml and the `network` document. */
import { NODE_NAME, isSameNode } from "./node-name.ts";

/** An IP address or a host name. */
export const NETWORK_ADDRESS: RegExp = /^[A-Za-z0-9_.:%-]+$/;
export const LINK_NAME: RegExp = /^[A-Za-z0-9][A-Za-z0-9:._-]{0,62}$/;
export const MULTICAST_GROUP: RegExp = /^(?:22[4-9]|23\d)(?:\.(?:25[0-5]|2[0-4]\d|1?\d?\d)){3}$/;
export const MULTICAST_GROUP_TEXT = "IPv4 multicast address, 224.0.0.0 to 239.255.255.255";

/** Name of the built-in heartbeat link over NATS, which every node has. */
export const BUS_LINK = "nats";
export const NODES_MAX = 64;
export const LINKS_MAX = 16;
/** Allowed [min, max] of each heartbeat timing, in milliseconds. */
export const TIME_RANGES = {
  beatIntervalMs: [20, 10_000],
  deadTimeMs: [300, 600_000],
  commandDeadTimeMs: [500, 600_000],
} as const;
/** Default UDP port of a link. */
export const LINK_PORT = 7_694;

export interface NetworkFlaw {
  /** The path of the invalid value, relative to the list of nodes or links. */
  readonly path: readonly (string | number)[];
  readonly message: string;
}

interface NamedNode {
  readonly name: string;
  readonly address: string;
  readonly witness?: boolean | undefined;
}

interface NamedLink {
  readonly name: string;
  readonly port: number;
  readonly addresses: Readonly<Record<string, string>>;
  readonly multicast?: string | undefined;
}

/** Checks that the node list has no duplicates, and has at least one node that is not a witness. */
export function nodeFlaws(nodes: readonly NamedNode[]): NetworkFlaw[] {
  const flaws: NetworkFlaw[] = [];
  if (nodes.every((node) => node.witness === true)) {
    flaws.push({ path: [], message: "has only witnesses, so no resource could run" });
  }
  for (const [index, { name }] of nodes.entries()) {
    const first = nodes.findIndex((node) => isSameNode(node.name, name));
    if (first !== index)
      flaws.push({ path: [index, "name"], message: `"${name}" is listed twice` });
  }
  return [
    ...flaws,
    ...repeated(
      nodes.map(({ address }) => address),
      "address",
    ),
  ];
}

export function linkFlaws(links: readonly NamedLink[]): NetworkFlaw[] {
  const flaws = repeated(
    links.map(({ name }) => name),
    "name",
  );
  for (const [index, link] of links.entries()) {
    const isTaken = links.some((other) => other !== link && other.port === link.port);
    if (link.multicast !== undefined && isTaken) {
      flaws.push({ path: [index, "port"], message: "a multicast link needs a port of its own" });
    }
  }
  return flaws;
}

/** Reports link addresses of nodes that are not in the node list. */
export function unknownNodeFlaws(
  links: readonly NamedLink[],
  nodes: readonly NamedNode[],
): NetworkFlaw[] {
  const known = new Set(nodes.map(({ name }) => name));
  const listed = [...known].join(", ");
  return links.flatMap(({ addresses }, index) =>
    Object.keys(addresses)
      .filter((name) => !known.has(name))
      .map((name) => ({
        path: [index, "addresses", name],
        message: `"${name}" is not among nodes (${listed})`,
      })),
  );
}

export function isNodeName(value: unknown): value is string {
  return typeof value === "string" && NODE_NAME.test(value);
}

function repeated(values: readonly string[], key: string): NetworkFlaw[] {
  return values.flatMap((value, index) =>
    values.indexOf(value) === index
      ? []
      : [{ path: [index, key], message: `"${value}" is listed twice` }],
  );
}
