/**
 * The replicated `network` document, which lists a cluster's addresses, links and ports. Nodes use
 * these settings unless quorate.yaml overrides them. See network-changes.ts for edits.
 */
import {
  BUS_LINK,
  LINKS_MAX,
  LINK_NAME,
  LINK_PORT,
  MULTICAST_GROUP,
  MULTICAST_GROUP_TEXT,
  NETWORK_ADDRESS,
  NODES_MAX,
  TIME_RANGES,
  isNodeName,
  linkFlaws,
  nodeFlaws,
  unknownNodeFlaws,
} from "./validate-nodes-and-links.ts";
import { NODE_NAME_TEXT } from "./node-name.ts";
import { type Result, err, ok } from "./result.ts";

export interface NetworkNode {
  readonly name: string;
  /** Address of the node's nats-server and control port. */
  readonly address: string;
  /** True if the node only votes and runs no resources. */
  readonly witness: boolean;
}

export interface NetworkLink {
  readonly name: string;
  /** UDP port for heartbeats. */
  readonly port: number;
  /** Address of each node that is on this link. */
  readonly addresses: Readonly<Record<string, string>>;
  /** IPv4 multicast group for heartbeats. If absent, they are sent by unicast. */
  readonly multicast?: string;
}

export interface NetworkPorts {
  /** Client port of nats-server. */
  readonly nats: number;
  /** Port on which the nats-servers connect to each other. */
  readonly routes: number;
  /** Port to which `quorate --connect` and joining nodes connect. */
  readonly control: number;
}

/**
 * Failure detection timings, which must be the same on all nodes. They are documented with the
 * quorate.yaml settings of the same names.
 */
export type NetworkTimes = Readonly<Record<keyof typeof TIME_RANGES, number>>;

export interface ClusterNetwork {
  readonly nodes: readonly NetworkNode[];
  readonly links: readonly NetworkLink[];
  readonly ports: NetworkPorts;
  /** If absent, the defaults apply. */
  readonly times?: NetworkTimes;
  /**
   * Nodes that still use locally configured addresses and passwords, until `quorate init --adopt`
   * is run on them.
   */
  readonly former?: readonly string[];
}

export const DEFAULT_PORTS: NetworkPorts = { nats: 4_222, routes: 6_222, control: 7_421 };

/** Parses and validates the document. On failure returns all errors, each with its field path. */
export function parseNetwork(text: string): Result<ClusterNetwork, readonly string[]> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    return err([`is not valid JSON: ${error instanceof Error ? error.message : String(error)}`]);
  }
  return checkNetwork(value);
}

/** Serializes the network canonically: sorted, with a final newline. */
export function networkText(network: ClusterNetwork): string {
  const { nodes, links, ports, times, former = [] } = network;
  const { nats, routes, control } = ports;
  const sorted = {
    nodes: sortedByName(nodes).map(({ name, address, witness }) => ({ name, address, witness })),
    links: sortedByName(links).map(({ name, port, addresses, multicast }) => ({
      name,
      port,
      ...(multicast === undefined ? {} : { multicast }),
      addresses: Object.fromEntries(
        Object.entries(addresses).toSorted(([one], [other]) => (one < other ? -1 : 1)),
      ),
    })),
    ports: { nats, routes, control },
    ...(times === undefined ? {} : { times: timesOf((name) => times[name]) }),
    ...(former.length === 0 ? {} : { former: former.toSorted() }),
  };
  return `${JSON.stringify(sorted, null, 2)}\n`;
}

/** Validates a network document that is already an object, for example after an edit. */
export function checkNetwork(value: unknown): Result<ClusterNetwork, readonly string[]> {
  const reader = new Reader();
  const network = readNetwork(reader, value);
  if (reader.problems.length > 0) return err(reader.problems);
  reader.flaws("nodes", nodeFlaws(network.nodes));
  reader.flaws("links", linkFlaws(network.links));
  reader.flaws("links", unknownNodeFlaws(network.links, network.nodes));
  for (const name of network.former ?? []) {
    const isKnown = network.nodes.some((node) => node.name === name);
    reader.expect(isKnown, ["former"], "names of nodes", name);
  }
  return reader.problems.length > 0 ? err(reader.problems) : ok(network);
}

