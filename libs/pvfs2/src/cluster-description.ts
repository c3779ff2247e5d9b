/**
 * Parses the YAML description from which a PVFS2 cluster is generated: servers, spares and fence
 * devices. All YAML values are read as strings, so that `007` keeps its zeros.
 */
import { pauseToleranceProblem } from "@quorate/cib";
import { NODE_NAME, type Result, err, isSameNode, ok } from "@quorate/core";
import { type FieldPath, type FieldProblem, FieldReader } from "./field-reader.ts";

export interface ServerDescription {
  /** The node on which the server normally runs. */
  readonly node: string;
  /** Host name of the virtual address. */
  readonly name: string;
  readonly ip: string;
  /** The network prefix length. */
  readonly prefix: string;
  readonly device: string;
  readonly mount: string;
}

export interface DeviceDescription {
  readonly name: string;
  readonly agent: string;
  readonly parameters: ReadonlyMap<string, string>;
  /**
   * Maps each node to its power outlet on this device. Null if the device is the BMC of a single
   * node.
   */
  readonly outlets: ReadonlyMap<string, string> | null;
  readonly nodes: readonly string[];
}

export interface ClusterDescription {
  readonly fileSystem: string;
  readonly port: number;
  /** Type of the file systems on the shared devices. */
  readonly fstype: string;
  /** The cluster property `pause-tolerance`; null if the file does not set it. */
  readonly pauseTolerance: string | null;
  /** True if each group ends with a `PVFS2-notify` resource. */
  readonly notify: boolean;
  readonly servers: readonly ServerDescription[];
  readonly spares: readonly string[];
  readonly devices: readonly DeviceDescription[];
}

/** The maximum number of nodes, which is Quorate's limit on voting nodes. */
const NODES_MAX = 64;
const DEVICES_MAX = 128;

const HOST =
  /^(?=.{1,253}$)[a-z0-9](?:[a-z0-9-]*[a-z0-9])?(?:\.[a-z0-9](?:[a-z0-9-]*[a-z0-9])?)*$/i;
const PATH = /^(?:\/[\w.:@%+=-]+)+$/;
const DEVICE = /^(?:\/\S+|(?:LABEL|UUID|PARTUUID|PARTLABEL)=\S+|-[LU] ?\S+)$/;
const AGENT = /^(?:apc-pdu-(?:snmp|ssh|hybrid)|baytech-rpc|fence_[\w-]+|external\/[\w.-]+)$/;

/** Validates the description and reports all problems at once, in file order. */
export function readDescription(
  value: unknown,
): Result<ClusterDescription, readonly FieldProblem[]> {
  const reader = new FieldReader();
  const root = reader.mapping(value, [], {
    required: ["fileSystem", "servers", "fenceDevices"],
    optional: ["port", "fstype", "spares", "pauseTolerance", "notify"],
  });
  const text = (key: string, pattern: RegExp, expected: string, defaultValue?: string): string =>
    reader.text(root[key] ?? defaultValue, [key], { pattern, expected });
  const fileSystem = text("fileSystem", /^[\w-]{1,64}$/, "a name, such as pvfs2-fs");
  const port = Number(text("port", /^[1-9]\d{0,4}$/, "a TCP port, such as 3334", "3334"));
  if (port > 65_535) reader.report(["port"], `expected a TCP port up to 65535, got ${port}`);
  const fstype = text("fstype", /^[a-z0-9]{1,16}$/, "a file system such as ext4 or xfs", "ext4");
  const notify = /^(?:true|yes)$/i.test(
    text("notify", /^(?:true|false|yes|no)$/i, "true or false", "false"),
  );
  const servers = reader
    .list(root["servers"], ["servers"], NODES_MAX)
    .map(([item, path]) => readServer(reader, item, path));
  const spares = reader
    .list(root["spares"] || [], ["spares"], NODES_MAX) // a key without a value parses as ""
    .map(([item, path]) =>
      reader.text(item, path, { pattern: NODE_NAME, expected: NODE_EXPECTED }),
    );
  const devices = reader
    .list(root["fenceDevices"], ["fenceDevices"], DEVICES_MAX)
    .map(([item, path]) => readDevice(reader, item, path));
  const pauseTolerance = readPauseTolerance(reader, root["pauseTolerance"]);
  const description = {
    fileSystem,
    port,
    fstype,
    pauseTolerance,
    notify,
    servers,
    spares,
    devices,
  };
  // Run the cross-field checks only if every field is valid
  if (reader.problems.length === 0) compareFields(description, reader);
  return reader.problems.length > 0 ? err(reader.problems) : ok(description);
}

