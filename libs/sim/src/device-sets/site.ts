/** The physical truth of a cluster's fence devices, and what its administrator wrote about them. */
import type { NodeName } from "@quorate/core";
import type { AgentModel } from "./agent-models.ts";

export interface Outlet {
  readonly number: string;
  /** The name that the device has for the outlet, or "". */
  readonly label: string;
  /** A node, or a machine outside the cluster. */
  readonly machine: string;
}

/** One piece of hardware, such as a PDU, a hypervisor or a BMC. Several devices may share it. */
export interface Unit {
  readonly agent: AgentModel;
  readonly outlets: readonly Outlet[];
  /**
   * - `refuses`, `silent`: every call fails, at once or by a timeout.
   * - `fails-after-reset`: a one-step reboot works, but the agent exits with an error.
   */
  readonly fault: "refuses" | "silent" | "fails-after-reset" | null;
  /** True for each of two PDUs that feed redundant power supplies. */
  readonly isRedundant: boolean;
}

export type HostCheck = "static-list" | "dynamic-list" | "status" | "none";

/** How a device's configuration selects machines. */
export interface Hosts {
  readonly fixedPlug: string | null;
  readonly hostList: readonly NodeName[];
  readonly hostMap: ReadonlyMap<NodeName, string>;
  readonly hostCheck: HostCheck | null;
}

/** A `stonith` primitive. */
export interface Device extends Hosts {
  readonly id: string;
  readonly unit: Unit;
  /** The parameter that holds `fixedPlug`. */
  readonly plugParameter: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly bannedFrom: readonly NodeName[];
  readonly providesUnfencing: boolean;
  /** False if the device was added so recently that it has unfenced no node yet. */
  readonly hasUnfenced: boolean;
}

export type Level = readonly Device[];

export interface Site {
  readonly nodes: readonly NodeName[];
  readonly devices: readonly Device[];
  /** The fencing levels of the nodes that have some. */
  readonly topology: ReadonlyMap<NodeName, readonly Level[]>;
  /** True if all nodes have the same levels, which are written once with `target-pattern`. */
  readonly hasPattern: boolean;
  readonly action: "off" | "reboot";
  /** The nodes whose kernel has crashed by the time they are fenced. */
  readonly crashed: readonly NodeName[];
}

/** Returns the outlets that a plug could mean, in the order in which an agent finds them. */
export function outletsCalled({ agent, outlets }: Unit, plug: string): readonly Outlet[] {
  const isNamed = ({ label }: Outlet): boolean =>
    agent.needsNumber !== true && label.toLowerCase() === plug.toLowerCase();
  return outlets.filter((outlet) => outlet.number === plug || isNamed(outlet));
}

/** Returns the outlet to which a device sends every request, or undefined if it has none. */
export function soleOutlet({ unit, fixedPlug }: Device): Outlet | undefined {
  if (unit.agent.isBmc === true) return unit.outlets[0];
  return fixedPlug === null ? undefined : outletsCalled(unit, fixedPlug)[0];
}

/** True if several outlets have the node's name. */
export function hasNamesake({ outlets }: Unit, node: NodeName): boolean {
  return outlets.filter(({ label }) => label.toLowerCase() === node).length > 1;
}
