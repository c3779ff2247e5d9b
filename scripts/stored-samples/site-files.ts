/** Writes the files of a new site: the configuration, the keys and the resource agent. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  CLUSTER,
  PORTS,
  RECIPIENT_SECRET,
  type SiteLayout,
  addressOf,
  deviceAddress,
} from "@quorate/fixtures/samples/sample-site";
import { natsServerConfig } from "@quorate/setup";
import type { OldRelease } from "./old-programs.ts";

const CLUSTER_KEY = "the cluster key of a sample, for tests only";
/** So long that a busy machine gets no node fenced. */
const DEAD_TIME_MS = 30_000;

const AGENT = `#!/bin/sh
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE.state
case $1 in
start) mkdir -p "$HA_RSCTMP" && touch "$state" ;;
stop) rm -f "$state" ;;
monitor) [ -e "$state" ] || exit 7 ;;
validate-all) ;;
meta-data) cat <<XML
<resource-agent name="Server"><version>1.0</version><parameters>
<parameter name="greeting"><content type="string"/></parameter></parameters><actions>
<action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s"/><action name="meta-data" timeout="5s"/>
</actions></resource-agent>
XML
  ;;
*) exit 3 ;;
esac
`;

export async function writeSiteFiles(site: SiteLayout, release: OldRelease): Promise<void> {
  const { dir } = site;
  mkdirSync(join(dir, "agents", "sample"), { recursive: true });
  writeFileSync(join(dir, "agents", "sample", "Server"), AGENT, { mode: 0o755 });
  writeFileSync(join(dir, "cib.xml"), initialCib(site));
  writeFileSync(join(dir, "recipient.secret"), RECIPIENT_SECRET, { mode: 0o600 });
  for (const node of site.nodes) {
    const home = join(dir, node);
    for (const folder of ["data", "keys"])
      mkdirSync(join(home, folder), { recursive: true, mode: 0o700 });
    writeFileSync(join(home, "keys", "cluster.key"), `${CLUSTER_KEY}\n`, { mode: 0o600 });
    const config = nodeConfig(site, node, release.has("secure"));
    writeFileSync(join(home, "quorate.yaml"), `${JSON.stringify(config, null, 2)}\n`);
    if (release.has("secure")) await release.writeNetwork(join(home, "data"), networkOf(site));
    else writeFileSync(join(home, "data", "nats-server.conf"), plainNatsConfig(site, node));
  }
}

export function serverXml(id: string, greeting: string): string {
  return `<primitive id="${id}" class="ocf" provider="sample" type="Server">
    ${nvpairs("instance_attributes", `${id}-parameters`, { greeting })}
    <operations><op id="${id}-monitor" name="monitor" interval="10s" timeout="60s"/></operations>
  </primitive>`;
}

function initialCib(site: SiteLayout): string {
  const properties = {
    "stonith-action": "off",
    "no-quorum-policy": "stop",
    ...(site.nodes.length === 2 && { "two-node": "true" }),
  };
  const device = {
    ip: deviceAddress(site),
    udpport: String(PORTS.pdu),
    snmp_version: "2c",
    community: "private",
    pcmk_host_map: site.nodes.map((name, index) => `${name}:${index + 1}`).join(";"),
  };
  const defaults = { "resource-stickiness": "100" };
  return `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
<configuration>
  <crm_config>${nvpairs("cluster_property_set", "cib-bootstrap-options", properties)}</crm_config>
  <nodes/>
  <resources>
    <primitive id="pdu" class="stonith" type="apc-pdu-snmp">
      ${nvpairs("instance_attributes", "pdu-parameters", device)}
    </primitive>
    ${serverXml("web", "Grüße &amp; 你好")}
  </resources>
  <constraints/>
  <rsc_defaults>${nvpairs("meta_attributes", "resource-defaults", defaults)}</rsc_defaults>
  <op_defaults>${nvpairs("meta_attributes", "op-defaults", { timeout: "60s" })}</op_defaults>
</configuration><status/></cib>
`;
}

function nvpairs(element: string, id: string, values: Record<string, string>): string {
  const pairs = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<${element} id="${id}">${pairs.join("")}</${element}>`;
}

function networkOf(site: SiteLayout) {
  const nodes = site.nodes.map((name) => ({ name, address: addressOf(site, name) }));
  const addresses = Object.fromEntries(nodes.map(({ name, address }) => [name, address]));
  return {
    nodes: nodes.map((node) => ({ ...node, witness: false })),
    links: [{ name: "udp:lan", port: PORTS.heartbeats, addresses }],
    ports: { nats: PORTS.nats, routes: PORTS.routes, control: PORTS.control },
  };
}

function nodeConfig(site: SiteLayout, node: string, isSecure: boolean): object {
  const home = join(site.dir, node);
  const { nodes, links } = networkOf(site);
  const ownFirst = new Set([node, ...site.nodes]);
  const addresses = {
    nodes: nodes.map(({ name, address }) => ({ name, address })),
    nats: { servers: [...ownFirst].map((name) => `nats://${addressOf(site, name)}:${PORTS.nats}`) },
  };
  const url = `http://${deviceAddress(site)}:${PORTS.localRecipient}/`;
  return {
    cluster: CLUSTER,
    node,
    ...(isSecure ? { secure: true } : addresses),
    paths: {
      data: join(home, "data"),
      run: join(home, "run"),
      bootId: join(home, "boot-id"),
      keyFile: join(home, "keys", "cluster.key"),
      ocfAgents: [join(site.dir, "agents")],
    },
    membership: {
      beatIntervalMs: 250,
      deadTimeMs: DEAD_TIME_MS,
      commandDeadTimeMs: 2 * DEAD_TIME_MS,
      ...(!isSecure && { links }),
    },
    policyEngine: {
      initialCib: join(site.dir, "cib.xml"),
      electionTicks: 40,
      claimTimeoutMs: 2 * DEAD_TIME_MS,
      initialDeadTimeMs: 10 * DEAD_TIME_MS,
    },
    executor: { membershipLossMs: 2 * DEAD_TIME_MS },
    notifier: { sinks: [{ name: "tickets", kind: "webhook", match: ["*"], url }] },
  };
}

/** Without `secure: true`, the administrator writes the configuration of nats-server. */
function plainNatsConfig(site: SiteLayout, node: string): string {
  return natsServerConfig({
    name: node,
    cluster: CLUSTER,
    listen: `${addressOf(site, node)}:${PORTS.nats}`,
    clusterListen: `${addressOf(site, node)}:${PORTS.routes}`,
    routes: site.nodes.map((name) => `${addressOf(site, name)}:${PORTS.routes}`),
    storeDir: join(site.dir, node, "quorate-nats"),
  });
}
