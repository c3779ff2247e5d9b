/**
 * Parses the YAML description from which a PVFS2 cluster is generated: file systems with their
 * servers, spares and fence devices. All YAML values are read as strings, so that `007` keeps its
 * zeros.
 */
import { BUILT_IN_DEVICES, pauseToleranceProblem } from "@quorate/cib";
import { NODE_NAME, type Result, err, isSameNode, ok } from "@quorate/core";
import { type FieldPath, type FieldProblem, FieldReader } from "./field-reader.ts";
import { plainPath } from "./storage-paths.ts";

export interface DiskDescription {
  readonly device: string;
  readonly mount: string;
}

export interface ServerDescription extends DiskDescription {
  /** The node on which the server normally runs. */
  readonly node: string;
  /** Host name of the virtual address. */
  readonly name: string;
  readonly ip: string;
  /** The network prefix length. */
  readonly prefix: string;
  /** Null if the metadata is on the disk of the data. */
  readonly metadata: DiskDescription | null;
}

/**
 * Each file system has its own servers and configuration, because a running server cannot take on
 * another one. Source: `reload_config` in OrangeFS's pvfs2-server.c.
 */
export interface FileSystemDescription {
  readonly name: string;
  readonly port: number;
  /** Type of the file systems on the shared devices; null if the file does not set it. */
  readonly fstype: string | null;
  readonly servers: readonly ServerDescription[];
  /** The path of the configuration on every node. */
  readonly confPath: string;
  /** The ids of the servers' groups are this text and the server's position. */
  readonly idPrefix: string;
}

export interface DeviceDescription {
  readonly name: string;
  readonly agent: string;
  readonly parameters: ReadonlyMap<string, string>;
  /**
   * Maps each node to its power outlet on this device. Null for the BMC of a single node, and
   * for SBD, which covers all nodes.
   */
  readonly outlets: ReadonlyMap<string, string> | null;
  readonly nodes: readonly string[];
}

export interface ClusterDescription {
  readonly fileSystems: readonly FileSystemDescription[];
  /** The cluster property `pause-tolerance`; null if the file does not set it. */
  readonly pauseTolerance: string | null;
  /** True if each group ends with a `PVFS2-notify` resource. */
  readonly notify: boolean;
  readonly spares: readonly string[];
  readonly devices: readonly DeviceDescription[];
}

/** The path of the first file system's configuration on every node. */
export const CONF_PATH: string = "/etc/pvfs2/pvfs2-fs.conf";

/** The maximum number of nodes, which is Quorate's limit on voting nodes. */
const NODES_MAX = 64;
const DEVICES_MAX = 128;
const MORE_FILE_SYSTEMS_MAX = 15;
const MORE = "moreFileSystems";

const HOST =
  /^(?=.{1,253}$)[a-z0-9](?:[a-z0-9-]*[a-z0-9])?(?:\.[a-z0-9](?:[a-z0-9-]*[a-z0-9])?)*$/i;
const PATH = /^(?:\/[\w.:@%+=-]+)+$/;
/** An empty disk on one of these would break each node to which the server fails over. */
const SYSTEM_DIRECTORY =
  /^\/(?:s?bin|boot|dev|etc(?:\/pvfs2)?|lib(?:64)?|proc|run|sys|usr|var(?:\/lib|\/log)?)$/;
const DEVICE = /^(?:\/\S+|(?:LABEL|UUID|PARTUUID|PARTLABEL)=\S+|-[LU] ?\S+)$/;
const AGENT = new RegExp(
  String.raw`^(?:${[...BUILT_IN_DEVICES].join("|")}|fence_[\w-]+|external/[\w.-]+)$`,
);
const SBD_AGENT = /^(?:fence_|external\/)sbd$/;

