/**
 * Whether a machine behind `external/ipmi` has power: the plug-in only writes that into its log, so
 * the BMC is asked with the tool and the parameters that the plug-in uses.
 */
import type { DeviceResult, FenceDevice } from "@quorate/fencing-gateway";
import type { RunResult } from "@quorate/runtime";

export interface IpmiCall {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** `env`: what the plug-in is given. The password does not go where every process can read it. */
export function ipmiStatus(
  { parameters }: FenceDevice,
  env: Readonly<Record<string, string>>,
): IpmiCall {
  const { ipmitool, ipaddr = "", userid = "", passwd = "", passwd_method, priv } = parameters;
  const isFile = passwd_method === "file";
  const login = ["-H", ipaddr, "-U", userid, ...(isFile ? ["-f", passwd] : ["-E"])];
  const level = priv === undefined || priv === "" ? [] : ["-L", priv];
  return {
    command: ipmitool || "ipmitool",
    args: ["-I", parameters["interface"] || "lan", ...login, ...level, "power", "status"],
    env: isFile ? env : { ...env, IPMI_PASSWORD: passwd },
  };
}

/** Source: ipmitool, ipmi_chassis.c: "Chassis Power is on". */
export function withPower(read: DeviceResult, { stdout }: RunResult): DeviceResult {
  if (read.kind !== "done") return read;
  const [, state] = /\bis (on|off)\s*$/.exec(stdout) ?? [];
  if (state === undefined) return { kind: "unknown", detail: "the BMC does not say on or off" };
  return { ...read, powered: state === "on", detail: `the BMC says ${state}` };
}
