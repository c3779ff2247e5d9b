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
import { configuredLevels, isFencingEnabled, parseHostMap } from "@quorate/fencing-gateway";
import { metaIntent } from "@quorate/operations";
import {
  type ClusterDescription,
  type DeviceDescription,
  canFence,
  nodesOf,
} from "./cluster-description.ts";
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
  if (isFencingEnabled(site.root)) return;
  site.kept.push(
    "stonith-enabled=false, with which two nodes can mount one disk. To change it: " +
      "quorate property set stonith-enabled=true",
  );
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
  site.risks.push(...differing.flatMap((one) => risksOf(name, one)));
  const clone = generated === primitive ? null : findResource(site.root, idOf(generated));
  const copies = clone === null ? null : ownMeta(clone, "clone-max");
  if (copies !== null && Number(copies) < nodes.length)
    site.intents.push(metaIntent([idOf(generated)], ["clone-max", String(nodes.length)]));
}

/** Shows no value but outlets, because the others may be passwords. A new outlet is no risk. */
function risksOf(device: string, { name, live, wanted }: Difference): readonly string[] {
  if (name !== "pcmk_host_map" || live === null)
    return [`${name} of the fence device ${device} gets another value`];
  const outlets = parseHostMap(wanted);
  return [...parseHostMap(live)].flatMap(([node, old]) => {
    const outlet = outlets.get(node);
    if (outlet === undefined) return `${node} loses outlet ${old} of ${device}`;
    return outlet === old ? [] : `${node} gets outlet ${outlet} of ${device} instead of ${old}`;
  });
}

/** Returns a node's new levels. Those that an administrator has arranged stay. */
function changedLevels(
  site: SiteDraft,
  node: string,
  devices: readonly DeviceDescription[],
): readonly XmlElement[] {
  const live = configuredLevels(site.root, node) ?? [];
  const isUsed = ({ name }: DeviceDescription): boolean => live.flat().includes(name);
  const wanted = fencingLevels(node, devices);
  const unused = devices.filter((one) => canFence(one, node) && !isUsed(one));
  if (wanted.length === 0 || unused.length === 0) return [];
  const generated = fencingLevels(node, devices.filter(isUsed)).map((level) =>
    attribute(level, "devices"),
  );
  // A level for this node would override one that selects nodes by a pattern or an attribute
  const all = child(configurationOf(site.root), "fencing-topology")?.children ?? [];
  const isOwn = all.some((level) => attribute(level, "target") === node);
  if (live.length === 0 || (isOwn && live.join(" ") === generated.join(" "))) return wanted;
  const namesOf = (some: readonly DeviceDescription[]): string =>
    some.map(({ name }) => name).join(", ");
  site.kept.push(`the fencing levels of ${node}, which lack ${namesOf(unused)}`);
  const supplies = unused.filter(isPdu);
  if (supplies.length > 0 && devices.filter(isPdu).some(isUsed)) {
    site.risks.push(
      `${node} can count as fenced while ${namesOf(supplies)} powers it. ` +
        "Put all its PDUs in one fencing level",
    );
  }
  return [];
}

function isPdu({ outlets }: DeviceDescription): boolean {
  return outlets !== null;
}
