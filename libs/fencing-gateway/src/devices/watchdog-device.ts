/** The watchdog as a pseudo fence device. */
import type { FenceDevice } from "../types.ts";

/** Represents the watchdog in fence plans, the ledger and events, like a device from the CIB. */
export const WATCHDOG_DEVICE: FenceDevice = {
  id: "watchdog",
  agent: "watchdog",
  parameters: {},
};