function sortedByName<T extends { readonly name: string }>(items: readonly T[]): readonly T[] {
  return items.toSorted((one, other) => (one.name < other.name ? -1 : 1));
}

function readNetwork(reader: Reader, value: unknown): ClusterNetwork {
  const top = reader.object([], value, ["nodes", "links", "ports", "times", "former"]);
  const nodes = reader.list(["nodes"], top["nodes"], { min: 1, max: NODES_MAX });
  const links = reader.list(["links"], top["links"] ?? [], { min: 0, max: LINKS_MAX });
  const former = reader.list(["former"], top["former"] ?? [], { min: 0, max: NODES_MAX });
  return {
    nodes: nodes.map((node, index) => readNode(reader, ["nodes", index], node)),
    links: links.map((link, index) => readLink(reader, ["links", index], link)),
    ports: readPorts(reader, top["ports"] ?? {}),
    ...(top["times"] === undefined ? {} : { times: readTimes(reader, top["times"]) }),
    ...(former.length === 0
      ? {}
      : { former: former.map((name, index) => reader.nodeName(["former", index], name)) }),
  };
}

function readNode(reader: Reader, path: Path, value: unknown): NetworkNode {
  const node = reader.object(path, value, ["name", "address", "witness"]);
  const witness = node["witness"] ?? false;
  reader.expect(typeof witness === "boolean", [...path, "witness"], "true or false", witness);
  return {
    name: reader.nodeName([...path, "name"], node["name"]),
    address: reader.text([...path, "address"], node["address"], NETWORK_ADDRESS, "address"),
    witness: witness === true,
  };
}

function readLink(reader: Reader, path: Path, value: unknown): NetworkLink {
  const link = reader.object(path, value, ["name", "port", "addresses", "multicast"]);
  const name = reader.text([...path, "name"], link["name"], LINK_NAME, "name");
  if (name === BUS_LINK) {
    reader.problem([...path, "name"], `"${BUS_LINK}" is reserved for the built-in NATS link`);
  }
  const at = [...path, "addresses"];
  const addresses = Object.entries(reader.object(at, link["addresses"], null)).map(
    ([node, address]) => {
      reader.nodeName([...at, node], node);
      return [node, reader.text([...at, node], address, NETWORK_ADDRESS, "address")] as const;
    },
  );
  const group = link["multicast"];
  return {
    name,
    port: reader.port([...path, "port"], link["port"] ?? LINK_PORT),
    addresses: Object.fromEntries(addresses),
    ...(group === undefined
      ? {}
      : {
          multicast: reader.text(
            [...path, "multicast"],
            group,
            MULTICAST_GROUP,
            MULTICAST_GROUP_TEXT,
          ),
        }),
  };
}

function readPorts(reader: Reader, value: unknown): NetworkPorts {
  const ports = reader.object(["ports"], value, ["nats", "routes", "control"]);
  const port = (name: keyof NetworkPorts): number =>
    reader.port(["ports", name], ports[name] ?? DEFAULT_PORTS[name]);
  const read: NetworkPorts = {
    nats: port("nats"),
    routes: port("routes"),
    control: port("control"),
  };
  if (new Set(Object.values(read)).size < 3) {
    reader.problem(["ports"], "nats, routes and control must be different ports");
  }
  return read;
}

function readTimes(reader: Reader, value: unknown): NetworkTimes {
  const times = reader.object(["times"], value, Object.keys(TIME_RANGES));
  const read = timesOf((name) => {
    const [min, max] = TIME_RANGES[name];
    return reader.integer(["times", name], times[name], { min, max, expected: "milliseconds" });
  });
  const { beatIntervalMs, deadTimeMs, commandDeadTimeMs } = read;
  const demand = (name: keyof NetworkTimes, least: number, what: string): void => {
    if (read[name] === 0 || read[name] >= least) return; // 0 means an error was already reported
    reader.problem(["times", name], `must be at least ${what} (${least}), got ${read[name]}`);
  };
  demand("deadTimeMs", 3 * beatIntervalMs, "3 * beatIntervalMs");
  demand("commandDeadTimeMs", deadTimeMs, "deadTimeMs");
  return { beatIntervalMs, deadTimeMs, commandDeadTimeMs };
}

