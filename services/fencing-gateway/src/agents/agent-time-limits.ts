/**
 * The library of the standard fence agents gives up after 3 to 20 s by default, whatever the CIB
 * allows. These settings remove its defaults, so that the timeouts in the CIB rule. Source:
 * fence-agents 4.12 and 4.16.
 */
import { AGENT_TABLE, type FenceDevice, describeDevice } from "@quorate/fencing-gateway";

type Settings = Readonly<Record<string, string>>;

const LIMITS: readonly string[] = ["login_timeout", "shell_timeout", "power_timeout"];

export function withoutDefaultLimits(device: FenceDevice): {
  readonly environment: Settings;
  readonly parameters: Settings;
} {
  const isSet = (name: string): boolean =>
    [name, name.replace("_", "-")].some((one) => (device.parameters[one] ?? "") !== "");
  if (!describeDevice(device).canDisableTimeouts || isSet("disable_timeout"))
    return { environment: {}, parameters: {} };
  // With Pacemaker's variable, the library would also drop the limits that the device sets. But
  // an unlisted agent may read 0 as a limit that has already expired.
  if (!LIMITS.some(isSet) || !AGENT_TABLE.has(device.agent))
    return { environment: { PCMK_service: "pacemaker-fenced" }, parameters: {} };
  const unlimited = LIMITS.filter((name) => !isSet(name)).map((name) => [name, "0"]);
  return { environment: {}, parameters: Object.fromEntries(unlimited) };
}
