/** Plans the fence devices and fencing levels of a description for a live CIB. Pure. */
import {
  type XmlElement,
  attribute,
  child,
  configurationOf,
  findResource,
  makeElement,
  ownMeta,
  resourcesOf,
} from "@quorate/cib";
import { metaIntent } from "@quorate/operations";
import { type ClusterDescription, type DeviceDescription, nodesOf } from "./cluster-description.ts";
import { bmcConstraint, fenceDevice, fencingLevels, isBmc } from "./generate-cib.ts";
import { type Difference, type SiteDraft, idOf } from "./site-draft.ts";

export function planFencing(site: SiteDraft, description: ClusterDescription): void {
  const { devices } = description;
  const nodes = nodesOf(description);
  for (const device of devices) {
    const live = findResource(site.root, device.name);
    if (live === null) site.define(fenceDevice(device, nodes));
    else updateDevice(site, device, { live, nodes });
    if (isBmc(device)) site.placeOnNode(bmcConstraint(device));
  }
  const levels = nodes.flatMap((node) => changedLevels(site, node, devices));
  if (levels.length > 0) site.define(makeElement("fencing-topology", {}, levels));
  for (const one of resourcesOf(site.root)) {
    if (attribute(one, "class") === "stonith" && !devices.some(({ name }) => name === idOf(one)))
      site.kept.push(`the fence device ${idOf(one)}, which is not in the description`);
  }
}

function updateDevice(
  site: SiteDraft,
  device: DeviceDescription,
  { live, nodes }: { readonly live: XmlElement; readonly nodes: readonly string[] },
): void {
  const { name, agent } = device;
  if (attribute(live, "class") !== "stonith" || attribute(live, "type") !== agent) {
    site.obstacles.push(
      `${name} exists, but is no fence device of the type ${agent}. To replace it, give the new ` +
        "device another name, and delete the old one afterwards",
    );
    return;
  }
  const generated = fenceDevice(device, nodes);
  const primitive = child(generated, "primitive") ?? generated;
  const differing = site.differences(primitive);
  site.setParameters(name, differing);
  // Values are not shown, because they may be passwords
  for (const one of differing.filter(replacesValue))
    site.risks.push(`${one.name} of the fence device ${name} gets another value`);
  const clone = generated === primitive ? null : findResource(site.root, idOf(generated));
  const copies = clone === null ? null : ownMeta(clone, "clone-max");
  if (copies !== null && Number(copies) < nodes.length)
    site.intents.push(metaIntent([idOf(generated)], ["clone-max", String(nodes.length)]));
}

/** False for a new parameter, and for a map of outlets that only grows. */
function replacesValue({ name, live, wanted }: Difference): boolean {
  if (live === null) return false;
  return (
    name !== "pcmk_host_map" || live.split(";").some((one) => !wanted.split(";").includes(one))
  );
}

/** Returns a node's new levels. Those that an administrator has arranged stay. */
function changedLevels(
  site: SiteDraft,
  node: string,
  devices: readonly DeviceDescription[],
): readonly XmlElement[] {
  const all = child(configurationOf(site.root), "fencing-topology")?.children ?? [];
  const live = all.filter((level) => attribute(level, "target") === node);
  const wanted = fencingLevels(node, devices);
  const namesIn = (levels: readonly XmlElement[]): ReadonlySet<string> =>
    new Set(levels.flatMap((level) => attribute(level, "devices")?.split(",") ?? []));
  const [used, needed] = [namesIn(live), namesIn(wanted)];
  const unused = [...needed].filter((name) => !used.has(name));
  if (unused.length === 0) return [];
  // A level for this node would override one that selects nodes by a pattern or an attribute
  const hasGeneral = all.some((level) => attribute(level, "target") === null);
  if (!hasGeneral && [...used].every((name) => needed.has(name))) return wanted;
  site.kept.push(`the fencing levels of ${node}, which may lack ${unused.join(", ")}`);
  return [];
}