/** Returns all nodes of the cluster: the servers' nodes first, then the spares. */
export function nodesOf(description: Pick<ClusterDescription, "servers" | "spares">): string[] {
  return [...new Set([...description.servers.map(({ node }) => node), ...description.spares])];
}

function readPauseTolerance(reader: FieldReader, value: unknown): string | null {
  if (value === undefined) return null;
  const path = ["pauseTolerance"];
  const text = reader.text(value, path, { pattern: /./, expected: "a time such as 10s" });
  const problem = text === "" ? null : pauseToleranceProblem(text);
  if (problem !== null) reader.report(path, problem);
  return text;
}

const NODE_EXPECTED = "the name of a node as in quorate.yaml, such as node1";

function readServer(reader: FieldReader, value: unknown, path: FieldPath): ServerDescription {
  const keys = ["node", "name", "address", "device", "mount"];
  const fields = reader.mapping(value, path, { required: keys, optional: [] });
  const text = (key: string, pattern: RegExp, expected: string): string =>
    reader.text(fields[key], [...path, key], { pattern, expected });
  const node = text("node", NODE_NAME, NODE_EXPECTED);
  const name = text("name", HOST, "the host name of the virtual address, such as virtualnode1");
  const address = text("address", /./, ADDRESS_EXPECTED);
  const [, ip = "", prefix = ""] = /^(\d+\.\d+\.\d+\.\d+)\/(\d{1,2})$/.exec(address) ?? [];
  const isAddress = ip.split(".").every((part) => /^(?:0|[1-9]\d{0,2})$/.test(part) && +part < 256);
  if (address !== "" && (!isAddress || Number(prefix) < 1 || Number(prefix) > 32)) {
    reader.report([...path, "address"], `expected ${ADDRESS_EXPECTED}, got "${address}"`);
  }
  const device = text("device", DEVICE, "a block device, such as /dev/disk/by-label/pvfs2-1");
  const mount = text("mount", PATH, "a dedicated directory, such as /san/pvfs2-1").replace(
    /\/$/,
    "",
  );
  return { node, name, ip, prefix, device, mount };
}

const ADDRESS_EXPECTED = "a virtual IPv4 address with its prefix length, such as 192.168.0.1/24";

function readDevice(reader: FieldReader, value: unknown, path: FieldPath): DeviceDescription {
  const fields = reader.mapping(value, path, {
    required: ["name", "agent"],
    optional: ["parameters", "outlets", "node"],
  });
  const text = (key: string, pattern: RegExp, expected: string): string =>
    reader.text(fields[key], [...path, key], { pattern, expected });
  const name = text("name", /^[A-Za-z]\w{0,31}$/, "letters, digits and _, such as pdu1");
  const agent = text("agent", AGENT, "an agent listed in docs/fencing.md, such as apc-pdu-snmp");
  const parameters = reader.texts(fields["parameters"] ?? {}, [...path, "parameters"]);
  for (const key of parameters.keys()) {
    if (!OWN_PARAMETERS.has(key)) continue;
    reader.report(
      [...path, "parameters", key],
      "must not be set: it is generated from outlets or node",
    );
  }
  const { outlets, node } = fields;
  if ((outlets === undefined) === (node === undefined)) {
    const message =
      "needs either outlets (the outlet of each node) or node (the node that this BMC controls)";
    reader.report(path, message);
  }
  if (outlets !== undefined) {
    const plugs = reader.texts(outlets, [...path, "outlets"]);
    return { name, agent, parameters, outlets: plugs, nodes: [...plugs.keys()] };
  }
  const nodes = node === undefined ? [] : [text("node", NODE_NAME, NODE_EXPECTED)];
  return { name, agent, parameters, outlets: null, nodes };
}

