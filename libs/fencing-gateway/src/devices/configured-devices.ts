/**
 * Finds the fence devices in a CIB: primitives of class stonith, including those inside groups and
 * clones.
 */
import {
  type XmlElement,
  attribute,
  child,
  descendants,
  findById,
  plainParameters,
} from "@quorate/cib";
import type { FenceDevice } from "../types.ts";
import { isDisabled } from "./is-disabled.ts";
import { unfencingDevices } from "./unfencing-devices.ts";

export interface ConfiguredDevice {
  readonly device: FenceDevice;
  /** The device's primitive element in the CIB. */
  readonly element: XmlElement;
}

/** Returns the enabled fence devices. */
export function fenceDevices(root: XmlElement): readonly FenceDevice[] {
  return allFenceDevices(root).filter(({ id }) => !isDisabled(root, id));
}

/** Returns all fence devices, including disabled ones. */
export function allFenceDevices(root: XmlElement): readonly FenceDevice[] {
  return configuredDevices(root).map(({ device }) => device);
}

/** Returns all fence devices with their XML elements, in CIB order. */
export function configuredDevices(root: XmlElement): readonly ConfiguredDevice[] {
  const configuration = child(root, "configuration");
  const resources = configuration === null ? null : child(configuration, "resources");
  if (resources === null) return [];
  const found = [...descendants(resources)].flatMap((element) => readDevice(root, element) ?? []);
  const kept = found.length === 0 ? new Set<XmlElement>() : unfencingDevices(root);
  return found.map((one) => (kept.has(one.element) ? withoutPowerOn(one) : one));
}

/**
 * Turns a reboot into a plain off for a device with `provides=unfencing`, which cuts off storage or
 * network access. The fenced machine may still be running, so the "on" half of a reboot must not
 * restore its access.
 */
function withoutPowerOn({ device, element }: ConfiguredDevice): ConfiguredDevice {
  const parameters = { ...device.parameters, pcmk_reboot_action: "off" };
  return { device: { ...device, parameters }, element };
}

function readDevice(root: XmlElement, primitive: XmlElement): ConfiguredDevice | null {
  if (primitive.name !== "primitive") return null;
  const template = templateOf(root, primitive);
  if (attribute(template, "class") !== "stonith") return null;
  const owners = template === primitive ? [primitive] : [template, primitive];
  const device = {
    id: attribute(primitive, "id") ?? "",
    agent: attribute(template, "type") ?? "",
    parameters: plainParameters(root, owners),
  };
  return { device, element: primitive };
}

/**
 * Returns the element that holds class and type: the primitive's template if it has one, else the
 * primitive.
 */
function templateOf(root: XmlElement, primitive: XmlElement): XmlElement {
  const name = attribute(primitive, "template");
  return (name === null ? null : findById(root, name)) ?? primitive;
}
