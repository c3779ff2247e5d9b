/** Finds the dangers of guests under Debian's agent, which has no hook and checks no disk. */
import { readdir } from "node:fs/promises";
import { basename, join } from "node:path";
import { type AgentNeed, DEBIAN_GUEST_AGENT, type NodeFacts } from "@quorate/health";
import type { AgentCall } from "./agent-validator.ts";

/** Returns the same guest under Quorate's agent, whose validation reads its XML file, or null. */
export function asOwnGuest<Call extends AgentCall>(call: Call): Call | null {
  if (call.name !== DEBIAN_GUEST_AGENT) return null;
  return { ...call, provider: "quorate", name: "ocf:quorate:VirtualDomain" };
}

/** Knows a guest by the name of its file or resource, because that file may be on a hung disk. */
export async function autostartHazards(
  needs: readonly AgentNeed[],
  etc = "/etc",
): Promise<NodeFacts["unitHazards"]> {
  const guests = needs.filter(({ name }) => name === DEBIAN_GUEST_AGENT);
  if (guests.length === 0) return [];
  const names = new Set(
    guests.flatMap(({ resource, parameters }) => [
      resource,
      basename(parameters["config"] ?? "", ".xml"),
    ]),
  );
  const links = await readdir(join(etc, "libvirt/qemu/autostart")).catch(() => []);
  return links
    .map((link) => basename(link, ".xml"))
    .filter((guest) => names.has(guest))
    .map((guest) => ({
      agent: DEBIAN_GUEST_AGENT,
      text: `libvirt's autostart boots a second copy of the guest ${guest} with this host`,
      remedy: `virsh autostart --disable ${guest}`,
    }));
}
