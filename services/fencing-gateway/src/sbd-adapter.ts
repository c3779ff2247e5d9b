/** Connects the SBD driver of @quorate/fencing-gateway to this machine's disks. */
import { randomUUID } from "node:crypto";
import { reasonOf } from "@quorate/core";
import { type SbdSender, runSbd } from "@quorate/fencing-gateway";
import { openDirectDisks, readBootId, systemClock, systemTimers } from "@quorate/runtime";
import { ABORTED, type DeviceAdapter, isAborted } from "./device-adapter.ts";

export interface SbdAdapterOptions extends Pick<SbdSender, "node" | "paths"> {
  /** The file that holds this machine's boot id. */
  readonly bootIdFile: string;
}

export function createSbdAdapter({ bootIdFile, ...own }: SbdAdapterOptions): DeviceAdapter {
  const disks = openDirectDisks();
  const ports = { access: disks.access, timers: systemTimers(systemClock) };
  const aborts = new Set<() => void>();
  let isClosed = false;
  return {
    async run(run, signal) {
      let sender: SbdSender;
      try {
        sender = { ...own, bootId: await readBootId(bootIdFile), nonce: randomUUID() };
      } catch (error) {
        return { kind: "failed", detail: `SBD needs this node's boot id: ${reasonOf(error)}` };
      }
      if (isClosed || isAborted(signal)) return ABORTED;
      let abort = (): void => {};
      try {
        return await new Promise((resolve) => {
          abort = runSbd(run, { sender, ports }, resolve);
          aborts.add(abort);
          signal?.addEventListener("abort", abort);
        });
      } finally {
        aborts.delete(abort);
        signal?.removeEventListener("abort", abort);
      }
    },
    close() {
      isClosed = true;
      for (const abort of aborts) abort();
      disks.close();
    },
  };
}
