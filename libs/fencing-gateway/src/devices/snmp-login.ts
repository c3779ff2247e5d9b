/** The SNMP version and community of the built-in PDU drivers. */
import type { XmlElement } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import type { FenceDevice } from "../types.ts";
import { writtenDevices } from "./configured-devices.ts";
import { deviceIssue } from "./device-issue.ts";

/** A stored device may lack a community, and must still fence. It then uses this one. */
export const FACTORY_COMMUNITY = "private";

const SNMP_AGENTS: readonly string[] = ["apc-pdu-snmp", "apc-pdu-hybrid"];

/** Returns `1`, `2c`, `3`, or an invalid value of `snmp_version`. */
export function snmpVersionOf(parameters: FenceDevice["parameters"]): string {
  const has = (name: string): boolean => parameters[name] !== undefined;
  const hasUser = has("username") || has("login");
  const implied = hasUser && (has("snmp_sec_level") || !has("community")) ? "3" : "1";
  const version = parameters["snmp_version"] ?? implied;
  return version === "2" ? "2c" : version;
}

/** Returns the parameters that `apc-pdu-hybrid` uses for SNMP. */
export function withSnmpUser(parameters: FenceDevice["parameters"]): FenceDevice["parameters"] {
  const { snmp_user: username, snmp_pass: password, ...rest } = parameters;
  return {
    ...rest,
    ...(username === undefined ? {} : { username }),
    ...(password === undefined ? {} : { password }),
  };
}

/** Returns a warning for each device that needs a community and has none, in CIB order. */
export function missingCommunityWarnings(root: XmlElement): readonly Issue[] {
  const problem =
    `has no community, which SNMP v1 and v2c need. Anybody can guess the factory's ` +
    `"${FACTORY_COMMUNITY}". Set community=secret:NAME`;
  return writtenDevices(root)
    .filter(({ device }) => lacksCommunity(device))
    .map(({ element }) => deviceIssue("warning", element, problem));
}

function lacksCommunity({ agent, parameters }: FenceDevice): boolean {
  if (!SNMP_AGENTS.includes(agent) || parameters["community"]) return false;
  const used = agent === "apc-pdu-hybrid" ? withSnmpUser(parameters) : parameters;
  return ["1", "2c"].includes(snmpVersionOf(used));
}
