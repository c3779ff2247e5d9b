/**
 * Reads the power state of a machine behind `external/ipmi`. The plug-in only logs that state, so
 * we query the BMC with the same ipmitool and parameters that the plug-in uses.
 */
import type { DeviceResult, DeviceRun, FenceDevice } from "@quorate/fencing-gateway";
import type { RunResult } from "@quorate/runtime";

export interface IpmiCall {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/**
 * Returns the ipmitool command that reads the power state. `env` is the plug-in's environment. The
 * password is kept off the command line, where any process could read it.
 */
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

/**
 * Adds the power state from ipmitool's output ("Chassis Power is on") to the result. Source:
 * ipmitool, ipmi_chassis.c.
 */
export function withPower(read: DeviceResult, { stdout }: RunResult): DeviceResult {
  if (read.kind !== "done") return read;
  const [, state] = /\bis (on|off)\s*$/.exec(stdout) ?? [];
  if (state === undefined) return { kind: "unknown", detail: "the BMC reports neither on nor off" };
  return { ...read, powered: state === "on", detail: `the BMC reports ${state}` };
}

/**
 * A BMC opens a session only at a level that the account has, so a reading proves the level in
 * `priv`. Switching needs OPERATOR. Source: IPMI 2.0, appendix G.
 */
export function withPrivilege(read: DeviceResult, run: DeviceRun): DeviceResult {
  if (read.kind !== "done" || run.checksPermission !== true) return read;
  const level = run.device.parameters["priv"] || "ADMINISTRATOR";
  if (/^(?:operator|administrator)\+?$/i.test(level)) return { ...read, maySwitch: true };
  if (!/^(?:user|callback)\+?$/i.test(level)) return read;
  const detail = `${read.detail}, but priv=${level} may only read. Set priv=OPERATOR`;
  return { ...read, maySwitch: false, detail };
}
