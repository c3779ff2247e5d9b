/**
 * The CIB of a PVFS2 file system: for each server a group of address, file system and daemon, and
 * the fence devices. The shape is that of deploy/examples/pvfs2-ha.xml.
 */
import { type XmlElement, makeElement, serializeXml } from "@quorate/cib";
import {
  type ClusterDescription,
  type DeviceDescription,
  type ServerDescription,
  nodesOf,
} from "./cluster-description.ts";

/** Where each node has the configuration of the file system. */
export const CONF_PLACE: string = "/etc/pvfs2/pvfs2-fs.conf";

/** `pauseTolerance`: the value of the cluster property, such as `3s`. */
export function generateCib(description: ClusterDescription, pauseTolerance: string): string {
  const { servers, devices } = description;
  const nodes = nodesOf(description);
  const levels = nodes.flatMap((node) => fencingLevels(node, devices));
  const topology = levels.length === 0 ? [] : [makeElement("fencing-topology", {}, levels)];
  const configuration = makeElement("configuration", {}, [
    makeElement("crm_config", {}, [clusterOptions(pauseTolerance)]),
    makeElement(
      "nodes",
      {},
      nodes.map((uname) => makeElement("node", { id: uname, uname, type: "member" })),
    ),
    makeElement("resources", {}, [
      ...servers.map((server, at) => serverGroup(server, at, description)),
      ...devices.map((device) => fenceDevice(device, nodes)),
    ]),
    makeElement("constraints", {}, [
      ...servers.map(({ node }, at) => {
        const id = `run_server${at}`;
        return makeElement("rsc_location", { id, rsc: `server${at}`, node, score: HOME_SCORE });
      }),
      ...devices.filter(isBmc).map(({ name, nodes: [own = ""] }) => {
        const id = `${name}-elsewhere`;
        return makeElement("rsc_location", { id, rsc: name, node: own, score: "-INFINITY" });
      }),
    ]),
    ...topology,
    makeElement("rsc_defaults", {}, [
      pairs("meta_attributes", "rsc-defaults", { "resource-stickiness": STICKINESS }),
    ]),
  ]);
  const root = makeElement("cib", VERSION, [configuration, makeElement("status")]);
  return `<?xml version="1.0"?>\n${HEAD}${serializeXml(root, { indent: true })}`;
}

/** The name under which a server stands in the configuration of the file system. */
export function aliasOf({ name }: ServerDescription, port: number): string {
  return `${name}_tcp${port}`;
}

const VERSION = {
  admin_epoch: "1",
  epoch: "0",
  num_updates: "0",
  "validate-with": "pacemaker-3.9",
};

const HEAD = `<!--
  A PVFS2 file system with servers that move to another node: each is a group of virtual address, file
  system and daemon. Made by "quorate pvfs2 generate"; check it with "quorate cib verify".

  A server whose node was repaired stays where it is: bring it home with "quorate resource move".
-->
`;

/** Below the stickiness: a server does not stop once more only to go home. */
const HOME_SCORE = "100";
const STICKINESS = "200";

function clusterOptions(pauseTolerance: string): XmlElement {
  return pairs("cluster_property_set", "cib-bootstrap-options", {
    "symmetric-cluster": "true",
    "no-quorum-policy": "freeze",
    "stonith-enabled": "true",
    "stonith-action": "reboot",
    "stonith-timeout": "60s",
    "pause-tolerance": pauseTolerance,
    // Sends the group of a lost node to a node that has none
    "placement-strategy": "balanced",
  });
}

interface Operation {
  readonly timeout: string;
  readonly interval?: string;
}

interface Operations {
  readonly start: Operation;
  readonly stop: Operation;
  readonly monitor: Operation;
}

const ADDRESS_OPERATIONS: Operations = {
  start: { timeout: "20s" },
  stop: { timeout: "20s" },
  monitor: { timeout: "20s", interval: "10s" },
};
/** A journal may have to be replayed first. */
const MOUNT_OPERATIONS: Operations = {
  start: { timeout: "60s" },
  stop: { timeout: "60s" },
  monitor: { timeout: "40s", interval: "20s" },
};
const DAEMON_OPERATIONS: Operations = {
  start: { timeout: "90s" },
  stop: { timeout: "100s" },
  monitor: { timeout: "20s", interval: "10s" },
};

