/** Whatever the devices are, fencing reaches only its target, and succeeds wherever it can. */
import { expect, test } from "vitest";
import { AGENT_CLASSES } from "./agent-models.ts";
import { canFence } from "./can-fence.ts";
import { type CheckedFencing, checkSite, confirmingDevices } from "./check-site.ts";
import { type Device, hasNamesake } from "./site.ts";

const SEEDS = process.env["QUORATE_TEST_ALL_SEEDS"] === "1" ? 5_000 : 400;
const NEVER_FENCE = new Set(["refused", "unlisted without status"]);

const by = (fencing: CheckedFencing): readonly Device[] => confirmingDevices(fencing.site, fencing);
const isFenced = (fencing: CheckedFencing): boolean => by(fencing).length > 0;
const succeeds =
  (isWanted: (device: Device, fencing: CheckedFencing) => boolean) => (fencing: CheckedFencing) =>
    by(fencing).some((device) => isWanted(device, fencing));
const failsWithOnly =
  (isWanted: (device: Device, fencing: CheckedFencing) => boolean) => (fencing: CheckedFencing) =>
    !isFenced(fencing) && fencing.site.devices.every((device) => isWanted(device, fencing));

const CASES: Record<string, (fencing: CheckedFencing) => boolean> = {
  ...Object.fromEntries(
    AGENT_CLASSES.map((name) => [
      `an agent of the class "${name}"`,
      (NEVER_FENCE.has(name) ? failsWithOnly : succeeds)(({ unit }) => unit.agent.class === name),
    ]),
  ),
  ...Object.fromEntries(
    ["static-list", "dynamic-list", "status", "none"].map((check) => [
      `pcmk_host_check=${check}`,
      succeeds(({ hostCheck }) => hostCheck === check),
    ]),
  ),
  "a node that must be fenced": ({ site, target }) => canFence(site, target),
  "a fixed name without a host list": succeeds(
    ({ fixedPlug, hostList }, { target }) => fixedPlug === target && hostList.length === 0,
  ),
  "a fixed number with a host list": succeeds(
    ({ fixedPlug, hostList }) => Number(fixedPlug) > 0 && hostList.length === 1,
  ),
  "a host map": succeeds(({ hostMap }) => hostMap.size > 1),
  "an alias in the device's list": succeeds(
    ({ unit, hostMap }) => unit.agent.needsNumber === true && hostMap.size === 0,
  ),
  "an ambiguous name": ({ replica }) => /plugs have the name/.test(replica.fences[0]?.detail ?? ""),
  "a map that resolves an ambiguous name": succeeds(
    ({ unit, hostMap }, { target }) => hasNamesake(unit, target) && hostMap.has(target),
  ),
  "a machine outside the cluster": succeeds(({ unit }, { site }) =>
    unit.outlets.some(({ machine }) => !site.nodes.includes(machine)),
  ),
  "a ban of some gateways": succeeds(({ bannedFrom }, { target }) =>
    bannedFrom.some((node) => node !== target),
  ),
  "a ban of all gateways": failsWithOnly(({ bannedFrom }, { site, target }) =>
    site.nodes.every((node) => node === target || bannedFrom.includes(node)),
  ),
  "a heuristic alone": failsWithOnly(({ unit }) => unit.agent.does === "test"),
  "redundant power supplies": succeeds(({ unit }) => unit.isRedundant),
  "levels by pattern": succeeds((_, { site }) => site.hasPattern),
  "a dead device before one that works": succeeds(
    (_, { hardware }) => hardware.calls[0]!.device.unit.fault === "silent",
  ),
  "a cycle": ({ hardware }) =>
    hardware.boots.some(({ action, device }) => action === "reboot" && device.unit.agent.hasCycle),
  "a device that has not unfenced the node": failsWithOnly(
    ({ unit, hasUnfenced }) => unit.agent.needsUnfencing === true && !hasUnfenced,
  ),
};

test(`${SEEDS} random device sets agree with the physical truth, and include every case`, () => {
  const violations: string[] = [];
  let unseen = Object.entries(CASES);
  for (let seed = 0; seed < SEEDS; seed++) {
    const fencings = checkSite(seed);
    violations.push(...fencings.flatMap((fencing) => fencing.violations));
    unseen = unseen.filter(([, isCase]) => !fencings.some(isCase));
  }
  expect(violations.slice(0, 10)).toEqual([]);
  expect(unseen.map(([name]) => name)).toEqual([]);
});
