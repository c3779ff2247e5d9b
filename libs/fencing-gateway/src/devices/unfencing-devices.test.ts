import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { fenceDevices } from "./configured-devices.ts";
import { needsPowerOn } from "../gateway/power-command.ts";

const provides = (id: string, value = "unfencing"): string =>
  `<meta_attributes id="${id}-m"><nvpair id="${id}-n" name="provides" value="${value}"/></meta_attributes>`;
const device = (id: string, inner = "", kind = `class="stonith" type="fence_x"`): string =>
  `<primitive id="${id}" ${kind}>${inner}</primitive>`;
const option = (name: string): string =>
  `<instance_attributes id="${name}"><nvpair id="${name}-n" name="pcmk_reboot_action" value="${name}"/></instance_attributes>`;

/** Returns the ids of the devices that power the target on again as the second half of a reboot. */
function poweringOn(resources: string): string {
  const parsed =
    parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
    <nodes/><resources>${resources}</resources><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  const devices = fenceDevices(parsed.value.cib.root).filter(needsPowerOn);
  return devices.map(({ id }) => id).join(" ");
}

test.each([
  {
    name: "a power switch powers the node on after a reboot",
    resources: device("pdu"),
    want: "pdu",
  },
  {
    name: "an unfencing device does not restore access after a reboot",
    resources: device("scsi", provides("s")),
    want: "",
  },
  {
    name: "an unfencing device ignores pcmk_reboot_action",
    resources: device("scsi", provides("s") + option("reboot")),
    want: "",
  },
  {
    name: "provides is inherited from a clone unless the device overrides it",
    resources: `<clone id="c">${provides("c")}${device("scsi")}</clone>
      <clone id="d">${provides("d")}${device("pdu", provides("p", "power"))}</clone>`,
    want: "pdu",
  },
  {
    name: "provides is inherited from a template",
    resources: `<template id="t" class="stonith" type="fence_x">${provides("t")}</template>
      ${device("scsi", "", `template="t"`)}`,
    want: "",
  },
])("$name", ({ resources, want }) => expect(poweringOn(resources)).toBe(want));