function serverGroup(
  server: ServerDescription,
  at: number,
  { fileSystem, fstype, port }: ClusterDescription,
): XmlElement {
  const { ip, prefix, device, mount } = server;
  const id = `server${at}`;
  return makeElement("group", { id }, [
    agent(`${id}_address`, "IPaddr2", { ip, cidr_netmask: prefix }, ADDRESS_OPERATIONS),
    agent(`${id}_fs`, "Filesystem", { device, directory: mount, fstype }, MOUNT_OPERATIONS),
    agent(
      `${id}_daemon`,
      "PVFS2",
      {
        fsconfig: CONF_PLACE,
        alias: aliasOf(server, port),
        ip,
        port: String(port),
        fsname: fileSystem,
      },
      DAEMON_OPERATIONS,
    ),
  ]);
}

function agent(
  id: string,
  type: string,
  parameters: Readonly<Record<string, string>>,
  operations: Operations,
): XmlElement {
  const ops = Object.entries(operations).map(([name, { timeout, interval = "0" }]) =>
    makeElement("op", { id: `${id}-${name}`, name, interval, timeout }),
  );
  return makeElement("primitive", { id, class: "ocf", provider: "quorate", type }, [
    pairs("instance_attributes", `${id}-parameters`, parameters),
    makeElement("operations", {}, ops),
  ]);
}

function isBmc({ outlets }: DeviceDescription): boolean {
  return outlets === null;
}

/**
 * A power strip is watched from every node, the BMC of a node from one other. Both get their places
 * after everything else, so that a node with nothing but fence devices counts as an idle spare.
 */
function fenceDevice(device: DeviceDescription, nodes: readonly string[]): XmlElement {
  const { name: id, agent: type, parameters, outlets, nodes: fed } = device;
  const map = [...(outlets ?? [])].map(([node, plug]) => `${node}:${escapePlug(plug)}`).join(";");
  const hosts = outlets === null ? { pcmk_host_list: fed.join(" ") } : { pcmk_host_map: map };
  const last = { priority: "-1" };
  const meta = isBmc(device) ? [pairs("meta_attributes", `${id}-meta`, last)] : [];
  const primitive = makeElement("primitive", { id, class: "stonith", type }, [
    ...meta,
    pairs("instance_attributes", `${id}-parameters`, {
      ...Object.fromEntries(parameters),
      ...hosts,
    }),
    makeElement("operations", {}, [
      makeElement("op", { id: `${id}-monitor`, name: "monitor", interval: "60s", timeout: "20s" }),
    ]),
  ]);
  if (isBmc(device)) return primitive;
  const clone = { "clone-max": String(nodes.length), "clone-node-max": "1", ...last };
  return makeElement("clone", { id: `${id}-everywhere` }, [
    pairs("meta_attributes", `${id}-everywhere-meta`, clone),
    primitive,
  ]);
}

function escapePlug(plug: string): string {
  return plug.replaceAll(/\s*,\s*/g, ",").replaceAll(/[\\;\s]/g, String.raw`\$&`);
}

/**
 * A node with one device needs no levels. Else its BMC comes first, as it is quicker; and strips
 * only together: each feeds one of its supplies.
 */
function fencingLevels(node: string, devices: readonly DeviceDescription[]): readonly XmlElement[] {
  const own = devices.filter(({ nodes }) => nodes.includes(node));
  if (own.length < 2) return [];
  const strips = own.filter((device) => !isBmc(device)).map(({ name }) => name);
  const ways = [...own.filter(isBmc).map(({ name }) => [name]), strips];
  return ways
    .filter((names) => names.length > 0)
    .map((names, at) => {
      const index = String(at + 1);
      const id = `fence-${node}-${index}`;
      return makeElement("fencing-level", { id, target: node, index, devices: names.join(",") });
    });
}

function pairs(name: string, id: string, values: Readonly<Record<string, string>>): XmlElement {
  const own = Object.entries(values).map(([key, value]) =>
    makeElement("nvpair", { id: `${id}-${key}`, name: key, value }),
  );
  return makeElement(name, { id }, own);
}
