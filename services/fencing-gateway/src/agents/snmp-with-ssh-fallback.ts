/**
 * Drives one fence device over two protocols. If the first protocol fails, the second is tried in
 * the remaining time. If both fail, the result that leaves more doubt about whether the power was
 * switched is reported.
 */
import { type DeviceResult, withSnmpUser } from "@quorate/fencing-gateway";
import { ABORTED, type DeviceAdapter, isAborted } from "../device-adapter.ts";

const FIRST_SHARE = 0.4;
/** The minimum time needed for an SSH login. */
const SECOND_MS_MIN = 500;
/** Failure kinds, from least to most certain about whether the device was switched. */
const LEAST_CERTAIN = ["unknown", "unverified", "failed"] as const;
const UNTESTED: DeviceResult = { kind: "unknown", detail: "no time is left to test SSH" };

/**
 * Combines two adapters. The adapter `first` logs in with the parameters `snmp_user` and
 * `snmp_pass`, and the adapter `second` with `ssh_user` and `ssh_pass`.
 */
export function createHybrid(first: DeviceAdapter, second: DeviceAdapter): DeviceAdapter {
  return {
    async run(run, signal) {
      const startedMs = performance.now();
      const timeoutMs = Math.ceil(run.timeoutMs * FIRST_SHARE);
      const device = { ...run.device, parameters: withSnmpUser(run.device.parameters) };
      const result = await first.run({ ...run, device, timeoutMs }, signal);
      if (isAborted(signal)) return ABORTED;
      const leftMs = Math.floor(run.timeoutMs - (performance.now() - startedMs));
      const isTest = run.checksPermission === true;
      if (result.kind === "done" && (!isTest || result.maySwitch === true)) return result;
      if (leftMs < SECOND_MS_MIN) return isTest ? UNTESTED : result;
      const other = await second.run({ ...run, timeoutMs: leftMs }, signal);
      if (isAborted(signal)) return ABORTED;
      if (isTest) return eitherPermission(result, other);
      if (other.kind === "done") return other;
      const kind = LEAST_CERTAIN.find((one) => one === result.kind || one === other.kind)!;
      const detail = bothDetails(result, other);
      // Only a query is refused for its host key, so nothing can have been switched
      if (other.kind === "failed" && other.hasChangedHostKey === true) return { ...other, detail };
      return { kind, detail };
    },
    close: () => {}, // the caller owns and closes both adapters
  };
}

/** The device may switch if either protocol may, and may not if each is denied or unusable. */
function eitherPermission(first: DeviceResult, second: DeviceResult): DeviceResult {
  if (second.kind === "done" && second.maySwitch === true) return second;
  const detail = bothDetails(first, second);
  const isDenied = (one: DeviceResult): boolean => one.kind === "done" && one.maySwitch === false;
  const denial = [first, second].find(isDenied);
  const isUndecided = [first, second].some((one) => one.kind === "done" && !isDenied(one));
  return denial === undefined || isUndecided ? { kind: "unknown", detail } : { ...denial, detail };
}

function bothDetails(first: DeviceResult, second: DeviceResult): string {
  return `by SNMP: ${first.detail}; by SSH: ${second.detail}`;
}
