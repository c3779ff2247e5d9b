/** `quorate fence list`: shows the configured fence devices. It contacts none of them. */
import { type Cli, EXIT, type OutputOption, fetchCib } from "@quorate/cli";
import {
  allFenceDevices,
  disabledDevices,
  fencePlanReport,
  isFencingEnabled,
} from "@quorate/fencing-gateway";
import type { Cib } from "@quorate/cib";
import { alignColumns } from "../../output/align-columns.ts";

/** Leaves out the device's parameters, because they include passwords. */
interface ListedDevice {
  readonly id: string;
  readonly agent: string;
  readonly isEnabled: boolean;
  /** The nodes whose fence plan uses the device. */
  readonly nodes: readonly string[];
  /** True if the device is asked first, and fences only those of the nodes that it knows. */
  readonly isLookedUp: boolean;
}

export async function listFenceDevices(cli: Cli, { outputAs }: OutputOption): Promise<number> {
  const cib = await fetchCib(await cli.client());
  const devices = listedDevices(cib);
  const isEnabled = isFencingEnabled(cib.root);
  if (outputAs === "json") {
    cli.printJson({ isEnabled, devices });
    return EXIT.ok;
  }
  if (!isEnabled) cli.printLine("FENCING IS DISABLED, so no device is used");
  if (devices.length === 0)
    cli.printLine("No fence device is configured. Add one with `quorate fence create`");
  const rows = devices.map((device) => [device.id, device.agent, targetsText(device)]);
  for (const line of alignColumns(rows)) cli.printLine(line);
  return EXIT.ok;
}

function listedDevices(cib: Cib): readonly ListedDevice[] {
  const disabled = new Set(disabledDevices(cib.root).map(({ id }) => id));
  const uses = fencePlanReport(cib).flatMap(({ node, levels }) =>
    levels.flatMap(({ devices }) => devices.map((device) => ({ ...device, node }))),
  );
  return allFenceDevices(cib.root).map(({ id, agent }) => {
    const own = uses.filter((use) => use.id === id);
    return {
      id,
      agent,
      isEnabled: !disabled.has(id),
      nodes: [...new Set(own.map(({ node }) => node))],
      isLookedUp: own.some(({ isLookedUp }) => isLookedUp),
    };
  });
}

function targetsText({ isEnabled, nodes, isLookedUp }: ListedDevice): string {
  if (!isEnabled) return "disabled";
  if (nodes.length === 0) return "used for no node";
  return `for ${nodes.join(", ")}${isLookedUp ? " (if the device knows them)" : ""}`;
}
