/**
 * One device by two ways: what the first does not get done, the second tries in the time that is
 * left. What the first left in doubt stays in doubt unless the second gets through.
 */
import type { DeviceRun } from "@quorate/fencing-gateway";
import { ABORTED, type DeviceAdapter, isAborted } from "../device-adapter.ts";

const FIRST_SHARE = 0.4;
/** With less time nobody logs in. */
const SECOND_MS_MIN = 500;
/** First what says least about whether the device was switched. */
const LEAST_CERTAIN = ["unknown", "unverified", "failed"] as const;

/**
 * Of the parameters, `snmp_user` and `snmp_pass` are for the first, `ssh_user` and `ssh_pass` for
 * the second.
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
      return { kind, detail: `by SNMP: ${result.detail}; by SSH: ${other.detail}` };
    },
    close: () => {}, // both are closed by whoever made them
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
