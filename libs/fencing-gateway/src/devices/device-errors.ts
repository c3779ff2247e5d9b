/** Finds the fence devices that a running cluster refuses when they are configured. */
import { type XmlElement, isTrue, parseBoolean } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { AGENT_TABLE } from "../agents/agent-table.ts";
import type { FenceDevice } from "../types.ts";
import { isTwoNodeCib } from "./cluster-nodes.ts";
import { writtenDevices } from "./configured-devices.ts";
import {
  CONFIRMATIONS,
  CONFIRMATION_PARAMETER,
  CYCLE_PARAMETER,
  EFFECT_PARAMETER,
  FENCE_EFFECTS,
  describeDevice,
} from "./device-description.ts";
import { deviceIssue } from "./device-issue.ts";

/** Returns the errors in CIB order. */
export function fencingErrors(root: XmlElement): Issue[] {
  return writtenDevices(root).flatMap(({ device, element }) =>
    [agentError(device), ...statementErrors(device), cycleError(device, root)]
      .filter((error) => error !== null)
      .map((error) => deviceIssue("error", element, error)),
  );
}

function agentError(device: FenceDevice): string | null {
  const { refusal } = describeDevice(device);
  return refusal === null ? null : `cannot be used safely: ${refusal}`;
}

function statementErrors({ agent, parameters }: FenceDevice): readonly (string | null)[] {
  const listed = AGENT_TABLE.get(agent);
  const check = (name: string, allowed: readonly string[], known?: string): string | null => {
    const value = parameters[name];
    if (value === undefined || value === known) return null;
    if (known !== undefined)
      return `cannot have ${name}=${value}: for ${agent} it is "${known}". Remove the parameter`;
    if (allowed.includes(value)) return null;
    return `has an invalid ${name}: expected one of ${allowed.join(", ")}`;
  };
  return [
    check(EFFECT_PARAMETER, FENCE_EFFECTS, listed?.effect),
    check(CONFIRMATION_PARAMETER, CONFIRMATIONS, listed?.confirmation),
  ];
}

function cycleError({ parameters }: FenceDevice, root: XmlElement): string | null {
  const value = parameters[CYCLE_PARAMETER];
  if (value === undefined) return null;
  if (parseBoolean(value) === null)
    return `has an invalid ${CYCLE_PARAMETER}: expected true or false`;
  if (!isTrue(value) || !isTwoNodeCib(root)) return null;
  return (
    `cannot have ${CYCLE_PARAMETER}=true in two-node mode: a node continues alone only after it ` +
    "has seen its peer off. Remove the parameter"
  );
}
