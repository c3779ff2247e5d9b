/** The configuration that an administrator would write for a layout. */
import {
  type Device,
  type Layout,
  type Located,
  type Service,
  machinesOf,
  namesOf,
} from "./layout.ts";

const AGENTS = {
  bmc: "fence_ipmilan",
  powerman: "fence_powerman",
  pdu: "fence_apc",
  sbd: "fence_sbd",
} as const;

export function layoutCib(layout: Layout): string {
  const { devices, services, capacity, properties } = layout;
  const nodes = machinesOf(layout).map(
    (node) =>
      `<node id="${node.name}" uname="${node.name}">` +
      pairsXml("instance_attributes", node.name, labelOf(node)) +
      pairsXml("utilization", node.name, capacity === null ? {} : { slots: String(capacity) }) +
      "</node>",
  );
  const locations = [
    ...services.map(({ name, home }) => locationXml(name, home, "50")),
    ...[...services, ...devices].flatMap(({ name, bannedFrom }) =>
      bannedFrom.map((node) => locationXml(name, node, "-INFINITY")),
    ),
  ];
  const options = { "stonith-timeout": "5s", ...properties };
  return [
    '<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9"><configuration>',
    `<crm_config>${pairsXml("cluster_property_set", "options", options)}</crm_config>`,
    `<nodes>${nodes.join("")}</nodes>`,
    `<resources>${[...services.map(serviceXml), ...devices.map(deviceXml)].join("")}</resources>`,
    `<constraints>${locations.join("")}</constraints>`,
    layout.hasLevels ? topologyXml(layout) : "",
    "</configuration><status/></cib>",
  ].join("");
}

/** Short timeouts leave the predicted bound little slack. */
function serviceXml({ name, storage }: Service): string {
  const label = storage === null ? {} : { "failure-domains": storage };
  const operations = Object.entries({ start: "0", stop: "0", monitor: "10s" }).map(
    ([task, every]) => `<op id="${name}-${task}" name="${task}" interval="${every}" timeout="2s"/>`,
  );
  return (
    `<primitive id="${name}" class="ocf" provider="quorate" type="Simulated">` +
    pairsXml("meta_attributes", name, { "resource-stickiness": "10", priority: "1", ...label }) +
    pairsXml("utilization", name, { slots: "1" }) +
    `<operations>${operations.join("")}</operations></primitive>`
  );
}

function deviceXml(device: Device): string {
  const { name, kind, targets } = device;
  const parameters =
    kind === "sbd"
      ? { pcmk_off_timeout: "12s", pcmk_reboot_timeout: "12s" }
      : { ip: name, pcmk_host_list: targets.join(" ") };
  const meta = kind === "powerman" ? { "powered-by-target": "true" } : labelOf(device);
  return (
    `<primitive id="${name}" class="stonith" type="${AGENTS[kind]}">` +
    pairsXml("instance_attributes", name, parameters) +
    pairsXml("meta_attributes", name, meta) +
    `<operations><op id="${name}-monitor" name="monitor" interval="60s"/></operations></primitive>`
  );
}

/** Each kind of device is one level. */
function topologyXml({ workers, devices }: Layout): string {
  const levels = namesOf(workers).flatMap((node) => {
    const own = devices.filter(({ targets }) => targets.includes(node));
    return [...new Set(own.map(({ kind }) => kind))].map((kind, at) => {
      const ids = namesOf(own.filter((one) => one.kind === kind)).join(",");
      const id = `level-${node}-${kind}`;
      return `<fencing-level id="${id}" target="${node}" index="${at + 1}" devices="${ids}"/>`;
    });
  });
  return `<fencing-topology>${levels.join("")}</fencing-topology>`;
}

function labelOf({ room, isLabelled }: Located): object {
  return isLabelled ? { "failure-domains": room } : {};
}

function locationXml(id: string, node: string, score: string): string {
  return `<rsc_location id="${id}-on-${node}" rsc="${id}" node="${node}" score="${score}"/>`;
}

function pairsXml(tag: string, owner: string, values: object): string {
  const pairs = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${owner}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<${tag} id="${owner}-${tag}">${pairs.join("")}</${tag}>`;
}
