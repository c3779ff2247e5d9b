/**
 * Splits a fence agent call for several outlets (such as `2,3`, for a node with two power supplies)
 * into one call per outlet. Otherwise most SNMP agents would switch and read only the first outlet,
 * yet report that all outlets are off. Source: fence-agents 4.12.
 */
import { type DeviceRun, describeDevice } from "@quorate/fencing-gateway";

export function splitByOutlet(run: DeviceRun): readonly DeviceRun[] {
  const { device, plug } = run;
  if (plug === null || !describeDevice(device).takesOnePlug) return [run];
  const plugs = plug.split(device.parameters["plug_separator"] || ",");
  if (plugs.length === 1) return [run];
  return plugs.map((part) => {
    const one = part.trim();
    // A fixed plug parameter overrides the run's plug, so it must be split too.
    const parameters = Object.entries(device.parameters).map(([name, value]) => {
      const isFixed = value === plug && ["port", "plug"].includes(name);
      return [name, isFixed ? one : value] as const;
    });
    return { ...run, plug: one, device: { ...device, parameters: Object.fromEntries(parameters) } };
  });
}
