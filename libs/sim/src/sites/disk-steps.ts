/** The steps that only sites with disks have. */
import type { Intent } from "@quorate/operations";
import type { Step } from "./step.ts";

export const DISK_STEPS: Readonly<Record<string, Step>> = {
  "mistype-device": step((at, id, device) => at.change(setting(id, device))),
  /** Gives each of two resources the device of the other, in one edit. */
  "swap-devices": step((at, a, ofA, b, ofB) => at.change(setting(a, ofB), setting(b, ofA))),
  /** Two devices change places, as after a new scan of the SAN. The configuration stays. */
  "swap-links": step((at, a, b) => at.disks.luns.swapLinks(a, b)),
  "restore-links": step((at) => at.disks.luns.restoreLinks()),
  /** On one node, the device leads to a disk of that node. */
  "link-local-disk": step((at, device, node) => at.disks.luns.link(device, node, `vd-${node}`)),
  format: step((at, device) => at.disks.format(device)),
  "copy-disk": step((at, device, node) => at.disks.copy(device, node)),
  "roll-back-disk": step((at, device) => at.disks.rollBack(device)),
  "hold-disk": step((at, device, node) => at.disks.hold(device, node)),
  "release-disks": step((at) => at.disks.release()),
  "stall-disks": step((at, lastsMs) => at.disks.stall(Number(lastsMs))),
  "accept-disk": {
    ...step((at, resource) => {
      const acceptedUuid = at.disks.accept(resource);
      at.request({ kind: "cleanup", resource, node: null, acceptedUuid });
    }),
    calls: ["AcceptDisk"],
  },
};

function step(perform: Step["perform"]): Step {
  return { weight: 0, takes: [], perform };
}

function setting(id: string, device: string): Intent {
  const settings = new Map([["device", device]]);
  return { kind: "set", resources: [id], set: "instance_attributes", settings };
}
