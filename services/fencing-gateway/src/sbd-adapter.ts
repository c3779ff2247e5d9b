/** Connects the SBD driver of @quorate/fencing-gateway to this machine's disks. */
import { randomUUID } from "node:crypto";
import { type SbdSender, runSbd } from "@quorate/fencing-gateway";
import { openDirectDisks, systemClock, systemTimers } from "@quorate/runtime";
import { ABORTED, type DeviceAdapter, isAborted } from "./device-adapter.ts";

export function createSbdAdapter(own: Omit<SbdSender, "nonce">): DeviceAdapter {
  const disks = openDirectDisks();
  const ports = { access: disks.access, timers: systemTimers(systemClock) };
  const aborts = new Set<() => void>();
  return {
    async run(run, signal) {
      if (isAborted(signal)) return ABORTED;
      let abort = (): void => {};
      try {
        return await new Promise((resolve) => {
          abort = runSbd(run, { sender: { ...own, nonce: randomUUID() }, ports }, resolve);
          aborts.add(abort);
          signal?.addEventListener("abort", abort);
        });
      } finally {
        aborts.delete(abort);
        signal?.removeEventListener("abort", abort);
      }
    },
    close() {
      for (const abort of aborts) abort();
      disks.close();
    },
  };
}
