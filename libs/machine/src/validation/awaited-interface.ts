/** Recognises a complaint about a network interface that an earlier resource may create. */
import { readFile } from "node:fs/promises";
import type { Cib } from "@quorate/cib";
import { createsNoInterface, predecessorsIn, preflightNeeds } from "@quorate/health";

/** Returns the interface and the nearest resource that may create it, or null. */
export async function awaitsInterface(
  cib: Cib,
  { resource, complaint }: { readonly resource: string; readonly complaint: string },
): Promise<{ readonly name: string; readonly creator: string } | null> {
  const agents = new Map(preflightNeeds(cib, []).agents.map((need) => [need.resource, need]));
  const { nic, interface: named, vlan_interface: lower } = agents.get(resource)?.parameters ?? {};
  const name = (nic ?? named ?? lower ?? "").replace(/:.*/, "");
  if (name === "" || !complaint.includes(name) || (await hasInterface(name))) return null;
  const before = predecessorsIn(cib);
  const earlier = new Set(before.get(resource));
  for (const creator of earlier) {
    if (!createsNoInterface(agents.get(creator)?.type ?? "")) return { name, creator };
    for (const id of before.get(creator) ?? []) earlier.add(id);
  }
  return null;
}

async function hasInterface(name: string): Promise<boolean> {
  const table = await readFile("/proc/net/dev", "utf8").catch(() => "");
  return table.split("\n").some((line) => line.trimStart().startsWith(`${name}:`));
}
