/** Writes the CIB of a site, in which every node runs a resource. */
import type { NodeName } from "@quorate/core";
import {
  AGENT_READINGS_ATTRIBUTE,
  type AgentReading,
  declaredActionsOf,
  formatAgentReadings,
} from "@quorate/fencing-gateway";
import type { AgentModel } from "./agent-models.ts";
import type { Device, Level, Site } from "./site.ts";

export function siteCib(site: Site): string {
  const { nodes, devices } = site;
  const configuration = [
    "<crm_config/>",
    `<nodes>${nodes.map((node) => `<node id="${node}" uname="${node}"/>`).join("")}</nodes>`,
    `<resources>${devices.map(deviceXml).join("")}</resources>`,
    `<constraints>${devices.flatMap(bansXml).join("")}</constraints>`,
    topologyXml(site),
  ];
  return (
    '<cib admin_epoch="0" epoch="1" num_updates="0">' +
    `<configuration>${configuration.join("")}</configuration>` +
    `<status>${nodes.map((node) => stateXml(node, devices)).join("")}</status></cib>`
  );
}

function deviceXml(device: Device): string {
  const { id, unit, hostMap } = device;
  const parameters = pairsXml("instance_attributes", `${id}-parameters`, {
    [device.plugParameter]: device.fixedPlug ?? "",
    pcmk_host_list: device.hostList.join(" "),
    pcmk_host_map: [...hostMap].map((entry) => entry.join(":")).join(";"),
    pcmk_host_check: device.hostCheck ?? "",
    ...device.parameters,
  });
  const provides = device.providesUnfencing ? "unfencing" : "";
  const meta = pairsXml("meta_attributes", `${id}-meta`, { provides });
  const type = unit.agent.name;
  return `<primitive id="${id}" class="stonith" type="${type}">${parameters}${meta}</primitive>`;
}

/** The first ban names its node, and the others use a rule. */
function bansXml({ id, bannedFrom }: Device): readonly string[] {
  return bannedFrom.map((node, at) => {
    const ban = `${id}-not-on-${node}`;
    const start = `<rsc_location id="${ban}" rsc="${id}"`;
    if (at === 0) return `${start} node="${node}" score="-INFINITY"/>`;
    const test = `<expression id="${ban}-test" attribute="#uname" operation="eq" value="${node}"/>`;
    return `${start}><rule id="${ban}-rule" score="-INFINITY">${test}</rule></rsc_location>`;
  });
}

function topologyXml({ topology, hasPattern }: Site): string {
  const entries = [...topology].slice(0, hasPattern ? 1 : topology.size);
  const levelXml = (node: NodeName, level: Level, index: number): string => {
    const target = hasPattern ? 'target-pattern="node.*"' : `target="${node}"`;
    const ids = level.map(({ id }) => id).join(",");
    return `<fencing-level id="${node}-${index}" ${target} index="${index}" devices="${ids}"/>`;
  };
  const all = entries.flatMap(([node, levels]) =>
    levels.map((level, at) => levelXml(node, level, at + 1)),
  );
  return all.length === 0 ? "" : `<fencing-topology>${all.join("")}</fencing-topology>`;
}

function stateXml(node: NodeName, devices: readonly Device[]): string {
  const readings = new Map(devices.flatMap(({ unit }) => readingOf(unit.agent)));
  const attributes = pairsXml("instance_attributes", `status-${node}`, {
    [AGENT_READINGS_ATTRIBUTE]: formatAgentReadings(readings) ?? "",
  });
  return (
    `<node_state id="${node}" uname="${node}" in_ccm="true">` +
    `<transient_attributes id="${node}">${attributes}</transient_attributes>` +
    `<lrm id="${node}"><lrm_resources>` +
    '<lrm_resource id="db" class="ocf" provider="quorate" type="Simulated">' +
    '<lrm_rsc_op id="db_last_0" operation="start" call-id="1" rc-code="0" interval="0"/>' +
    "</lrm_resource></lrm_resources></lrm></node_state>"
  );
}

function readingOf({ name, metadata, needsUnfencing }: AgentModel): [string, AgentReading][] {
  if (metadata === undefined) return [];
  if (metadata === "unreadable") return [[name, metadata]];
  const automatic = needsUnfencing === true ? ({ isAutomatic: true } as const) : {};
  const actions = metadata.map((one) => ({ name: one, ...(one === "on" ? automatic : {}) }));
  return [[name, declaredActionsOf(actions)!]];
}

/** Leaves out the empty values. */
function pairsXml(element: string, id: string, values: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(values)
    .filter(([, value]) => value !== "")
    .map(([name, value], at) => {
      const escaped = value.replaceAll('"', "&quot;");
      return `<nvpair id="${id}-${at}" name="${name}" value="${escaped}"/>`;
    });
  return `<${element} id="${id}">${pairs.join("")}</${element}>`;
}
