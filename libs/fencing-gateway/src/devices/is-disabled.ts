/** Whether an administrator has disabled a fence device with `target-role=Stopped`. */
import {
  type XmlElement,
  attribute,
  child,
  children,
  findById,
  ownMeta,
  pathTo,
  readMeta,
} from "@quorate/cib";

/**
 * Uses the first `target-role` found on the device or its template, then its group or clone, then
 * `rsc_defaults`. Attribute sets with rules are ignored, so a rule can never disable fencing.
 */
export function isDisabled(root: XmlElement, deviceId: string): boolean {
  const configuration = child(root, "configuration") ?? root;
  const resources = child(configuration, "resources");
  const path = resources === null ? null : pathTo(resources, deviceId);
  const owners = [...(path ?? []).toReversed(), ...children(configuration, "rsc_defaults")];
  for (const owner of owners) {
    const role = ownMeta(withResolvedSets(root, owner), "target-role");
    if (role !== null) return readMeta("target-role", role) === "Stopped";
  }
  return false;
}

/**
 * Returns a copy of `owner` that contains only meta attribute sets: first those of its template,
 * then its own. All id-refs are resolved.
 */
function withResolvedSets(root: XmlElement, owner: XmlElement): XmlElement {
  const referenced = (element: XmlElement, by: string): XmlElement | null => {
    const id = attribute(element, by);
    return id === null ? null : findById(root, id);
  };
  const resolve = (element: XmlElement): XmlElement => referenced(element, "id-ref") ?? element;
  const template = referenced(owner, "template");
  const sets = (template === null ? [owner] : [template, owner])
    .flatMap((element) => children(element, "meta_attributes"))
    .map(resolve)
    .map((set) => ({ ...set, children: set.children.map(resolve) }));
  return { ...owner, children: sets };
}
