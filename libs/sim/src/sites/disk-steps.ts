/** The steps that only sites with disks have. */
import type { Intent } from "@quorate/operations";
import type { Step } from "./step.ts";

export const DISK_STEPS: Readonly<Record<string, Step>> = {
  "mistype-device": step((at, id, device) => at.change(setting(id, device))),
  /** Gives each of two resources the device of the other, in one edit. */
  "swap-devices": step((at, a, ofA, b, ofB) => at.change(setting(a, ofB), setting(b, ofA))),
  /** Two devices change places, as after a new scan of the SAN. The configuration stays. */
  "swap-links": step((at, a, b) => at.disks.swapLinks(a, b)),
  "restore-links": step((at) => at.disks.restoreLinks()),
  format: step((at, lun) => at.disks.format(lun)),
};

function step(perform: Step["perform"]): Step {
  return { weight: 0, takes: [], perform };
}

function setting(id: string, device: string): Intent {
  const settings = new Map([["device", device]]);
  return { kind: "set", resources: [id], set: "instance_attributes", settings };
}
