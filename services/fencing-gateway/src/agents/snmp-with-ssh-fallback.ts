/**
 * Drives one fence device over two protocols. If the first protocol fails, the second is tried in
 * the remaining time. If both fail, the result that leaves more doubt about whether the power was
 * switched is reported.
 */
import type { DeviceRun } from "@quorate/fencing-gateway";
import { ABORTED, type DeviceAdapter, isAborted } from "../device-adapter.ts";

const FIRST_SHARE = 0.4;
/** The minimum time needed for an SSH login. */
const SECOND_MS_MIN = 500;
/** Failure kinds, from least to most certain about whether the device was switched. */
const LEAST_CERTAIN = ["unknown", "unverified", "failed"] as const;

/**
 * Combines two adapters. The adapter `first` logs in with the parameters `snmp_user` and
 * `snmp_pass`, and the adapter `second` with `ssh_user` and `ssh_pass`.
 */
export function createHybrid(first: DeviceAdapter, second: DeviceAdapter): DeviceAdapter {
  return {
    async run(run, signal) {
      const startedMs = performance.now();
      const timeoutMs = Math.ceil(run.timeoutMs * FIRST_SHARE);
      const result = await first.run({ ...withSnmpUser(run), timeoutMs }, signal);
      if (isAborted(signal)) return ABORTED;
      const leftMs = Math.floor(run.timeoutMs - (performance.now() - startedMs));
      if (result.kind === "done" || leftMs < SECOND_MS_MIN) return result;
      const other = await second.run({ ...run, timeoutMs: leftMs }, signal);
      if (isAborted(signal)) return ABORTED;
      if (other.kind === "done") return other;
      const kind = LEAST_CERTAIN.find((one) => one === result.kind || one === other.kind)!;
      const detail = `by SNMP: ${result.detail}; by SSH: ${other.detail}`;
      // Only a query is refused for its host key, so nothing can have been switched
      if (other.kind === "failed" && other.hasChangedHostKey === true) return { ...other, detail };
      return { kind, detail };
    },
    close: () => {}, // the caller owns and closes both adapters
  };
}

function withSnmpUser(run: DeviceRun): DeviceRun {
  const { snmp_user: username, snmp_pass: password, ...rest } = run.device.parameters;
  const own = {
    ...(username === undefined ? {} : { username }),
    ...(password === undefined ? {} : { password }),
  };
  return { ...run, device: { ...run.device, parameters: { ...rest, ...own } } };
}