/** Validates the description and reports all problems at once, in file order. */
export function readDescription(
  value: unknown,
): Result<ClusterDescription, readonly FieldProblem[]> {
  const reader = new FieldReader();
  const root = reader.mapping(value, [], {
    required: ["fileSystem", "servers", "fenceDevices"],
    optional: ["port", "fstype", "spares", "pauseTolerance", "notify", MORE],
  });
  const notify = /^(?:true|yes)$/i.test(
    reader.text(root["notify"] ?? "false", ["notify"], {
      pattern: /^(?:true|false|yes|no)$/i,
      expected: "true or false",
    }),
  );
  const keys = { required: ["fileSystem", "servers"], optional: ["port", "fstype"] };
  const fileSystems = [
    readFileSystem(reader, root, []),
    ...reader
      .list(root[MORE] || [], [MORE], MORE_FILE_SYSTEMS_MAX)
      .map(([item, path]) => readFileSystem(reader, reader.mapping(item, path, keys), path)),
  ];
  const spares = reader
    .list(root["spares"] || [], ["spares"], NODES_MAX) // a key without a value parses as ""
    .map(([item, path]) =>
      reader.text(item, path, { pattern: NODE_NAME, expected: NODE_EXPECTED }),
    );
  const devices = reader
    .list(root["fenceDevices"], ["fenceDevices"], DEVICES_MAX)
    .map(([item, path]) => readDevice(reader, item, path));
  const pauseTolerance = readPauseTolerance(reader, root["pauseTolerance"]);
  const description = { fileSystems, pauseTolerance, notify, spares, devices };
  // Run the cross-field checks only if every field is valid
  if (reader.problems.length === 0) compareFields(description, reader);
  return reader.problems.length > 0 ? err(reader.problems) : ok(description);
}

/** Returns all nodes of the cluster: the servers' nodes first, then the spares. */
export function nodesOf({ fileSystems, spares }: ClusterDescription): string[] {
  const homes = fileSystems.flatMap(({ servers }) => servers.map(({ node }) => node));
  return [...new Set([...homes, ...spares])];
}

/** Returns the disk of the data, followed by that of the metadata if it is another. */
export function disksOf(server: ServerDescription): readonly DiskDescription[] {
  return server.metadata === null ? [server] : [server, server.metadata];
}

export function storageOf({ mount, metadata }: ServerDescription): { data: string; meta: string } {
  return { data: `${mount}/data`, meta: `${metadata?.mount ?? mount}/meta` };
}

/** Returns the address that clients mount. */
export function mountSourceOf({ name, port, servers }: FileSystemDescription): string {
  return `tcp://${servers[0]?.name}:${port}/${name}`;
}

export function canFence({ outlets, nodes }: DeviceDescription, node: string): boolean {
  return nodes.includes(node) || (outlets === null && nodes.length === 0);
}

function readFileSystem(
  reader: FieldReader,
  fields: Readonly<Record<string, unknown>>,
  path: FieldPath,
): FileSystemDescription {
  const text = (key: string, pattern: RegExp, expected: string, defaultValue?: string): string =>
    reader.text(fields[key] ?? defaultValue, [...path, key], { pattern, expected });
  const isFirst = path.length === 0;
  const name = isFirst
    ? text("fileSystem", /^[\w-]{1,64}$/, "a name, such as pvfs2-fs")
    : text("fileSystem", /^[A-Za-z][\w-]{0,31}$/, "a name that begins with a letter, such as home");
  const port = Number(text("port", /^[1-9]\d{0,4}$/, "a TCP port, such as 3334", "3334"));
  if (port > 65_535)
    reader.report([...path, "port"], `expected a TCP port up to 65535, got ${port}`);
  const fstype =
    fields["fstype"] === undefined
      ? null
      : text("fstype", /^[a-z0-9]{1,16}$/, "a file system such as ext4 or xfs");
  const servers = reader
    .list(fields["servers"], [...path, "servers"], NODES_MAX)
    .map(([item, at]) => readServer(reader, item, at));
  const confPath = isFirst ? CONF_PATH : CONF_PATH.replace(/\.conf$/, `-${name}.conf`);
  return { name, port, fstype, servers, confPath, idPrefix: isFirst ? "server" : `${name}_server` };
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
  const fields = reader.mapping(value, path, { required: keys, optional: ["metadata"] });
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
  const disk = readDisk(reader, fields, path);
  if (fields["metadata"] === undefined) return { node, name, ip, prefix, ...disk, metadata: null };
  const inner = [...path, "metadata"];
  const ofDisk = { required: ["device", "mount"], optional: [] };
  const metadata = readDisk(reader, reader.mapping(fields["metadata"], inner, ofDisk), inner);
  return { node, name, ip, prefix, ...disk, metadata };
}

