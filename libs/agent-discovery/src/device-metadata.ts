/** Describes all parameters of a fence device, whether it is built in or has an agent. */
import type { XmlElement } from "@quorate/cib";
import { isSecretName } from "@quorate/core";
import { builtInDeviceParameters, managerParameters } from "@quorate/fencing-gateway";
import type { AgentMetaData } from "@quorate/ocf";

type Parameter = AgentMetaData["parameters"][number];

/** Most devices need only these, so they come first. */
const HINTS: Readonly<Record<string, string>> = {
  ip: "The address or name of the device",
  username: "The account on the device",
  password: "Its password, or secret:NAME",
  pcmk_host_list: "The nodes that it can fence, such as node1 node2",
  pcmk_host_map: "The plug of each node, such as node1:1;node2:2",
};

/** `declared` is the agent's own metadata. Returns null for another class, or an unknown device. */
export function deviceMetaData(
  { attributes: { class: standard, type = "" } }: XmlElement,
  declared: AgentMetaData | null,
): AgentMetaData | null {
  if (standard !== "stonith") return null;
  const builtIn = builtInDeviceParameters(type);
  const texts = { version: "", ocfVersion: "", longDescription: "" };
  const about = { name: type, ...texts, shortDescription: "Built into Quorate", actions: [] };
  const own = builtIn === null ? declared : { ...about, parameters: builtIn.map(described) };
  if (own === null) return null;
  const common = managerParameters().filter(
    ({ name }) => name.startsWith("pcmk_") && !own.parameters.some((one) => one.name === name),
  );
  const rank = ({ name }: Parameter): number => Number(!Object.hasOwn(HINTS, name));
  const all = [...own.parameters, ...common.map(described)];
  return { ...own, parameters: all.toSorted((a, b) => rank(a) - rank(b)) };
}

function described(
  parameter: Pick<Parameter, "name" | "required" | "default" | "deprecated" | "obsoletes">,
): Parameter {
  const { name } = parameter;
  const texts = { shortDescription: HINTS[name] ?? "", longDescription: "" };
  const kind = { type: "string", options: [], uniqueGroup: null, reloadable: false };
  return { ...parameter, ...kind, ...texts, private: isSecretName(name) };
}
