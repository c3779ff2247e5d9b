/** The steps that only sites with disks have. */
import { DISK_LEVEL } from "@quorate/core";
import type { Intent } from "@quorate/operations";
import type { Step } from "./step.ts";

export const DISK_STEPS: Readonly<Record<string, Step>> = {
  "mistype-device": slip((at, id, device) => at.change(setting(id, device))),
  /** Gives each of two resources the device of the other, in one edit. */
  "swap-devices": slip((at, a, ofA, b, ofB) => at.change(setting(a, ofB), setting(b, ofA))),
  /** Two devices change places, as after a new scan of the SAN. The configuration stays. */
  "swap-links": slip((at, a, b) => at.disks.swapLinks(a, b)),
  "restore-links": { weight: 0, takes: [], perform: (at) => at.disks.restoreLinks() },
  format: { weight: 0, takes: [], perform: (at, lun) => at.disks.format(lun) },
};

/** Before the upgrade is finished, nothing counts disks. */
function slip(perform: Step["perform"]): Step {
  return {
    weight: 0,
    takes: [],
    perform(at, ...words) {
      if (at.replica.featureLevel >= DISK_LEVEL) perform(at, ...words);
    },
  };
}

function setting(id: string, device: string): Intent {
  const settings = new Map([["device", device]]);
  return { kind: "set", resources: [id], set: "instance_attributes", settings };
}
