/**
 * Decides whether a node must get fenced, from the physical truth and the rules of ADR 0011. It
 * uses none of the product's code. The cluster may also succeed in cases that this leaves out.
 */
import type { NodeName } from "@quorate/core";
import { type Device, type Site, hasNamesake, outletsCalled, soleOutlet } from "./site.ts";

export function canFence(site: Site, target: NodeName): boolean {
  const levels = site.topology.get(target) ?? site.devices.map((device) => [device]);
  return levels.some(
    (level) =>
      level.every((device) => works(site, device, target)) &&
      level.some(({ unit }) => unit.agent.does !== "test"),
  );
}

function works({ nodes, crashed }: Site, device: Device, target: NodeName): boolean {
  const { unit, bannedFrom, hasUnfenced, parameters } = device;
  const { agent, fault } = unit;
  const isCycle = parameters["quorate_cycle"] === "true";
  if (agent.does === "nothing") return false;
  if (fault === "fails-after-reset" ? isCycle : fault !== null) return false;
  if (nodes.every((node) => node === target || bannedFrom.includes(node))) return false;
  if (agent.needsUnfencing === true && !hasUnfenced) return false;
  // As in Pacemaker, an empty static list covers no node
  if (device.hostCheck === "static-list" && namedBy(device).length === 0) return false;
  if (agent.does === "crash-watch" && !crashed.includes(target)) return false;
  if (agent.does === "test" || agent.does === "crash-watch") return observes(device, target);
  const sole = soleOutlet(device);
  if (sole === undefined) return selects(device, target);
  return sole.machine === target && isKnownToBe(device, target);
}

function observes({ fixedPlug, hostList }: Device, target: NodeName): boolean {
  if (fixedPlug !== null) return fixedPlug === target;
  return hostList.includes(target) || hostList.length === 0;
}

/** True if the configuration or the device's list shows which node its only machine is. */
function isKnownToBe(device: Device, target: NodeName): boolean {
  const { unit, fixedPlug, hostCheck } = device;
  const named = namedBy(device);
  const isNamed = named.length === 1 || fixedPlug?.toLowerCase() === target;
  if (hostCheck === "dynamic-list") return isListed(device, target) && (isNamed || !named.length);
  if (hostCheck === "status") return isNamed && unit.agent.lacksStatus !== true;
  return isNamed || (hostCheck === null && named.length === 0 && isListed(device, target));
}

/** True if a device with several plugs can be told which one is the target's. */
function selects(device: Device, target: NodeName): boolean {
  const { unit, hostMap, hostCheck } = device;
  const { lacksList, lacksStatus } = unit.agent;
  const named = namedBy(device);
  const isAccepted = outletsCalled(unit, hostMap.get(target) ?? target)[0]?.machine === target;
  const byDefault = lacksList === true ? "status" : "dynamic-list";
  switch (hostCheck ?? (named.length > 0 ? "static-list" : byDefault)) {
    case "static-list":
      return isAccepted && named.includes(target);
    case "dynamic-list":
      return isListed(device, target);
    case "status":
      return isAccepted && lacksStatus !== true;
    case "none":
      return isAccepted;
  }
}

/** True if the device's list has the target's name or mapped plug exactly once. */
function isListed({ unit, hostMap }: Device, target: NodeName): boolean {
  if (unit.agent.lacksList === true) return false;
  if (hostMap.has(target)) return true;
  return (
    !hasNamesake(unit, target) && unit.outlets.some((one) => one.label.toLowerCase() === target)
  );
}

function namedBy({ hostList, hostMap }: Device): readonly NodeName[] {
  return [...hostList, ...hostMap.keys()];
}
