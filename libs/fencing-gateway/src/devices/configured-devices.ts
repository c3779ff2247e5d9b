/** The fence devices of a CIB: primitives of class stonith, alone, in groups and in clones. */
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
  /** Where it stands in the document. */
  readonly element: XmlElement;
}

/** The devices that may be used: all but the disabled ones. */
export function fenceDevices(root: XmlElement): readonly FenceDevice[] {
  return allFenceDevices(root).filter(({ id }) => !isDisabled(root, id));
}

/** Including the disabled ones. */
export function allFenceDevices(root: XmlElement): readonly FenceDevice[] {
  return configuredDevices(root).map(({ device }) => device);
}

/** In CIB order. */
export function configuredDevices(root: XmlElement): readonly ConfiguredDevice[] {
  const configuration = child(root, "configuration");
  const resources = configuration === null ? null : child(configuration, "resources");
  if (resources === null) return [];
  const found = [...descendants(resources)].flatMap((element) => readDevice(root, element) ?? []);
  const kept = found.length === 0 ? new Set<XmlElement>() : unfencingDevices(root);
  return found.map((one) => (kept.has(one.element) ? withoutRevival(one) : one));
}

/** After an off the machine may go on running: it must not be let in again by the same order. */
function withoutRevival({ device, element }: ConfiguredDevice): ConfiguredDevice {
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

/** Where class and type stand: in the template if it has one. */
function templateOf(root: XmlElement, primitive: XmlElement): XmlElement {
  const name = attribute(primitive, "template");
  return (name === null ? null : findById(root, name)) ?? primitive;
}