function readDisk(
  reader: FieldReader,
  fields: Readonly<Record<string, unknown>>,
  path: FieldPath,
): DiskDescription {
  const text = (key: string, pattern: RegExp, expected: string): string =>
    reader.text(fields[key], [...path, key], { pattern, expected });
  const device = text("device", DEVICE, "a block device, such as /dev/disk/by-label/pvfs2-1");
  const expected = "a dedicated directory, such as /san/pvfs2-1";
  const mount = text("mount", PATH, expected);
  if (SYSTEM_DIRECTORY.test(plainPath(mount)))
    reader.report([...path, "mount"], `"${mount}" belongs to the system: expected ${expected}`);
  return { device, mount };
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
  const coversAll = SBD_AGENT.test(agent) && outlets === undefined;
  if ((outlets === undefined) === (node === undefined) && !coversAll) {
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
  const { fileSystems, spares } = description;
  const nodes = nodesOf(description);
  const servers = fileSystems.flatMap((one) => one.servers);
  compareFileSystems(fileSystems, nodes, reader);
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
  compareDevices(description, nodes, reader);
}

/** Any two servers may run on one node, also those of different file systems. */
function compareFileSystems(
  fileSystems: readonly FileSystemDescription[],
  nodes: readonly string[],
  reader: FieldReader,
): void {
  const pathOf = (at: number): FieldPath => (at === 0 ? [] : [MORE, at - 1]);
  reportRepeated(
    fileSystems.map(({ name }) => name),
    (at) =>
      reader.report([...pathOf(at), "fileSystem"], `"${fileSystems[at]!.name}" is used twice`),
  );
  const servers = fileSystems.flatMap((one, at) => {
    const list = [...pathOf(at), "servers"];
    if (one.servers.length === 0) reader.report(list, "is empty: expected at least one server");
    return one.servers.map((server, position) => ({ ...server, path: [...list, position] }));
  });
  const disks = servers.flatMap((server) =>
    disksOf(server).map(({ device, mount }, at) => {
      const path = at === 0 ? server.path : [...server.path, "metadata"];
      return { device, mount, path };
    }),
  );
  const requireUnique = <Item extends { readonly path: FieldPath }>(
    items: readonly Item[],
    key: string,
    valueOf: (item: Item) => string,
  ): void => {
    const values = items.map(valueOf);
    reportRepeated(values, (at) => {
      reader.report([...items[at]!.path, key], `"${values[at]}" is used twice`);
    });
  };
  requireUnique(servers, "name", ({ name }) => name);
  requireUnique(servers, "address", ({ ip }) => ip);
  requireUnique(disks, "device", ({ device }) => device);
  requireUnique(disks, "mount", ({ mount }) => mount);
  for (const { name, path } of servers) {
    if (!nodes.some((node) => isSameNode(node, name))) continue;
    const message = `"${name}" is a node: the virtual address needs a name of its own`;
    reader.report([...path, "name"], message);
  }
  for (const { mount, path } of disks) {
    const outer = disks.find((other) => mount.startsWith(`${other.mount}/`));
    if (outer === undefined) continue;
    const message = `"${mount}" is inside ${outer.mount}, which is another disk's mount point`;
    reader.report([...path, "mount"], message);
  }
}

function compareDevices(
  { devices, fileSystems }: ClusterDescription,
  nodes: readonly string[],
  reader: FieldReader,
): void {
  const prefixes = fileSystems.map(({ idPrefix }) => idPrefix);
  const ofServer = new RegExp(String.raw`^(?:run_)?(?:${prefixes.join("|")})\d`, "i");
  reportRepeated(
    devices.map(({ name }) => name.toLowerCase()),
    (at) => {
      reader.report(["fenceDevices", at, "name"], `"${devices[at]!.name}" is used twice`);
    },
  );
  for (const [at, { name, outlets, nodes: fed }] of devices.entries()) {
    const path = ["fenceDevices", at];
    if (ofServer.test(name) || nodes.some((node) => isSameNode(node, name))) {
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
  for (const node of nodes.filter((one) => !devices.some((device) => canFence(device, one)))) {
    const message = `no device can fence ${node}: if it is lost, its resources cannot fail over`;
    reader.report(["fenceDevices"], message);
  }
}

function reportRepeated(values: readonly string[], report: (at: number) => void): void {
  for (const [at, value] of values.entries()) if (values.indexOf(value) !== at) report(at);
}
