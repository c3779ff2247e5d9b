/** Fences each node of a random site, and compares the result with the physical truth. */
import { parseCib } from "@quorate/cib";
import { assert } from "@quorate/core";
import { canFence } from "./can-fence.ts";
import { drawSite } from "./draw-site.ts";
import { type Fenced, fenceNode } from "./fence-node.ts";
import { siteCib } from "./site-cib.ts";
import type { Device, Site } from "./site.ts";

export interface CheckedFencing extends Fenced {
  readonly site: Site;
  readonly violations: readonly string[];
}

export function checkSite(seed: number): readonly CheckedFencing[] {
  const site = drawSite(seed);
  const parsed = parseCib(siteCib(site));
  assert(parsed.ok, "the CIB of a site is valid");
  return site.nodes.map((target) => {
    const fenced = fenceNode(site, parsed.value.cib, target);
    const found = [
      ...wrongCalls(fenced),
      ...wrongBoots(site, fenced),
      ...wrongResult(site, fenced),
    ];
    const violations = found.map((text) => `seed ${seed}, fencing of ${target}: ${text}`);
    return { ...fenced, site, violations };
  });
}

/** Returns the devices to which the ledger credits a success. */
export function confirmingDevices(site: Site, { replica }: Fenced): readonly Device[] {
  const record = replica.fences.find(({ outcome }) => outcome === "succeeded");
  const ids = record?.device?.split(",") ?? [];
  return site.devices.filter(({ id }) => ids.includes(id));
}

function* wrongCalls({ target, hardware }: Fenced): Generator<string> {
  for (const { gateway, device, action, switched } of hardware.calls) {
    const { agent } = device.unit;
    const what = `${action} of ${device.id} (${agent.name})`;
    if (switched !== null && switched !== target) yield `${what} reached ${switched}`;
    if (device.bannedFrom.includes(gateway)) yield `${what} ran on ${gateway}, which is banned`;
    if (agent.does === "isolation" && (action === "on" || action === "reboot"))
      yield `${what} ends an isolation`;
    if (action === "reboot" && agent.lacksStatus !== true && !device.parameters["quorate_cycle"])
      yield `${what} replaces a verified off`;
  }
}

/** After a reset that was reported as failed, the cluster must go on to its other devices. */
function* wrongBoots({ action }: Site, { boots }: Fenced): Generator<string> {
  const known = boots.filter(
    (call) => call.action !== "reboot" || call.device.unit.fault !== "fails-after-reset",
  );
  const isRepeated = new Set(boots.map(({ device }) => device)).size < boots.length;
  if (isRepeated || known.length > (action === "reboot" ? 1 : 0))
    yield `one ${action} made the machine boot ${boots.length} times`;
}

function* wrongResult(site: Site, fenced: Fenced): Generator<string> {
  const { target, replica, truth } = fenced;
  const record = replica.nodes.get(target)!;
  const [first] = replica.fences;
  if (first?.outcome !== "succeeded" && canFence(site, target))
    yield `a device can fence it, but: ${first?.detail ?? "no fencing was started"}`;
  if (record.condition !== "fenced") return;
  const effects = confirmingDevices(site, fenced).map(({ unit }) => unit.agent.does);
  if (effects.every((does) => does === "test")) yield "a heuristic alone counts as a fencing";
  if (effects.includes("nothing")) yield "an agent that proves nothing counts as a fencing";
  if (record.isIsolated !== true) {
    const hasCrashed = effects.includes("crash-watch") && site.crashed.includes(target);
    if (!truth!.hasEnded && !hasCrashed) yield "the ledger says that its boot ended, but it runs";
  } else if (!truth!.isIsolated) yield "the ledger says that it is isolated, but it has access";
  else if (effects.includes("power") || effects.includes("crash-watch"))
    yield "the ledger says that it is isolated, but its boot is known to have ended";
}