function timesOf(valueOf: (name: keyof NetworkTimes) => number): NetworkTimes {
  return {
    beatIntervalMs: valueOf("beatIntervalMs"),
    deadTimeMs: valueOf("deadTimeMs"),
    commandDeadTimeMs: valueOf("commandDeadTimeMs"),
  };
}

type Path = readonly (string | number)[];

/**
 * Reads values and collects validation errors. For an invalid value, each method records an error
 * and returns a placeholder, so that validation can continue.
 */
class Reader {
  readonly problems: string[] = [];
  /**
   * Paths of values that should be objects but are not. Further errors below these paths are
   * suppressed.
   */
  readonly #broken: Path[] = [];

  problem(path: Path, message: string): void {
    if (this.#broken.some((above) => above.every((key, at) => key === path[at]))) return;
    const parts = path.map((key) => (typeof key === "number" ? `[${key}]` : `.${key}`));
    const field = parts.join("").replace(/^\./, "");
    this.problems.push(field === "" ? message : `${field}: ${message}`);
  }

  flaws(list: string, flaws: readonly { readonly path: Path; readonly message: string }[]): void {
    for (const { path, message } of flaws) this.problem([list, ...path], message);
  }

  expect(holds: boolean, path: Path, expected: string, value: unknown): void {
    if (holds) return;
    const isMissing = value === undefined;
    this.problem(
      path,
      isMissing
        ? `is missing; expected ${expected}`
        : `expected ${expected}, got ${JSON.stringify(value).slice(0, SHOWN_LENGTH_MAX)}`,
    );
  }

  /** Reads an object. If `keys` is null, any key is allowed. */
  object(
    path: Path,
    value: unknown,
    keys: readonly string[] | null,
  ): Readonly<Record<string, unknown>> {
    const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
    this.expect(isObject, path, "an object", value);
    if (!isObject) {
      this.#broken.push(path);
      return {};
    }
    for (const key of Object.keys(value)) {
      if (keys?.includes(key) === false) {
        this.problem([...path, key], `unknown key; valid keys: ${keys.join(", ")}`);
      }
    }
    return value as Readonly<Record<string, unknown>>;
  }

  list(
    path: Path,
    value: unknown,
    { min, max }: { readonly min: number; readonly max: number },
  ): readonly unknown[] {
    const isList = Array.isArray(value) && value.length >= min && value.length <= max;
    this.expect(isList, path, `a list of ${min} to ${max} entries`, value);
    return isList ? (value as readonly unknown[]) : [];
  }

  text(path: Path, value: unknown, pattern: RegExp, expected: string): string {
    const isText = typeof value === "string" && pattern.test(value);
    this.expect(isText, path, expected, value);
    return isText ? value : "";
  }

  nodeName(path: Path, value: unknown): string {
    const isName = isNodeName(value);
    this.expect(isName, path, `node name of ${NODE_NAME_TEXT}`, value);
    return isName ? value : "";
  }

  port(path: Path, value: unknown): number {
    return this.integer(path, value, { min: 1, max: 65_535, expected: "a port" });
  }

  integer(
    path: Path,
    value: unknown,
    {
      min,
      max,
      expected,
    }: { readonly min: number; readonly max: number; readonly expected: string },
  ): number {
    const isGood = Number.isInteger(value) && (value as number) >= min && (value as number) <= max;
    this.expect(isGood, path, `${expected}, ${min} to ${max}`, value);
    return isGood ? (value as number) : 0;
  }
}

const SHOWN_LENGTH_MAX = 100;
