/**
 * Finds out whether a login may switch, in a call of its own after the power has been read. A test
 * that fails or hangs then cannot lose the reading.
 */
import { ABORTED, type DeviceAdapter, isAborted } from "./device-adapter.ts";

/** The share of the remaining time that the test may use. The rest is for the reply. */
const TEST_SHARE = 0.8;

/** `adapter` sets `maySwitch` in a `status` with `checksPermission`, if the device shows it. */
export function withPermissionCheck(adapter: DeviceAdapter): DeviceAdapter {
  return {
    async run(run, signal) {
      const { checksPermission, ...plain } = run;
      const startedMs = performance.now();
      const reading = await adapter.run(plain, signal);
      if (checksPermission !== true || reading.kind !== "done" || reading.powered === null)
        return reading;
      const timeoutMs = Math.floor((run.timeoutMs - (performance.now() - startedMs)) * TEST_SHARE);
      if (timeoutMs < 1) return reading;
      const test = await adapter.run({ ...run, timeoutMs }, signal);
      if (isAborted(signal)) return ABORTED;
      if (test.kind !== "done" || test.maySwitch === undefined) return reading;
      const detail = test.maySwitch ? reading.detail : `${reading.detail}, but ${test.detail}`;
      return { ...reading, maySwitch: test.maySwitch, detail };
    },
    close: () => adapter.close(),
  };
}
