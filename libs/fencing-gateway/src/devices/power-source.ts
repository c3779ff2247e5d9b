/** How the power of a fence device and that of its targets are related. Only reports use this. */
import { type Cib, effectiveMeta, parseBoolean } from "@quorate/cib";
import { AGENT_TABLE, PDU_AGENTS } from "../agents/agent-table.ts";
import type { FenceDevice } from "../types.ts";
import { describeDevice } from "./device-description.ts";

/** The cluster-glue plug-ins for BMCs. */
const BMC_PLUGINS = /^external\/(?:ipmi|riloe|ibmrsa|ibmrsa-telnet|drac5)$/;

/** Returns the meta attribute `powered-by-target`, or null if it is not set. */
export function statedPoweredByTarget(cib: Cib, { id }: FenceDevice): boolean | null {
  return parseBoolean(effectiveMeta(cib, id, "powered-by-target") ?? "");
}

/** True if the device cannot fence a node that has lost its power, as a BMC cannot. */
export function isPoweredByTarget(cib: Cib, device: FenceDevice): boolean {
  if (describeDevice(device).effect === "observes-crash") return true;
  return statedPoweredByTarget(cib, device) ?? isBmc(device);
}

/** True if the device's targets draw their power from it. An unknown power switch is a PDU. */
export function isPdu(cib: Cib, device: FenceDevice): boolean {
  const { agent } = device;
  if (describeDevice(device).effect !== "ends-boot" || isPoweredByTarget(cib, device)) return false;
  return PDU_AGENTS.has(agent) || !(AGENT_TABLE.has(agent) || agent.startsWith("external/"));
}

/** Ignores the parameters, because with `port_as_ip` each plug is still a BMC. */
function isBmc({ agent }: FenceDevice): boolean {
  return AGENT_TABLE.get(agent)?.addressing === "one-machine" || BMC_PLUGINS.test(agent);
}
