/** The watchdog as a pseudo fence device. */
import type { FenceDevice } from "../types.ts";

/** Stands in plans, ledger and events where devices of the CIB do. */
export const WATCHDOG_DEVICE: FenceDevice = {
  id: "watchdog",
  agent: "watchdog",
  parameters: {},
};