const OWN_PARAMETERS: ReadonlySet<string> = new Set([
  "pcmk_host_map",
  "pcmk_host_list",
  "pcmk_host_check",
]);

function compareFields(description: ClusterDescription, reader: FieldReader): void {
  const { servers, spares, devices } = description;
  const nodes = nodesOf(description);
  if (servers.length === 0) reader.report(["servers"], "is empty: expected at least one server");
  for (const key of ["name", "ip", "device", "mount"] as const) {
    reportRepeated(
      servers.map((server) => server[key]),
      (at) => {
        reader.report(
          ["servers", at, key === "ip" ? "address" : key],
          `"${servers[at]![key]}" is used twice`,
        );
      },
    );
  }
  for (const [at, { name, mount }] of servers.entries()) {
    if (nodes.some((node) => isSameNode(node, name))) {
      const message = `"${name}" is a node: the virtual address needs a name of its own`;
      reader.report(["servers", at, "name"], message);
    }
    const outer = servers.find((other) => mount.startsWith(`${other.mount}/`));
    if (outer === undefined) continue;
    const message = `"${mount}" is inside ${outer.mount}, which is another server's mount point`;
    reader.report(["servers", at, "mount"], message);
  }
  for (const [at, spare] of spares.entries()) {
    if (servers.some(({ node }) => node === spare)) {
      reader.report(["spares", at], `"${spare}" already runs a server, so it cannot be a spare`);
    } else if (spares.indexOf(spare) !== at) {
      reader.report(["spares", at], `"${spare}" is used twice`);
    }
  }
  if (nodes.length === 1) {
    reader.report(["spares"], `${nodes[0]} is the only node: expected one more to fail over to`);
  }
  if (nodes.length > NODES_MAX) {
    reader.report(
      ["spares"],
      `the cluster has ${nodes.length} nodes; at most ${NODES_MAX} can vote`,
    );
  }
  compareDevices(devices, nodes, reader);
}

function compareDevices(
  devices: readonly DeviceDescription[],
  nodes: readonly string[],
  reader: FieldReader,
): void {
  reportRepeated(
    devices.map(({ name }) => name.toLowerCase()),
    (at) => {
      reader.report(["fenceDevices", at, "name"], `"${devices[at]!.name}" is used twice`);
    },
  );
  for (const [at, { name, outlets, nodes: fed }] of devices.entries()) {
    const path = ["fenceDevices", at];
    if (/^(?:server|run_server)\d/i.test(name) || nodes.some((node) => isSameNode(node, name))) {
      reader.report([...path, "name"], `"${name}" is taken by a server or a node`);
    }
    for (const node of fed.filter((one) => !nodes.includes(one))) {
      const where = outlets === null ? [...path, "node"] : [...path, "outlets", node];
      reader.report(where, `"${node}" is neither the node of a server nor a spare`);
    }
    const taken = new Map<string, string>();
    for (const [node, plug] of [...(outlets ?? [])].flatMap(([one, text]) =>
      text.split(",").map((part) => [one, part.trim()] as const),
    )) {
      const owner = taken.get(plug);
      taken.set(plug, node);
      if (owner === undefined || owner === node) continue;
      reader.report([...path, "outlets", node], `outlet ${plug} already powers ${owner}`);
    }
  }
  for (const node of nodes.filter((one) => !devices.some((device) => device.nodes.includes(one)))) {
    const message = `no device can fence ${node}: if it is lost, its resources cannot fail over`;
    reader.report(["fenceDevices"], message);
  }
}

function reportRepeated(values: readonly string[], report: (at: number) => void): void {
  for (const [at, value] of values.entries()) if (values.indexOf(value) !== at) report(at);
}
