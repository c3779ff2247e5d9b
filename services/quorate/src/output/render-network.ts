/** Formats the cluster network, and changes to it, as text. Pure. */
import type { ClusterNetwork, NetworkLink } from "@quorate/core";
import { alignColumns } from "./align-columns.ts";

/** Renders a table with a row per node and a column per link, followed by ports and timers. */
export function renderNetwork({ nodes, links, ports, times }: ClusterNetwork): string {
  const table = [
    ["Node", "Address", ...links.map(({ name }) => name)],
    ...nodes.map(({ name, address, witness }) => [
      witness ? `${name} (witness)` : name,
      address,
      ...links.map(({ addresses }) => addresses[name] ?? "-"),
    ]),
  ];
  const { nats, routes, control } = ports;
  return [
    ...alignColumns(table),
    "",
    ...links.map((link) => `Link ${linkText(link)}`),
    `Ports: ${nats} (nats-server), ${routes} (between nats-servers), ${control} (control)`,
    ...(times === undefined
      ? []
      : [`Dead time: ${times.deadTimeMs} ms, with a heartbeat every ${times.beatIntervalMs} ms`]),
  ].join("\n");
}

/** Returns one line per difference between the two networks. */
export function networkChanges(before: ClusterNetwork, after: ClusterNetwork): string[] {
  const changes: string[] = [];
  for (const { name, address } of after.nodes) {
    const known = before.nodes.find((node) => node.name === name);
    if (known !== undefined && known.address !== address) {
      changes.push(`${name}: ${known.address} becomes ${address}`);
    }
  }
  for (const link of after.links) {
    const known = before.links.find(({ name }) => name === link.name);
    if (known === undefined) {
      const places = Object.entries(link.addresses).map(([node, address]) => `${node}=${address}`);
      changes.push(`new link ${linkText(link)}: ${places.join(" ")}`);
      continue;
    }
    if (linkText(known) !== linkText(link)) {
      changes.push(`link ${linkText(known)} becomes ${linkText(link)}`);
    }
    for (const [node, address] of Object.entries(link.addresses)) {
      const former = known.addresses[node];
      if (former === address) continue;
      const what = former === undefined ? `gets ${address}` : `${former} becomes ${address}`;
      changes.push(`${link.name}: ${node}: ${what}`);
    }
  }
  const gone = before.links.filter(({ name }) => after.links.every((link) => link.name !== name));
  return [...changes, ...gone.map(({ name }) => `removed link ${name}`)];
}

function linkText({ name, port, multicast }: NetworkLink): string {
  return `${name}, port ${port}${multicast === undefined ? "" : `, group ${multicast}`}`;
}
