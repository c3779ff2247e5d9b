/**
 * Generates quorate.yaml for `quorate import`, omitting default values. A repeated import compares
 * the text byte for byte, so do not reword the generated comments.
 */
import { withPort } from "./ip-address.ts";
import { clusterYaml } from "./cluster-yaml.ts";
import type { NodeSetup, SetupLink, SetupNode } from "./node-setup.ts";
import { AGENT_DIRECTORIES, CONFIG_DIRECTORY, NATS_PORT, NATS_USER } from "./defaults.ts";
import { yamlScalar } from "./yaml-scalar.ts";

/** Returns the same file as `quorate init` writes, plus the nodes' initial addresses. */
export function secureYaml(setup: NodeSetup): string {
  // Sort the nodes by name, as the cluster does. Otherwise the network configuration that the
  // cluster stores would seem to differ from this file
  const nodes = setup.nodes.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const links = setup.links
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map((link) => ({
      ...link,
      addresses: new Map([...link.addresses].toSorted(([a], [b]) => (a < b ? -1 : 1))),
    }));
  const times = timeLines(setup);
  const lines = [
    ...ownLines(setup),
    "",
    "# Where the nodes of the new cluster find each other, the same on all of them. Once the cluster runs, it",
    "# keeps the addresses itself, and this is not used any more.",
    "initialNetwork:",
    "  nodes:",
    ...nodes.map((one) => `    - ${nodeEntry(one)}`),
    "  links:",
    ...links.flatMap(linkLines),
    ...(times.length === 0 ? [] : ["  times:", ...times.map((line) => `  ${line}`)]),
  ];
  return `${clusterYaml(setup)}${lines.join("\n")}\n`;
}

/** Returns quorate.yaml for an unencrypted cluster, where each node's file lists all addresses. */
export function plainYaml(setup: NodeSetup): string {
  const { cluster, node, nodes, links } = setup;
  const own = nodes.filter(({ name }) => name === node);
  const servers = [...own, ...nodes.filter(({ name }) => name !== node)];
  const lines = [
    "# Written by `quorate import`. Every key and its meaning: deploy/quorate.yaml of Quorate.",
    `cluster: ${yamlScalar(cluster)}`,
    `node: ${yamlScalar(node)}`,
    "",
    "# The same on every node",
    "nodes:",
    ...nodes.map((one) => `  - ${nodeEntry(one)}`),
    "",
    "paths:",
    `  keyFile: ${CONFIG_DIRECTORY}/keys/cluster.key`,
    `  ocfAgents: [ ${AGENT_DIRECTORIES.join(", ")} ]`,
    "",
    "nats:",
    "  servers: # this node's own first",
    ...servers.map(({ address }) => `    - "nats://${withPort(address, NATS_PORT)}"`),
    `  user: ${NATS_USER}`,
    `  passwordFile: ${CONFIG_DIRECTORY}/keys/nats.password`,
    "",
    "membership:",
    ...timeLines(setup),
    "  links:",
    ...links.flatMap(linkLines),
    ...ownLines(setup),
  ];
  return `${lines.join("\n")}\n`;
}

function timeLines({ times }: NodeSetup): readonly string[] {
  return times === null ? [] : Object.entries(times).map(([key, ms]) => `  ${key}: ${ms}`);
}

/** Returns the node-specific `policyEngine` and `watchdog` sections. */
function ownLines({ initialDeadTimeMs, watchdog, sbd, hasCib }: NodeSetup): readonly string[] {
  const device = sbd?.watchdog ?? watchdog;
  const policyEngine = [
    ...(initialDeadTimeMs === null ? [] : [`  initialDeadTimeMs: ${initialDeadTimeMs}`]),
    ...(hasCib ? [`  initialCib: ${CONFIG_DIRECTORY}/cib.xml`] : []),
  ];
  return [
    ...(policyEngine.length === 0 ? [] : ["", "policyEngine:", ...policyEngine]),
    ...(device === null ? [] : ["", "watchdog:", `  device: ${yamlScalar(device)}`]),
    ...(sbd === undefined ? [] : sbdLines(sbd)),
  ];
}

function sbdLines({ timeoutMs, devices }: NonNullable<NodeSetup["sbd"]>): readonly string[] {
  return [
    ...(timeoutMs === null ? [] : [`  timeoutMs: ${timeoutMs}`]),
    ...(devices.length === 0 ? [] : ["  sbdDevices:"]),
    ...devices.map((path) => `    - ${yamlScalar(path)}`),
  ];
}

function nodeEntry({ name, address, witness }: SetupNode): string {
  const vote = witness ? ", witness: true" : "";
  return `{ name: ${yamlScalar(name)}, address: ${yamlScalar(address)}${vote} }`;
}

function linkLines({ name, port, multicast, addresses }: SetupLink): readonly string[] {
  return [
    `    - name: ${yamlScalar(name)}`,
    ...(multicast === null ? [] : [`      multicast: ${multicast}`]),
    `      port: ${port}`,
    "      addresses:",
    ...[...addresses].map(
      ([node, address]) => `        ${yamlScalar(node)}: ${yamlScalar(address)}`,
    ),
  ];
}
