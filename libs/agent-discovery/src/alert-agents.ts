/**
 * Checks the alert agents in the CIB's `alerts` section. Alert agents run on whichever node is the
 * DC, so they must be installed on every node.
 */
import { existsSync } from "node:fs";
import { type XmlElement, attribute, child, children } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { isExecutable } from "@quorate/machine/agents";

/** Returns a warning for each alert agent in the CIB `root` that cannot run on this machine. */
export async function alertAgentWarnings(root: XmlElement): Promise<readonly Issue[]> {
  const configuration = child(root, "configuration");
  const section = configuration === null ? null : child(configuration, "alerts");
  const alerts = section === null ? [] : children(section, "alert");
  const found = await Promise.all(
    alerts.map(async (alert): Promise<readonly Issue[]> => {
      const flaw = await flawOf(attribute(alert, "path") ?? "");
      if (flaw === null) return [];
      const id = attribute(alert, "id");
      const path = `/cib/configuration//alert[@id="${id}"]`;
      return [{ severity: "warning", path, place: alert.place, message: `alert ${id}: ${flaw}` }];
    }),
  );
  return found.flat();
}

async function flawOf(path: string): Promise<string | null> {
  if (!path.startsWith("/")) return `${path} is not an absolute path, so the agent is never run`;
  if (await isExecutable(path)) return null;
  if (!existsSync(path)) return `there is no ${path} on this machine; each node needs it`;
  return `${path} is not executable on this machine: chmod +x ${path}`;
}
